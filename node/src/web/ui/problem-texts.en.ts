import { FORMATS } from "./formats.ts";
import { type Html, html } from "./html.ts";

const { count } = FORMATS.en;

export const en = {
  logIn: "Log in",
  home: "Go to the home page",
  details: "Details:",
  requestId: (id: string) => html`Request ID for the administrators of this archive: <code>${id}</code>`,
  kinds: {
    invalid: {
      title: "Invalid request",
      advice: "Go back and check your input.",
    },
    login: {
      title: "Login required",
      advice: "This content is not public, or the address is wrong.",
    },
    readOnly: {
      title: "This collection is read-only",
      advice: "It mirrors a collection of another archive. To hide something here, add a rule to the mirror.",
    },
    forbidden: {
      title: "Access denied",
      advice: "You do not have permission for this. Contact the administrators of this archive.",
    },
    form: {
      title: "The form was not accepted",
      advice: "Go back, reload the page and try again.",
    },
    notFound: {
      title: "Not found",
      advice: "Check the address, or search the archive.",
    },
    tooLarge: {
      title: "The upload is too large",
      advice: "Go back and send a smaller file or less text.",
    },
    busy: {
      title: "Too many requests",
      advice: "Wait a moment and try again.",
    },
    failed: {
      title: "The request failed",
      advice: "Try again later. If the problem persists, contact the administrators of this archive.",
    },
  },
  holdersMissing: "Not all archives that keep a part of this collection answered, so captures may be missing here.",
  notArchived: {
    title: "Not archived",
    heading: "This page is not in the archive",
    text: (url: Html, place: Html) => html`There is no capture of ${url} in ${place}.`,
    ask: (archive: Html) => html`Look in ${archive}`,
    notHere: (url: Html) => html`There is no capture of ${url} in this collection.`,
    nowhere: (url: Html) => html`None of the archives that responded has a capture of ${url}.`,
    embargo: (days: number) => `Captures are shown when they are ${count(days, "day", "days")} old.`,
    elsewhere: (collection: string) => `Captures in ${collection}`,
    notSearched: (words: Html) => html`The site’s own search has no archived results for “${words}”.`,
    search: (host: string) => `Search the archived pages of ${host}`,
    captures: "Captures of this URL",
    everywhere: "Look in all archives",
    host: (host: string) => `Other pages of ${host}`,
    live: "Open the live page (leaves the archive)",
  },
  withdrawn: {
    title: "Withdrawn",
    heading: "This page was withdrawn",
    text: (url: Html, date: Html) => html`This archive withdrew ${url} on ${date}.`,
    undated: (url: Html) => html`This archive withdrew ${url}. The date is unknown.`,
  },
  excluded: {
    title: "Not shown",
    heading: "This page is not shown",
    text: (url: Html, place: Html) =>
      html`${url} is excluded from ${place}. This does not indicate whether captures exist.`,
  },
};
