import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: {
    title: "Inhalte zurückholen",
    text: "Gelöschte Sammlungen und Dateien zurückholen oder ein verlorenes Archiv neu aufbauen.",
  },
  introduction: html`Stellt die Sammlungen dieses Archivs mit Regeln, Beschreibungen, Schlagwörtern und Rücknahmen wieder her, kopiert die Dateien zurück und kehrt in seine Gruppen zurück. Spiegel erkennen das Archiv an seinem <a href="/identity">Identitätsschlüssel</a>, den nur ein neues, leeres Archiv importieren kann.`,
  nodeId: (id) => html`Knoten-ID dieses Archivs: ${id}`,
  address: "Adresse eines Partners",
  addressHint:
    "Zum Beispiel https://archive.example.org:8443. Nennen Sie ein Archiv, dem Sie vertrauen und das Ihre Kopien aufbewahrt oder in Ihrer Gruppe ist.",
  mirrorId: "Seine Knoten-ID (optional)",
  mirrorIdHint: "Antwortet unter der Adresse ein anderes Archiv, wird nichts wiederhergestellt.",
  key: "Identitätsschlüssel des verlorenen Archivs",
  keyHint:
    "Die exportierte Datei. Sie entfällt, wenn die Knoten-ID oben schon die des verlorenen Archivs ist. Das verlorene Archiv darf nicht mehr laufen.",
  passphrase: "Passphrase des Schlüssels",
  space: "Platz für Ihre Gruppe",
  spaceHint:
    "Falls das Archiv in einer Gruppe war: zum Beispiel 500 GB. Ohne Angabe bewahrt dieses Archiv keine Kopien für andere auf. Mehrere Gruppen erhalten gleiche Teile.",
  badSpace: "Geben Sie den Platz mit einer Einheit an, etwa 500 GB.",
  groups: {
    heading: "Gruppen",
    member: (group) => html`Dieses Archiv ist Mitglied von ${group}.`,
    coordinator: (group) => html`Dieses Archiv koordiniert ${group}.`,
    space: (size) => `Es bietet den anderen Mitgliedern ${size} an.`,
    noSpace: "Es bewahrt keine Kopien für andere auf, bis Sie auf der Seite der Gruppe Platz anbieten.",
    missing: (group) =>
      `Dieses Archiv ist nicht in der Gruppe ${group}; neue Dateien werden daher womöglich nicht kopiert. Versuchen Sie unten einen anderen Partner. Wurde das Archiv entfernt, bitten Sie den Koordinator um eine Einladung.`,
    question: (group) => `Welche weiteren Mitglieder von ${group} geben Sie frei?`,
    hint: "Die wiederhergestellten Sammlungen zeigen nicht, ob Sie sie freigegeben hatten. Freigegebene Mitglieder dürfen Ihre beschränkten Sammlungen aufbewahren.",
    approve: "Ausgewählte Mitglieder freigeben",
  },
  submit: "Sammlungen wiederherstellen",
  refused: (reason) => html`Die Wiederherstellung ist nicht gelungen: ${reason}`,
  done: "Die Sammlungen sind wiederhergestellt, und keine Datei fehlt.",
  states: {
    Reading: "Einstellungen werden gelesen",
    Blocked: "blockiert",
    Copying: "Dateien werden kopiert",
    Restored: "Dateien wiederhergestellt",
  },
  files: (here, all) => `${here} von ${all} Dateien sind zurück.`,
  holders: "Spiegel",
  untrusted: (id) => html`${id} wird hier nicht vertraut. Fügen Sie das Archiv als Partner hinzu.`,
  end: "Nicht länger auf fehlende Dateien und Spiegel warten",
  closed: (path) =>
    html`Die Sammlung ist nur vorläufig privat. Nach dem Öffnen gelten <a href="${path}">ihre Einstellungen</a>: Sie kann dadurch öffentlich werden, und entfernte Spiegel können wieder zugelassen sein. Wiederholen Sie zuerst die Beschränkungen und Rücknahmen, die dort fehlen.`,
  closedBecause: (title) => `Dieses Archiv hat „${title}“ geschlossen, weil Beschränkungen verloren sein können.`,
  reopen: "Mit den jetzigen Einstellungen öffnen",
  refresh: "Aktualisieren",
  another: "Aus einem weiteren Spiegel wiederherstellen",
  rebuild: "Ein verlorenes Archiv neu aufbauen",
  deleted: {
    heading: "Versehentlich gelöscht?",
    introduction:
      "Gelöschtes bleibt 30 Tage im Papierkorb, in Sicherungen bis zu deren Ablauf und in Spiegeln, bis diese dem Löschen zustimmen. Holen Sie nur zurück, was wieder gezeigt werden darf.",
    collection: (name) => `Gelöschte Sammlung ${name}`,
    files: (name) => `Zurückgezogene Dateien von ${name}`,
    holder: (name, files) => `${name} (Dateien: ${files})`,
    holders: (names) => `Spiegel, die antworten: ${names}.`,
    keptIn: { trash: "Im Papierkorb", backups: "In den Sicherungen" },
    backupProblem: (reason) => html`Die Sicherungen ließen sich nicht durchsuchen: ${reason}`,
    missing: (files) => `Dateien, die nicht zurückkommen, weil keine Sicherung und kein Spiegel sie hat: ${files}.`,
    inDoubt:
      "Die Sammlung ist privat, weil spätere Beschränkungen verloren sein können. Prüfen Sie ihre Regeln, bevor Sie sie öffnen.",
    leftOut: (names) =>
      `Die letzte Wiederherstellung hat ausgelassen, was nach ihrer Sicherung gelöscht oder zurückgezogen wurde: ${names}.`,
    noHolder: "Zurzeit antwortet kein Spiegel.",
    hint: "Sie kommt mit ihren letzten Regeln zurück. Zuvor zurückgezogene Dateien und Seiten bleiben zurückgezogen. Kommt sie nicht aus dem Papierkorb, öffnet jeder Spiegel erst wieder, wenn sein Archiv zustimmt.",
    recover: "Sammlung zurückholen",
    unknownDate: "Datum unbekannt",
    recoverFile: "Zurückholen",
    columns: ["Datei und Tag der Rücknahme", "Aktion"],
  },
};
