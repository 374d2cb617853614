import { html } from "./html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  name: "Webarchiv",
  skip: "Zum Inhalt springen",
  searchLabel: "Suchbegriffe oder URL",
  search: "Suchen",
  language: "Sprache",
  about: (api) => html`Ein Archiv der ArchiveStream-Föderation. <a href="${api}">API-Beschreibung</a>`,
  aboutArchive: "Über dieses Archiv",
  links: {
    websiteUrl: "Website",
    contactUrl: "Kontakt",
    imprintUrl: "Impressum",
    privacyUrl: "Datenschutz",
    accessibilityUrl: "Barrierefreiheit",
    termsUrl: "Nutzungsbedingungen",
  },
  unsaved:
    "Diese Schaltfläche speichert Ihre Änderungen im anderen Teil der Seite nicht. Fortfahren und sie verwerfen?",
  copy: "Kopieren",
  copied: "Kopiert",
  allArchives: "alle Archive",
};
