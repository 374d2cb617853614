import { html } from "../../ui/html.ts";

export const en = {
  card: { title: "Appearance", text: "Name, logo, colour, legal links and search engines" },
  sections: {
    texts: { title: "Name and introduction", text: "How the archive introduces itself to visitors." },
    design: { title: "Logo and colour", text: "They appear on every page, and in the browser’s tab." },
    links: { title: "Links", text: "The footer of every page shows those that you fill in." },
    searchEngines: {
      title: "Search engines",
      text: "This is a request, which reputable search engines follow. To restrict access, make a collection private.",
    },
  },
  labels: {
    name: "Name",
    germanName: "Name in German",
    introduction: "Introduction",
    germanIntroduction: "Introduction in German",
    logo: "Logo",
    accentColor: "Accent colour",
    searchEngines: "Search engines may index",
  },
  hints: {
    name: "Shown in the header, above archived pages and in citations.",
    introduction: "Plain text for the home page. An empty line starts a paragraph.",
    german: "Only if German pages should show another text.",
    logo: "PNG, JPEG or WebP, at most 120 kB. A square logo is also the icon of the site.",
    accentColor: "Choose any colour. Links and buttons get shades of it that are readable in both themes.",
    contact: "A page, or an email address such as mailto:archive@example.org.",
    searchEngines: (path: string) => html`See the current <a href="${path}">robots.txt</a>.`,
  },
  modes: {
    None: { title: "Nothing", text: "For an archive that is not open yet." },
    Descriptions: { title: "Descriptions", text: "The home page, and the pages about collections and sites." },
    All: { title: "Archived pages too", text: "Old copies may then appear in results next to the live sites." },
  },
  currentLogo: "Current logo",
  removeLogo: "Remove the logo",
  save: "Save",
  saved: "Saved. Visitors see the changes now.",
  notSaved: "Not saved.",
  otherOwner: "Not saved. One of these settings is now managed elsewhere.",
  problems: {
    name: "Enter one line of at most 100 characters.",
    germanName: "Enter one line of at most 100 characters.",
    logo: "Choose a PNG, JPEG or WebP image of at most 120 kB and 4,096 pixels on each side.",
  },
  badLink: "Enter an address that begins with https://, without a password.",
  badValue: "This value is invalid or too long.",
  chooseLogoAgain: "Then choose the logo again.",
};
