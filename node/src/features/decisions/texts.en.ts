import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";

const { count, number } = FORMATS.en;

export const en = {
  card: { title: "To decide", text: "Everything that waits for your decision" },
  none: "Nothing waits for your decision.",
  waiting: (all: number) => count(all, "item waits for your decision", "items wait for your decision"),
  showAll: (all: number) => `Show all ${number(all)} decisions`,
  review: "Review",
  details: "Details",
  done: "Your decision is saved.",
  outdated: "Nothing was changed, because that item was decided or has changed in the meantime.",
  refused: (reason: Html) => html`The archive could not carry out your decision: ${reason}`,
  incomplete: (reason: Html) => html`Some decisions may be missing here (${reason}).`,
};
