import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count } = FORMATS.en;

export const en = {
  reason: "Reason",
  submit: "Withdraw",
  askPeers: "Ask trusted peers to withdraw it too",
  askPeersHint: (requests: string) =>
    html`They see the reason and decide for themselves. Their responses appear under <a href="${requests}">Withdrawal requests</a>.`,
  captures: (captures: number) => count(captures, "capture", "captures"),
  file: {
    title: "Withdraw a file",
    heading: (file: Html) => html`Withdraw ${file}`,
    reasonHint: "Recorded in the audit log.",
    done: "The file is withdrawn",
    stillShown: "These files still show some of its captures. Withdraw them too, or withdraw only those pages.",
    back: "Back to the files",
  },
  pages: {
    title: "Withdraw pages",
    heading: (collection: Html) => html`Withdraw pages from ${collection}`,
    url: "URL",
    urlHint: html`One URL, or a prefix ending in *: <code>example.org/people*</code>`,
    from: "Captured from",
    to: "Captured until",
    timeHint:
      "A year, month or day, such as 2014, 2014-05-31 or 31 May 2014. Leave both empty to hide all captures, including future ones.",
    preview: "Preview hidden captures",
    understood: (url: string, period: string) => html`URL: <span class="url">${url}</span>. Period (UTC): ${period}.`,
    stillIn: (collections: Html) =>
      html`Other collections still show captures of this URL until you withdraw it there too: ${collections}`,
    reasonHint: "For the staff of this archive. Readers do not see it.",
    notifyReaders: "Show readers a notice that the page was withdrawn",
  },
  done: {
    moreThan: (captures: string) => `more than ${captures}`,
    hidden: (captures: string) => `Withdrawn. This hides ${captures}, including any that were already hidden.`,
    none: "The withdrawal is saved, but the collection has no such capture now. Check the URL and the period. It also applies to files that are restored from the trash or added later.",
  },
  list: {
    heading: "Withdrawn pages",
    captured: "Captured",
    withdrawn: "Withdrawn",
    actions: "Actions",
    unknownDate: "Date unknown",
    silent: "(no notice to readers)",
    restore: "Restore",
    restoreUrl: (url: string) => `Restore ${url}`,
    invalid: (period: string) => `Saved dates are invalid (${period})`,
    invalidStep:
      "A withdrawal with invalid dates hides all that they can have meant. Withdraw the page with the right dates, then restore the old entry.",
    paging: "Pages of the list",
    page: (page: number, pages: number) => `Page ${page} of ${pages}`,
    newer: "Newer",
    older: "Older",
    anyTime: "Any time",
    until: (to: string) => `until ${to}`,
    since: (from: string) => `since ${from}`,
    between: (from: string, to: string) => `${from} to ${to}`,
  },
  errors: {
    url: "Enter a URL, or a URL prefix ending in *.",
    format: "Enter a year, month or day, such as 2014 or 2014-05-31.",
    "short-year": "Enter the year with four digits.",
    digits: "These digits can mean several dates. Enter the date with separators, such as 2014-05-31.",
    month: (month: number) => `There is no month ${month}. Enter the date as year-month-day.`,
    day: (day: number, month: string) => `There is no day ${day} in ${month}.`,
    time: "There is no such time of day.",
    zone: "The time zone is unknown. Enter an offset, such as +02:00.",
    ambiguous: (one: string, other: string) => `This can mean ${one} or ${other}. Enter one of these.`,
    order: "The end of the period is before its start.",
  },
};
