import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count } = FORMATS.en;

export const en = {
  title: "Tags",
  heading: (subject: Html) => html`Tags of ${subject}`,
  label: "Tags, one per line",
  hint: "A tag such as “climate”, or a custom field such as “author: Jane Smith”. Visible to everyone who can read the collection.",
  save: "Save",
  saved: "The tags were saved.",
  overLimit: (tags: number, characters: number) => `Enter up to ${tags} tags of up to ${characters} characters each.`,
  allOf: (collection: string) => `All tags of ${collection}`,
  all: "All tags",
  empty: "No tags yet.",
  file: (name: string) => `File ${name}`,
  tagged: (items: number) => count(items, "page or file", "pages and files"),
  search: "Search these pages",
};
