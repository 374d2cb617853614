import type { en } from "./texts.en.ts";

export const de: typeof en = {
  title: "Fehlende Ressourcen",
  complete: "Das Archiv besitzt alle Ressourcen, auf die die Seite verweist oder die sie bisher angefordert hat.",
  noneRequested: "Das Archiv besitzt alle Ressourcen, die die Seite bisher angefordert hat.",
  missing: "Diese Ressourcen werden von der Seite verwendet, fehlen aber im Archiv oder sind fehlerhaft:",
  substituted: "Diese Ressourcen werden aus anderen Aufnahmen angezeigt:",
  unchecked: "Einige Verweise der Seite ließen sich nicht prüfen.",
  check: "Diese Aufnahme im Archiv prüfen",
  back: "Zurück zur Seite",
  noSite: "Aus dieser Adresse geht nicht hervor, zu welcher archivierten Website sie gehört.",
  toArchive: "Archiv öffnen",
  document: "PDF-Datei",
  openDocument: "In einem neuen Tab öffnen",
};
