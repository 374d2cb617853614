import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  contents: { captures: "captures", texts: "texts", links: "links" },
  ofCollection: (captures: Html, texts: Html, links: Html) =>
    html`Export the ${captures}, ${texts} or ${links} of this collection as JSON Lines.`,
  ofSearch: (captures: Html, texts: Html, links: Html) =>
    html`Export the ${captures}, ${texts} or ${links} of the results in this archive as JSON Lines.`,
  limit: (rows: string) => `Without a login, an export has at most ${rows} rows.`,
};
