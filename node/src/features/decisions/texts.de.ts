import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, number } = FORMATS.de;

export const de: typeof en = {
  card: { title: "Zu entscheiden", text: "Alles, was auf Ihre Entscheidung wartet" },
  none: "Nichts wartet auf Ihre Entscheidung.",
  waiting: (all) => count(all, "Punkt wartet auf Ihre Entscheidung", "Punkte warten auf Ihre Entscheidung"),
  showAll: (all) => `Alle ${number(all)} Entscheidungen anzeigen`,
  review: "Prüfen",
  details: "Einzelheiten",
  done: "Ihre Entscheidung ist gespeichert.",
  outdated: "Es wurde nichts geändert, weil dieser Punkt inzwischen entschieden ist oder sich geändert hat.",
  refused: (reason) => html`Das Archiv konnte Ihre Entscheidung nicht ausführen: ${reason}`,
  incomplete: (reason) => html`Hier können Entscheidungen fehlen (${reason}).`,
};
