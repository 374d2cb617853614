import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  title: "Schlagwörter",
  heading: (subject) => html`Schlagwörter von ${subject}`,
  label: "Schlagwörter, eines pro Zeile",
  hint: "Ein Schlagwort wie „Klima“ oder ein eigenes Feld wie „Autorin: Erika Muster“. Sichtbar für alle, die die Sammlung lesen dürfen.",
  save: "Speichern",
  saved: "Die Schlagwörter wurden gespeichert.",
  overLimit: (tags, characters) =>
    `Geben Sie höchstens ${tags} Schlagwörter mit je höchstens ${characters} Zeichen ein.`,
  allOf: (collection) => `Alle Schlagwörter von ${collection}`,
  all: "Alle Schlagwörter",
  empty: "Noch keine Schlagwörter.",
  file: (name) => `Datei ${name}`,
  tagged: (items) => count(items, "Seite oder Datei", "Seiten und Dateien"),
  search: "Diese Seiten durchsuchen",
};
