import type { en } from "./texts.en.ts";

export const de: typeof en = {
  title: (url, day) => `${url} am ${day}`,
  frame: "Archivierte Seite",
  address: "Adresse",
  go: "Öffnen",
  captures: "Aufnahmen dieser Seite",
  previous: "Vorherige Aufnahme",
  next: "Nächste Aufnahme",
  allCaptures: "Alle Aufnahmen",
  incomplete: "Ein Archiv antwortet nicht: Teile können fehlen",
  withoutQuery: "Ohne die URL-Parameter erfasst",
  truncated: "Nur teilweise erfasst",
  heldBy: "Im Bestand von",
  limited: "Eingeschränkte Ansicht",
  limits:
    "Diese Seite wird mit umgeschriebenen URLs angezeigt. Was sie speichert, geht beim Verlassen verloren, und PDF-Dateien sowie manche Webanwendungen funktionieren möglicherweise nicht.",
  change: "Nächste Änderung",
  compare: "Vergleichen",
  watch: "Beobachten",
  more: "Mehr",
  cite: "Zitieren",
  download: "Herunterladen",
  downloadHint: "Die unveränderte Antwort des Servers",
  withoutScripts: "Diese Website ohne Skripte anzeigen",
};
