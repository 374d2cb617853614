import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count, number } = FORMATS.en;

export const en = {
  title: (url: string) => `Captures of ${url}`,
  heading: (url: Html) => html`Captures of ${url}`,
  captures: (captures: number) => count(captures, "capture", "captures"),
  moreThan: (captures: string) => `More than ${captures}`,
  onDay: (captures: string, place: Html, day: Html) => html`${captures} in ${place}, on ${day}.`,
  between: (captures: string, place: Html, first: Html, last: Html) =>
    html`${captures} in ${place}, between ${first} and ${last}.`,
  latest: "Show the latest",
  siblings: "Other pages under this path",
  editTags: "Edit tags",
  withdraw: "Withdraw this page",
  years: "Years",
  truncated: (shown: number, total: number) =>
    `Showing the first ${number(shown)} of ${number(total)} captures. Select a day to see its captures.`,
  columns: {
    captured: "Captured (UTC)",
    status: "HTTP status",
    type: "Type",
    content: "Change",
    archive: "Archive",
  },
  unanswered: (archive: Html) => html`${archive} has not answered yet. Its captures are missing here.`,
  refusing: (archive: Html) => html`${archive} refuses to list its captures of this address.`,
  shortened: (archive: Html) => html`${archive} has more captures than are shown here.`,
  thisArchive: "This archive",
  unchanged: "unchanged",
  changed: "changed",
  sameText: "no change found",
  changedShare: (share: string) => `${share} changed`,
  words: (added: number, removed: number) => `+${number(added)} −${number(removed)} words`,
  statusChanged: (before: number, after: number) => `status ${before} → ${after}`,
  inPart: "compared only in part",
  unknown: "unknown",
  notMeasured: "not measured yet",
  measuring: "Measuring the changes.",
  revisit: "repeated content",
  compare: "Compare captures",
  calendar: "Calendar",
  all: "All captures",
  redirect: "redirect",
  error: "error",
};
