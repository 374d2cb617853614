/** Lists the problems of the archive as plain text, from the items of the status page. Pure. */
import { html, type Part, plainText } from "../../web/ui/html.ts";
import { unlistedCopyItems } from "../copies/status-items.ts";
import type { StateItem, StatePage } from "./archive-state.ts";
import { failedCrawlItem } from "./node-items.ts";
import { attentionItems } from "./pages.ts";
import type { Problem } from "./schemas.ts";

/** Errors come first. @param failedCrawls - names of all failed crawls, including the single runs that the page omits */
export function problemsOf(page: StatePage, failedCrawls: readonly string[]): readonly Problem[] {
  const singleRuns = [...new Set(failedCrawls)].filter((name) => !page.failedCrawls.includes(name));
  const items: readonly StateItem[] = [
    ...attentionItems(page, "en"),
    ...unlistedCopyItems(page.copySummaries, "en").filter(({ level }) => level === "attention"),
    ...singleRuns.map((name) => ({ ...failedCrawlItem(name, "en"), isWarning: true })),
  ];
  return items
    .toSorted((one, other) => Number(one.isWarning === true) - Number(other.isWarning === true))
    .map(problemOf);
}

function problemOf({ name, state, reason, nextStep, command, path, isWarning }: StateItem): Problem {
  return {
    severity: isWarning === true ? "warning" : "error",
    subject: name,
    message: [state, textOf(reason)].filter(Boolean).join(": "),
    nextStep: textOf(nextStep),
    command,
    path,
  };
}

function textOf(part: Part): string | undefined {
  return plainText(html`${part}`) || undefined;
}
