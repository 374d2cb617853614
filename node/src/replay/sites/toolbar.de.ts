import type { en } from "./toolbar.en.ts";

export const de: typeof en = {
  label: "Webarchiv",
  previous: "Vorherige Aufnahme",
  next: "Nächste Aufnahme",
  allCaptures: "Alle Aufnahmen",
  change: "Nächste Änderung",
  compare: "Vergleichen",
  watch: "Beobachten",
  more: "Mehr",
  heldBy: "Im Bestand von {archive}",
  otherUrl: "Aufgenommen als {url}",
  truncated: "Nur teilweise erfasst",
  missing: "Fehlende Ressourcen",
  captureClock: "Zeit der Aufnahme verwenden",
  presentClock: "Heutige Zeit verwenden",
  cite: "Zitieren",
  hide: "Diese Leiste ausblenden",
};
