import type { en } from "./navigation-texts.en.ts";

export const de: typeof en = {
  label: "Aufgaben der Verwaltung",
  logIn: "Anmeldung",
  account: "Konto",
  overview: "Übersicht",
  advanced: "Erweitert",
  more: "Mehr",
  sections: {
    crawl: "Crawlen",
    import: "Importieren",
    collections: "Sammlungen",
    partners: "Partner",
    monitoring: "Betrieb",
    settings: "Einstellungen",
  },
};
