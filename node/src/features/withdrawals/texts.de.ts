import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  reason: "Grund",
  submit: "Zurückziehen",
  askPeers: "Vertrauenswürdige Partnerarchive ebenfalls um Rücknahme bitten",
  askPeersHint: (requests) =>
    html`Sie sehen den Grund und entscheiden selbst. Die Antworten stehen unter <a href="${requests}">Rücknahmeanfragen</a>.`,
  captures: (captures) => count(captures, "Aufnahme", "Aufnahmen"),
  file: {
    title: "Datei zurückziehen",
    heading: (file) => html`${file} zurückziehen`,
    reasonHint: "Wird im Änderungsprotokoll festgehalten.",
    done: "Die Datei ist zurückgezogen",
    stillShown:
      "Diese Dateien zeigen weiterhin einige ihrer Aufnahmen. Ziehen Sie auch diese Dateien oder nur die betroffenen Seiten zurück.",
    back: "Zurück zu den Dateien",
  },
  pages: {
    title: "Seiten zurückziehen",
    heading: (collection) => html`Seiten aus ${collection} zurückziehen`,
    url: "URL",
    urlHint: html`Eine URL oder ein URL-Anfang mit * am Ende: <code>example.org/people*</code>`,
    from: "Aufgenommen ab",
    to: "Aufgenommen bis",
    timeHint:
      "Ein Jahr, Monat oder Tag, etwa 2014, 31.5.2014 oder 2014-05-31. Bleiben beide leer, werden alle Aufnahmen ausgeblendet, auch künftige.",
    preview: "Vorschau der ausgeblendeten Aufnahmen",
    understood: (url, period) => html`URL: <span class="url">${url}</span>. Zeitraum (UTC): ${period}.`,
    stillIn: (collections) =>
      html`Andere Sammlungen zeigen weiterhin Aufnahmen dieser URL, bis Sie sie auch dort zurückziehen: ${collections}`,
    reasonHint: "Für die Mitarbeitenden des Archivs. Nicht öffentlich sichtbar.",
    notifyReaders: "Beim Aufruf darauf hinweisen, dass die Seite zurückgezogen wurde",
  },
  done: {
    moreThan: (captures) => `mehr als ${captures}`,
    hidden: (captures) => `Zurückgezogen. Ausgeblendet: ${captures}. Bereits zuvor ausgeblendete sind mitgezählt.`,
    none: "Die Rücknahme ist gespeichert, aber die Sammlung hat derzeit keine solche Aufnahme. Prüfen Sie URL und Zeitraum. Sie gilt auch für Dateien, die aus dem Papierkorb wiederhergestellt oder später hinzugefügt werden.",
  },
  list: {
    heading: "Zurückgezogene Seiten",
    captured: "Aufgenommen",
    withdrawn: "Zurückgezogen",
    actions: "Aktionen",
    unknownDate: "Datum unbekannt",
    silent: "(ohne Hinweis beim Aufruf)",
    restore: "Wiederherstellen",
    restoreUrl: (url) => `${url} wiederherstellen`,
    invalid: (period) => `Gespeicherter Zeitraum ungültig (${period})`,
    invalidStep:
      "Eine Rücknahme mit ungültigem Zeitraum blendet alles aus, was gemeint sein kann. Ziehen Sie die Seite mit dem richtigen Zeitraum zurück und stellen Sie dann den alten Eintrag wieder her.",
    paging: "Seiten der Liste",
    page: (page, pages) => `Seite ${page} von ${pages}`,
    newer: "Neuere",
    older: "Ältere",
    anyTime: "Jederzeit",
    until: (to) => `bis ${to}`,
    since: (from) => `ab ${from}`,
    between: (from, to) => `${from} bis ${to}`,
  },
  errors: {
    url: "Geben Sie eine URL oder einen URL-Anfang mit * am Ende ein.",
    format: "Geben Sie ein Jahr, einen Monat oder einen Tag ein, etwa 2014 oder 2014-05-31.",
    "short-year": "Geben Sie das Jahr mit vier Ziffern ein.",
    digits: "Diese Ziffern sind mehrdeutig. Geben Sie das Datum mit Trennzeichen ein, etwa 2014-05-31.",
    month: (month) => `Es gibt keinen Monat ${month}. Geben Sie das Datum als Jahr-Monat-Tag ein.`,
    day: (day, month) => `Es gibt keinen Tag ${day} im Monat ${month}.`,
    time: "Diese Uhrzeit gibt es nicht.",
    zone: "Die Zeitzone ist unbekannt. Geben Sie den Abstand zu UTC ein, etwa +02:00.",
    ambiguous: (one, other) => `Das kann ${one} oder ${other} bedeuten. Geben Sie eines davon ein.`,
    order: "Das Ende des Zeitraums liegt vor seinem Beginn.",
  },
};
