/** English texts of the page about saved logins for crawls. */
import type { SessionCondition } from "../../collect/sessions/saved-sessions.ts";
import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  title: "Saved logins",
  intro: html`A saved login lets <a href="/crawls">crawls</a> capture pages that require a login. Its cookies are stored encrypted, are sent only to their own sites, and are not archived.`,
  conditions: {
    usable: "Usable",
    expired: "Expired: save it again",
    refused: "Expired, because the site asked for a new login: save it again",
    locked: "Locked, because it was encrypted with another key: save it again",
  } satisfies Record<SessionCondition, string>,
  saved: (date: Html) => html`saved on ${date}`,
  delete: "Delete",
  add: "Save a login",
  how: "Log in to the site in your browser, export its cookies with a browser extension, and paste them here.",
  name: "Name",
  cookies: "Cookies: cookies.txt, JSON, a Cookie header, or a request copied as cURL",
  site: "Site (only for a Cookie header)",
  submit: "Save",
};
