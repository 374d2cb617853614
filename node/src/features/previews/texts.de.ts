import { FORMATS } from "../../web/ui/formats.ts";
import type { en } from "./texts.en.ts";

const { count, number, size } = FORMATS.de;
const atLeast = (isCut: boolean) => (isCut ? "mindestens " : "");

function keptUntil(day: string): string {
  if (day === "") return "Sicherungen enthalten sie, bis sie ablaufen.";
  if (day === "indefinitely") return "Sicherungen enthalten sie, bis Sie diese löschen, denn nicht alle laufen ab.";
  return `Sicherungen enthalten sie etwa bis zum ${day}, wenn nach Plan gesichert wird.`;
}

export const de: typeof en = {
  heading: "Was das bewirkt",
  captures: (captures, isCut) => `Ausgeblendet: ${atLeast(isCut)}${count(captures, "Aufnahme", "Aufnahmen")}.`,
  on: (day) => `Aufgenommen am ${day}. Erste URLs:`,
  between: (first, last) => `Aufgenommen zwischen dem ${first} und dem ${last}. Erste URLs:`,
  revisits: (revisits, isCut) =>
    `Unveränderte Aufnahmen, die ihren Inhalt verlieren, weil er nur in diesen Aufnahmen gespeichert ist: ${atLeast(isCut)}${number(revisits)}.`,
  revisitsUnknown: "Nicht alle unveränderten Aufnahmen wurden geprüft. Einige können ihren Inhalt verlieren.",
  files: (files, bytes) => `Nicht mehr abrufbar: ${count(files, "Datei", "Dateien")} (${size(bytes)}).`,
  notes: {
    "withdrawn-from": (name) => `Es wird aus der Sammlung ${name} zurückgezogen.`,
    "still-in": (name) => `Die Sammlung ${name} enthält es weiterhin, bis Sie es auch dort zurückziehen.`,
    "other-file": (file, name) =>
      `Die Datei ${name ? `„${name}“ unter ` : ""}${file} zeigt einige derselben Aufnahmen weiterhin, bis Sie auch diese Datei oder die Seiten zurückziehen.`,
    "other-files-cut": () =>
      "Nicht alle Dateien wurden verglichen. Weitere können dieselben Aufnahmen zeigen, solange Sie die Seiten nicht zurückziehen.",
    "comment-shortened": (end) =>
      `Die Antwort enthält einen Hinweis auf andere Dateien. Deshalb entfällt das Ende Ihres Kommentars: „${end}“.`,
    "partly-hidden": (all) => `Betroffene Aufnahmen einschließlich der bereits ausgeblendeten: ${all}.`,
    "future-captures": () => "Auch später hinzukommende passende Aufnahmen werden ausgeblendet.",
    quotations: () => "Seiten, die den Inhalt zitieren, bleiben lesbar, etwa Listen und Suchergebnisse der Website.",
    "files-restricted": () =>
      "Die gespeicherten Dateien enthalten ausgeblendete Aufnahmen weiterhin. Nur angemeldete Personen können diese Dateien herunterladen, und nur Verwahrer können sie kopieren.",
    "other-copies": () =>
      "Spiegel bei Archiven, denen Sie nicht vertrauen, werden unter Umständen geschlossen. Kopien außerhalb von Spiegeln bleiben bestehen.",
    "kept-in-trash": () =>
      "Der Inhalt lässt sich 30 Tage lang aus dem Papierkorb wiederherstellen und wird erst dann endgültig gelöscht. Der Papierkorb ist keine Sperrung: Nach dem Wiederherstellen zeigen Spiegel den Inhalt ohne Rückfrage wieder. Sicherungen enthalten die Dateien, bis sie ablaufen.",
    "erased-from-trash": () => "Was davon im Papierkorb liegt, wird endgültig gelöscht.",
    "bytes-erased": (until) =>
      `Die Dateien werden gelöscht, sofern keine andere Sammlung sie enthält und sie nicht in einer Quelle belassen sind. ${keptUntil(until)}`,
    "bytes-remain": (source) =>
      `Ihr Inhalt bleibt in der Quelle ${source}, in der das Archiv nie etwas löscht. Sie wird nicht erneut indexiert. Muss sie vernichtet werden, löschen Sie sie dort.`,
    "fewer-readers": (name) => `Manche, die ${name} jetzt lesen können, verlieren den Zugang zu allen Aufnahmen.`,
    "collection-deleted": (name) =>
      `Beschreibung und Bild von ${name} werden gelöscht. Links darauf funktionieren nicht mehr, und keine Sammlung kann den Namen wieder tragen.`,
    "tags-deleted": (tagged) => `Seiten und Dateien, die ihre Schlagwörter verlieren: ${tagged}.`,
    "intake-stops": () => "Crawls, Quellen und Richtlinien, die sie befüllen, halten an und melden einen Fehler.",
    "copies-kept": () => "Was bisher kopiert oder aufgenommen wurde, bleibt in diesem Archiv.",
    "copy-stays": (name) =>
      `Die Dateien von ${name} werden nicht gelöscht, weil dieses Archiv nicht genug andere Kopien prüfen kann oder einer Änderung des Eigentümers nicht zugestimmt hat.`,
    "mirror-kept": () =>
      "Die Dateien bleiben schreibgeschützt erhalten. Neue Einschränkungen des Eigentümers gelten weiterhin für sie.",
    "holders-released": (count) =>
      `Mitglieder der Gruppe, die keine Kopie mehr aufbewahren sollen: ${count}. Sie erhalten keine neuen Dateien und dürfen ihre löschen.`,
    "fewer-copies": () => "Kopien über die neue Anzahl hinaus können hier gelöscht werden.",
    "needs-promises": () =>
      "Gelöscht wird nur, wenn genügend vertrauenswürdige Archive ihre Kopie nachweisen und zusagen, sie zu behalten. Sie wurden noch nicht gefragt.",
    "in-place-unserved": () =>
      "Sie bleiben in der Quelle und sind wieder abrufbar, sobald Sie diese erneut hinzufügen.",
    "peer-refused": (name) => `${name} kann sich nicht mehr verbinden. Sitzungen und Übertragungen werden beendet.`,
    "block-lifted": (name) => `Die Sperre von ${name} wird aufgehoben.`,
    "entry-removed": (name) => `${name} wird entfernt. Keine Aufnahme wird ausgeblendet.`,
    "approval-withdrawn": (name) =>
      `${name} kann danach nur öffentliche Sammlungen durchsuchen und kopieren. Beschränkte Dateien, die es schon hat, bleiben dort.`,
    "member-removed": (name) =>
      `${name} erhält keine neuen Kopien und braucht für eine Rückkehr eine neue Einladung. Jedes andere Mitglied bestätigt den Ausschluss für sich.`,
    "removal-confirmed": (name) =>
      `${name} verliert seinen Zugang als Mitglied. Seine Kopien werden anderswo angelegt.`,
    "removal-agreed": (name) => `${name} verliert seinen Zugang hier, sobald der Koordinator es ausgeschlossen hat.`,
    "mirrors-close": (title) =>
      `${title ? `„${title}“` : "Eine beschränkte Sammlung"} ist in keinem Archiv mehr lesbar, das den Eigentümer ausschließt, sofern beide nicht anderweitig Partner sind. Die Dateien bleiben.`,
    "adoption-possible": () =>
      "Damit die Sammlungen lesbar bleiben, übernimmt sie ein aufbewahrendes Archiv auf der Seite der Gruppe. Das geht auch nach dem Ausschluss.",
    adopted: (title) =>
      `Dieses Archiv wird Eigentümer von „${title}“. Regeln und Zurückziehungen bleiben, und Ihr Personal kann alles darin lesen.`,
    "holders-confirm": () =>
      "Jedes andere aufbewahrende Archiv bestätigt die Übernahme einmal und behält seine Dateien und Links.",
    "group-left": (name) =>
      `Dieses Archiv verlässt ${name}, sobald die Kopien, die es aufbewahrt, anderswo geprüft sind. Für eine Rückkehr braucht es eine neue Einladung.`,
    "group-abandoned": (name) =>
      `Dieses Archiv nimmt ab sofort nicht mehr an ${name} teil. Es wartet nicht, bis seine Kopien ersetzt sind, und seine eigenen Sammlungen werden nicht mehr repariert.`,
    "taken-from-group": (name) =>
      `Die Archive, die ${name} aufbewahren, erfahren, dass ihre Kopien nicht mehr gebraucht werden.`,
    "becomes-mirror": (name) =>
      `${name} bleibt hier als schreibgeschützter Spiegel. Er nimmt keine Dateien mehr an, und Ihr Personal sieht nur, was die Öffentlichkeit sieht.`,
    "handed-over": (name) => `${name} erhält einen neuen Eigentümer, der dann über Regeln und Kopien entscheidet.`,
    "settings-apply": (name) =>
      `Die jetzigen Einstellungen von ${name} gelten wieder, und die Spiegel erhalten sie samt den zurückgezogenen Seiten. Sie können mehr zeigen als die verlorenen.`,
    "restore-ended": (name) => `Die fehlenden Dateien von ${name} werden nicht mehr zurückkopiert.`,
    "withdrawn-at-mirrors": (count) =>
      `Dateien, die auch bei den Spiegeln zurückgezogen werden: ${count}. Die Kopien dort können die letzten sein.`,
  },
  atPartners: "Bei Partnerarchiven zu erwarten",
  partners: {
    hides: "blendet es ebenfalls aus",
    erases: "blendet es aus und löscht es, sobald dort zugestimmt wird, was auch im Voraus möglich ist",
    closes: "schließt seinen Spiegel und behält die Dateien",
    "stops-following": "erhält keine Änderungen mehr und zeigt seine Kopie weiterhin",
    "keeps-copy": "behält seine Kopie",
    asked: "wird um Rücknahme gebeten und entscheidet selbst",
    "not-followed": "dieses Archiv kopiert nicht mehr von dort",
    "loses-copy": "kann diese Dateien nicht mehr von diesem Archiv beziehen",
    "stops-crawling": "crawlt nicht mehr dafür und behält seine Dateien",
    reassigns: "verteilt die offenen Websites auf die übrigen Teilnehmer",
    unknown: "unbekannt",
  },
  canUndo: "Das lässt sich rückgängig machen.",
  needsConsent: "Das lässt sich hier rückgängig machen. Spiegel zeigen es erst wieder, wenn dort zugestimmt wird.",
  unlessErased:
    "Wenn Sie es stattdessen sofort endgültig löschen, lässt sich das ohne Sicherung oder Spiegel nicht rückgängig machen.",
  cannotUndo: "Das lässt sich nicht rückgängig machen.",
  onlyFromPartners:
    "Das lässt sich hier nicht rückgängig machen. Spiegel können es zurückgeben, bis sie ihre Kopien löschen.",
  onlyFromBackups:
    "Das lässt sich nur mit einer Sicherung rückgängig machen, die die Dateien enthält, und nur für eigene Sammlungen.",
  onlyFromCopies:
    "Das lässt sich nur mit einer Sicherung rückgängig machen, die die Dateien enthält, oder mit Spiegeln, bis diese ihre Kopien löschen.",
  nothing: "Dadurch geht nichts verloren.",
  confirm: "Bestätigen",
  cancel: "Abbrechen",
  questions: {
    adopt: (name) => `Sammlungen von ${name} übernehmen?`,
    yield: () => "Übernahme Ihrer Sammlungen anerkennen?",
    block: (name) => `${name} sperren?`,
    change: (name) => `${name} ändern?`,
    endRestore: (name) => `Wiederherstellung von ${name} beenden?`,
    handOver: (name) => `${name} übergeben?`,
    leave: (name) => `${name} verlassen?`,
    unapprove: (name) => `Freigabe von ${name} zurückziehen?`,
    remove: (name) => `${name} entfernen?`,
    reopen: (name) => `${name} wieder öffnen?`,
    restrict: (name) => `${name} einschränken?`,
    withdraw: (name) => `${name} zurückziehen?`,
  },
};
