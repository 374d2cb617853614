import { html } from "./html.ts";

export const en = {
  name: "Web archive",
  skip: "Skip to content",
  searchLabel: "Search terms or URL",
  search: "Search",
  language: "Language",
  about: (api: string) => html`An archive of the ArchiveStream federation. <a href="${api}">API description</a>`,
  aboutArchive: "About this archive",
  links: {
    websiteUrl: "Website",
    contactUrl: "Contact",
    imprintUrl: "Imprint",
    privacyUrl: "Privacy",
    accessibilityUrl: "Accessibility",
    termsUrl: "Terms of use",
  },
  unsaved: "This button does not save your changes in the other part of the page. Continue and discard them?",
  copy: "Copy",
  copied: "Copied",
  allArchives: "all archives",
};
