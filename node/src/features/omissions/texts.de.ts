/** German texts about captures whose text is not or not fully searchable. */
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  reasons: {
    "too-long": "der Text ist länger als erlaubt",
    "too-large": "die Datei ist zu groß oder braucht zu viel Speicher",
    "too-deep": "die Teile sind zu tief verschachtelt",
    "too-slow": "das Lesen braucht zu viel Rechenzeit",
    "no-space": "zum Entpacken fehlte Platz auf dem Datenträger",
    encrypted: "die Datei ist verschlüsselt",
    damaged: "die Datei oder ein Teil davon ist beschädigt, unvollständig oder hat ein unbekanntes Format",
    "no-text": "die Datei hat Seiten, die nur Bilder enthalten, etwa Scans",
  },
  ofHit: (reason) => `nicht vollständig durchsuchbar: ${reason}`,
  partlyIndexed: (collections) =>
    `Einige Aufnahmen in ${collections} sind nicht vollständig durchsuchbar, etwa weil sie sehr lang, gescannt oder verschlüsselt sind. Auch sie können passen.`,
  heading: (count) => `Nicht vollständig durchsuchbare Aufnahmen: ${count}`,
  explanation:
    "Die Suche findet sie über ihre URL und den lesbaren Teil des Textes. Die Wiedergabe ist nicht betroffen.",
  columns: ["URL", "Aufgenommen", "Grund"],
  retried: "wird erneut gelesen",
  more: "Diese wurden zuletzt indexiert. Dieser Befehl listet alle auf:",
};
