import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, number } = FORMATS.de;

export const de: typeof en = {
  title: (url) => `Aufnahmen von ${url}`,
  heading: (url) => html`Aufnahmen von ${url}`,
  captures: (captures) => count(captures, "Aufnahme", "Aufnahmen"),
  moreThan: (captures) => `Mehr als ${captures}`,
  onDay: (captures, place, day) => html`${captures} (${place}) vom ${day}.`,
  between: (captures, place, first, last) => html`${captures} (${place}) zwischen dem ${first} und dem ${last}.`,
  latest: "Neueste anzeigen",
  siblings: "Weitere Seiten unter diesem Pfad",
  editTags: "Schlagwörter bearbeiten",
  withdraw: "Diese Seite zurückziehen",
  years: "Jahre",
  truncated: (shown, total) =>
    `Die ersten ${number(shown)} von ${number(total)} Aufnahmen. Wählen Sie einen Tag, um dessen Aufnahmen zu sehen.`,
  columns: {
    captured: "Aufgenommen (UTC)",
    status: "HTTP-Status",
    type: "Typ",
    content: "Änderung",
    archive: "Archiv",
  },
  unanswered: (archive) => html`${archive} hat noch nicht geantwortet. Die dortigen Aufnahmen fehlen hier.`,
  refusing: (archive) => html`${archive} verweigert die Auskunft über Aufnahmen dieser Adresse.`,
  shortened: (archive) => html`${archive} besitzt mehr Aufnahmen, als hier gezeigt werden.`,
  thisArchive: "Dieses Archiv",
  unchanged: "unverändert",
  changed: "geändert",
  sameText: "keine Änderung gefunden",
  changedShare: (share) => `${share} geändert`,
  words: (added, removed) => `+${number(added)} −${number(removed)} Wörter`,
  statusChanged: (before, after) => `Status ${before} → ${after}`,
  inPart: "nur teilweise verglichen",
  unknown: "unbekannt",
  notMeasured: "noch nicht gemessen",
  measuring: "Die Änderungen werden gemessen.",
  revisit: "wiederholter Inhalt",
  compare: "Aufnahmen vergleichen",
  calendar: "Kalender",
  all: "Alle Aufnahmen",
  redirect: "Weiterleitung",
  error: "Fehler",
};
