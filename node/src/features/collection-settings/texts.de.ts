import { MAX_HOLDERS } from "../../contract/custody.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { number } = FORMATS.de;

export const de: typeof en = {
  card: { title: "Alle Sammlungen", text: "Sammlungen anlegen, beschreiben, hervorheben und den Zugang regeln" },
  list: {
    empty: "Es gibt noch keine Sammlungen.",
    featured: "hervorgehoben",
    edit: "Bearbeiten",
    copies: "Kopien",
  },
  newCollection: "Neue Sammlung",
  title: "Einstellungen der Sammlung",
  heading: (collection) => html`Einstellungen von ${collection}`,
  saved: "Ihre Änderungen wurden gespeichert.",
  closed: html`Diese Sammlung ist vorerst privat, weil das Archiv eine neuere Fassung ihrer Regeln verloren haben könnte. Prüfen Sie diese Einstellungen und <a href="/restore">öffnen Sie sie dann wieder</a>.`,
  description: {
    heading: "Beschreibung",
    title: "Titel",
    text: "Über diese Sammlung",
    language: "Sprache von Titel und Text",
    languageHint: "Ein Sprachcode, zum Beispiel de oder en",
    contact: "Kontakt für Rückfragen",
    contactHint: "Eine E-Mail-Adresse oder eine URL",
    licence: "Lizenz",
    licenceHint: "Nutzungsbedingungen: der Name einer Lizenz oder eine URL",
    featured: "Diese Sammlung auf der Startseite hervorheben",
    silent: "Ausgeblendete Seiten als nicht archiviert melden",
    save: "Beschreibung speichern",
    declaredHint:
      "Titel, Text und die beiden Optionen kann auch die Konfiguration festlegen. Es gilt die spätere Änderung.",
    overridden: "Die Beschreibung wurde hier geändert und weicht von der in der Konfiguration ab.",
    restore: "Konfigurierte Beschreibung wiederherstellen",
  },
  inherited: {
    heading: "Geerbte Beschränkungen",
    text: "Die Dateien hatten in einer Sicherung oder einer früheren Sammlung dieses Namens strengere Regeln. Deshalb gelten die folgenden Regeln. Übernehmen Sie sie in die Einstellungen, oder heben Sie sie auf.",
    happened: (title) =>
      `Für die Dateien von „${title}“ galten in einer Sicherung oder einer früheren Sammlung strengere Regeln.`,
    follows: (summary) => html`Diese Regeln gelten, bis Sie sie aufheben. Nicht in Kraft: ${summary}.`,
    lift: "Geerbte Beschränkungen aufheben",
  },
  publicName: {
    heading: "Öffentlicher Name",
    label: "Name in Links",
    hint: "Er erscheint anstelle des eigenen Namens der Sammlung. Links mit diesem oder einem früheren öffentlichen Namen funktionieren weiter.",
    save: "Öffentlichen Namen speichern",
    former: (names) => `Frühere öffentliche Namen, die weiter hierher führen: ${names}`,
  },
  image: {
    heading: "Bild",
    current: "Aktuelles Bild der Sammlung",
    file: "Bilddatei",
    hint: (size, pixels) =>
      `PNG, JPEG oder WebP, bis ${size} und ${number(pixels)} Pixel je Seite. Die Datei wird unverändert veröffentlicht, samt Metadaten.`,
    saved: "Die Änderung des Bildes wurde gespeichert.",
    upload: "Bild hochladen",
    remove: "Bild entfernen",
  },
  access: {
    heading: "Zugriff",
    name: "Name",
    nameHint: "Erscheint in URLs und lässt sich nicht ändern. Kleinbuchstaben, Ziffern, - und _.",
    readers: "Lesbar für",
    embargo: "Sperrfrist: Aufnahmen so viele Tage ausblenden",
    fullText: "Volltextsuche",
    fullTextStates: { on: "An", off: "Aus: Aufnahmen sind nur über ihre URL zu finden" },
    fullTextHint: "„Aus“ spart Platz und Rechenzeit. Beim späteren Einschalten wird der fehlende Text indexiert.",
    quota: "Kontingent",
    quotaHint:
      "So viel Platz dürfen die Dateien belegen, etwa 500 GB. Leer: unbegrenzt. Erhöhen kann es nur, wer das ganze Archiv verwaltet.",
    further: "Beschränkungen und Volltextsuche",
    networks: "Lesesäle, ein Netz pro Zeile",
    networksHint: "Aus diesen Netzen ist die Sammlung ohne Anmeldung lesbar, zum Beispiel 192.0.2.0/24",
    exclude: "Ausgeschlossene URLs, eine pro Zeile",
    excludeHint: "Eine URL oder ihr Anfang, ein Host (example.org) oder ein Host mit Subdomains (*.example.org)",
    rules: "Sichtbarkeitsregeln, eine pro Zeile",
    rulesHint: html`Für Positivlisten, Ausnahmen und Zeiträume: <code>exclude *</code>, <code>allow example.org/press</code>, <code>exclude example.org from=2014 to=2015-06</code>. Weitere Optionen: <code>exact</code>, <code>literal</code>, <code>newer=30d</code>, <code>older=10y</code>, <code>ignore-embargo</code>. Die Regel mit der längsten Adresse entscheidet.`,
    sentToMirrors:
      "Vertrauenswürdige Partner, die die Sammlung spiegeln, erhalten diese Regeln und erfahren so die ausgeschlossenen Adressen.",
    preview: "Vorschau der ausgeblendeten Aufnahmen",
    create: "Sammlung anlegen",
    save: "Zugriff speichern",
    summary: (readers) => `Lesbar für: ${readers}.`,
    administratorsOnly: "Den Zugriff können nur Administratoren ändern.",
    inKubernetes: (command) =>
      html`Diese Einstellungen verwaltet Kubernetes. Ändern Sie sie mit <code>${command}</code>`,
    inFile: html`Diese Einstellungen stehen in der Konfigurationsdatei des Knotens (<code>--config</code>). Änderungen der Datei gelten ohne Neustart.`,
  },
  custody: {
    heading: "Spiegel",
    group: "Gruppe",
    noGroup: "keine",
    groupHint:
      "Dieses Archiv wählt Mitglieder, die Kopien aufbewahren, und ersetzt ausgefallene. Eine beschränkte Sammlung geht nur an Mitglieder, die Sie bestätigt haben; deren Administratoren können sie lesen.",
    copies: "Zahl der Kopien",
    groupCopiesHint: "Die Kopie dieses Archivs zählt mit.",
    advanced: "Erweitert",
    custodians: "Verwahrer",
    custodiansHint:
      "Verwahrer dürfen jede Datei kopieren, auch wenn die Sammlung privat ist oder Inhalte ausblendet. Sie zeigen nur, was dieses Archiv öffentlich zeigt.",
    warning: "Die Dateien sind nicht verschlüsselt: Die Administratoren eines Verwahrers können sie lesen.",
    noPeers: "Dieses Archiv vertraut noch keinem Partner.",
    untrusted: (name) => `${name} (nicht vertrauenswürdig)`,
    holders: "Weitere Spiegel",
    holdersHint:
      "Standardmäßig darf jeder Partner, der die Dateien herunterladen darf, die Sammlung auch spiegeln. Vertrauenswürdige Spiegel bleiben, wenn Sie sie beschränken.",
    limited: "Nur die Verwahrer und die hier gewählten Partner",
    everyPeer: "jeder Partner, der die Dateien herunterladen darf",
    nobody: "keine",
    minCopies: "Mindestzahl an Kopien",
    targetCopies: "Angestrebte Zahl an Kopien",
    maxCopies: "Höchstzahl an Kopien",
    copiesHint:
      "Die Kopie dieses Archivs zählt mit. Weniger als die Mindestzahl werden gemeldet. Sind alle Felder leer, gelten die Zahlen einer Richtlinie.",
    save: "Spiegel-Einstellungen speichern",
  },
  check: {
    heading: "URL prüfen",
    url: "URL",
    date: "Datum der Aufnahme",
    dateHint: "Zum Beispiel 2014-05-31. Leer: jetzt. Geprüft werden die gespeicherten Einstellungen.",
    submit: "Prüfen",
    rule: "Regel:",
    outcomes: {
      shown: (time) => `Eine Aufnahme von ${time} UTC wird angezeigt.`,
      excluded: (time) => `Eine Aufnahme von ${time} UTC ist ausgeschlossen.`,
      embargo: (time) => `Eine Aufnahme von ${time} UTC fällt unter die Sperrfrist.`,
      withdrawn: (time) => `Eine Aufnahme von ${time} UTC ist ausgeblendet, weil die Seite zurückgezogen wurde.`,
    },
    invalid: { url: "Das ist keine URL.", date: "Schreiben Sie das Datum als Jahr-Monat-Tag, etwa 2014-05-31." },
  },
  deletion: {
    title: "Sammlung löschen",
    link: "Prüfen, was verloren geht, und löschen",
    heading: (collection) => html`${collection} löschen?`,
    confirm: (name) => `Geben Sie zur Bestätigung „${name}“ ein`,
    mistyped: "Der Name stimmt nicht überein. Es wurde nichts gelöscht.",
    submit: "Sammlung löschen",
    back: "Zurück zu den Einstellungen",
    obstacles: {
      declared: "Diese Sammlung gehört zur Konfiguration. Entfernen Sie sie dort.",
      last: "Dies ist die einzige Sammlung. Legen Sie zuerst eine andere an.",
    },
    done: (name) => `Die Sammlung „${name}“ ist gelöscht. Ihre Dateien werden im Hintergrund entfernt.`,
    home: "Alle Sammlungen",
  },
  readers: {
    Public: "Alle",
    Federation: "Vertrauenswürdige Partnerarchive und angemeldete Personen",
    Private: "Angemeldete Personen",
  },
  errors: {
    "name-invalid": () =>
      "Ein Name besteht aus bis zu 63 Kleinbuchstaben, Ziffern, - und _ und beginnt und endet mit einem Buchstaben oder einer Ziffer.",
    "name-reserved": (name) => `Der Name „${name}“ ist reserviert. Wählen Sie einen anderen.`,
    "name-taken": (name) => `Die Sammlung „${name}“ gibt es bereits. Wählen Sie einen anderen Namen.`,
    "name-deleted": (name) => `Den Namen „${name}“ trug eine gelöschte Sammlung. Wählen Sie einen anderen.`,
    "public-name-used": (name) => `Den Namen „${name}“ trägt oder trug eine andere Sammlung. Wählen Sie einen anderen.`,
    "public-name-limit": () => "Diese Sammlung hatte zu viele öffentliche Namen. Verwenden Sie einen davon erneut.",
    "name-has-files": (name) =>
      `Dateien einer früheren Sammlung „${name}“ sind noch gespeichert und womöglich geschützt. Wählen Sie einen anderen Namen, oder machen Sie sie nur für angemeldete Personen lesbar und prüfen Sie die Dateien.`,
    "rule-action": (line) => `„${line}“ muss mit allow oder exclude beginnen.`,
    "rule-address": (line) =>
      `„${line}“ braucht *, eine URL, einen URL-Anfang oder einen Host; mit exact die URL einer Seite.`,
    "rule-option": (line) =>
      `„${line}“ hat eine unbekannte oder doppelte Option. ignore-embargo gibt es nur bei allow.`,
    "rule-date": (line) => `„${line}“ hat einen ungültigen Zeitraum. Schreiben Sie etwa from=2014 to=2015-06-30.`,
    "rule-duration": (line) => `„${line}“ hat ein ungültiges Alter. Schreiben Sie etwa newer=30d oder older=10y.`,
    "rule-periods": (line) => `Zu viele Regeln haben einen Zeitraum, ab „${line}“.`,
    "too-many-rules": (limit) => `Sie können höchstens ${limit} Regeln angeben.`,
    "custody-unknown-group": () => "Dieses Archiv gehört dieser Gruppe nicht an.",
    "custody-untrusted": () => "Ein Verwahrer muss ein vertrauenswürdiger Partner sein.",
    "custody-too-many": () => `Sie können bis zu ${MAX_HOLDERS} Verwahrer und ebenso viele weitere Spiegel nennen.`,
    "custody-not-a-number": () => "Eine Zahl von Kopien ist eine ganze Zahl von 1 bis 100.",
    "custody-decreasing": () =>
      "Mindestzahl, angestrebte Zahl und Höchstzahl dürfen in dieser Reihenfolge nicht sinken.",
    "custody-changed": () => "Jemand anderes hat die Spiegel-Einstellungen geändert. Prüfen und speichern Sie erneut.",
    declared: () => "Diese Sammlung lässt sich nur in der Konfiguration ändern.",
    "exclusion-invalid": (line) =>
      `„${line}“ ist weder eine URL noch ein URL-Anfang noch ein Host. Lassen Sie Anführungszeichen und Leerzeichen weg.`,
    "mistyped-encoding": (line) => `„${line}“ enthält falsch kodierte Zeichen. Geben Sie die Adresse neu ein.`,
    "mistyped-shortened": (line) => `„${line}“ ist gekürzt. Geben Sie die ganze Adresse oder nur ihren Anfang ein.`,
    "mistyped-pattern": (line) =>
      `„${line}“ sieht wie ein regulärer Ausdruck aus. Geben Sie eine Adresse oder ihren Anfang ein.`,
    "mistyped-several": (line) => `„${line}“ enthält mehrere Adressen. Schreiben Sie jede in eine eigene Zeile.`,
    "mistyped-host": (line) => `„${line}“ enthält im Host ein Leerzeichen oder ein typografisches Zeichen.`,
    "network-invalid": (line) => `„${line}“ ist kein Netz wie 192.0.2.0/24.`,
    "too-many-networks": (limit) => `Sie können höchstens ${limit} Netze angeben.`,
    "too-many-exclusions": (limit) => `Sie können höchstens ${limit} URLs ausschließen.`,
    "image-type": () => "Diese Datei ist kein PNG-, JPEG- oder WebP-Bild.",
    "image-size": () => "Dieses Bild ist zu groß. Verkleinern Sie es und versuchen Sie es erneut.",
  },
};
