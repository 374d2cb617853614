import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: {
    title: "Aus einem anderen Archiv kopieren",
    text: "Eine Seite oder Website aus der Wayback Machine, aus pywb oder einem anderen Archiv übernehmen",
  },
  introduction:
    "Die Aufnahmen behalten ihr ursprüngliches Datum und nennen ihre Herkunft. Was dieses Archiv ausschließt oder zurückgezogen hat, wird nicht kopiert.",
  start: "Kopie starten",
  noArchives: "Es ist kein anderes Archiv eingeschaltet.",
  addArchive: "Archiv hinzufügen",
  askAdministrator: "Bitten Sie die Administration, eines hinzuzufügen.",
  fields: {
    url: "Adresse",
    archive: "Archiv",
    collection: "Sammlung",
    scope: "Umfang",
    versions: "Versionen",
    from: "Aufgenommen ab",
    to: "Aufgenommen bis",
    max_captures: "Höchstzahl der Aufnahmen",
    max_size: "Höchstgröße",
  },
  hints: {
    url: "Die ursprüngliche Adresse. Sie wird an das andere Archiv gesendet.",
    period: "Beides ist optional: ein Jahr, ein Monat oder ein Tag, etwa 2014-05-31.",
    captures: "Einschließlich Bildern, Stilen und anderen Ressourcen.",
  },
  scopes: { page: "Eine Seite mit ihren Ressourcen", site: "Alle Seiten unterhalb der Adresse" },
  versions: { latest: "Die neueste Version", all: "Alle Versionen" },
  submit: "Kopieren starten",
  copies: "Kopien",
  none: "Bisher wurde nichts kopiert.",
  route: (archive, collection) => html`Aus ${archive} nach ${collection}`,
  states: {
    waiting: "Wartet",
    running: "Läuft",
    finished: "Abgeschlossen",
    limited: "Grenze erreicht",
    cancelled: "Abgebrochen",
    failed: "Fehlgeschlagen",
  },
  nothing: "Nichts kopiert",
  limited:
    "Starten Sie sie mit höheren Grenzen neu, oder kopieren Sie weniger. Aufnahmen werden nicht doppelt gespeichert.",
  counts: {
    stored: "Gespeichert",
    received: "Empfangen",
    held: "Schon vorhanden",
    excluded: "Ausgeschlossen",
    missing: "Dort nicht vorhanden",
    failed: "Fehlgeschlagen",
    left: "Offen",
  },
  gaps: "Was fehlt",
  view: "Aufnahmen dieser Adresse zeigen",
  cancel: "Abbrechen",
};
