import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count } = FORMATS.en;

export const en = {
  card: {
    title: "Withdrawal requests",
    text: "Requests from peers, and their responses to yours",
  },
  title: "Withdrawal requests",
  introduction: "An archive that withdraws content can ask its peers to do the same. Each archive decides for itself.",
  received: "From peers",
  waiting: (requests: number) => `${count(requests, "request", "requests")} to decide`,
  noneReceived: "No requests received.",
  sent: "To peers",
  noneSent: "No requests sent. You can send one when you withdraw a file or a page.",
  refresh: "Check for responses now",
  decisions: {
    received: "Not decided yet.",
    accepted: "Accepted: the content was withdrawn.",
    rejected: "Rejected.",
    "not-held":
      "Not confirmed. The archive reports no match in those of its own collections that you may read. For mirrors, see the holders in the settings of your collection.",
  },
  noResponse: "No response yet.",
  quoted: (note: string) => `“${note}”`,
  lastAttempt: (error: Html) => html`Last attempt: ${error}`,
  happened: (peer: Html, date: Html) => html`<b>${peer}</b> asked on ${date} that you withdraw content.`,
  follows:
    "Withdrawing removes it from all your collections. Until then nothing changes here. That archive learns your decision, which cannot be changed.",
  note: "Comment (optional)",
  accept: "Withdraw",
  reject: "Reject",
  page: (url: Html) => html`Page ${url}`,
  file: (hash: Html) => html`File ${hash}`,
  period: (from: string, to: string) => `captured ${from} to ${to}`,
  sentBy: (date: Html, peer: Html) => html`Sent ${date} by ${peer}`,
  sentTo: (date: Html, peer: Html) => html`Sent ${date} to ${peer}`,
};
