import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  contents: { captures: "Aufnahmen", texts: "Texte", links: "Links" },
  ofCollection: (captures, texts, links) =>
    html`${captures}, ${texts} oder ${links} dieser Sammlung als JSON Lines exportieren.`,
  ofSearch: (captures, texts, links) =>
    html`${captures}, ${texts} oder ${links} der Ergebnisse in diesem Archiv als JSON Lines exportieren.`,
  limit: (rows) => `Ohne Anmeldung enthält ein Export höchstens ${rows} Zeilen.`,
};
