import type { en } from "./toolbar.en.ts";

export const de: typeof en = {
  label: "Webarchiv",
  archived: "Archiviert {time}",
  heldBy: "Im Bestand von {archive}",
  otherUrl: "Aufgenommen als {url}",
  truncated: "Nur teilweise erfasst",
  missing: "Fehlende Ressourcen",
  captureClock: "Zeit der Aufnahme verwenden",
  presentClock: "Heutige Zeit verwenden",
  cite: "Zitieren",
  hide: "Diese Leiste ausblenden",
};
