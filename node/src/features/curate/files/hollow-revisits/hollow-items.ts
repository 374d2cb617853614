/**
 * What the archive's list of problems and a collection's page of files say about hollow revisits. A revisit is hollow if the
 * original capture with its content is missing or hidden.
 */
import type { ArchiveServices } from "../../../../archive/archive.ts";
import type { HollowSummary } from "../../../../archive/services/revisit-service.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { table } from "../../../../web/ui/elements.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { calendarPath, filesPath } from "../../../../web/ui/paths.ts";
import { stepAt } from "../../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../../operate/status/problems.ts";

const TEXTS = catalog("hollowRevisits");

const listCommand = (collection: string): string => `archive-node collection hollow-revisits ${collection}`;

/**
 * Reports a problem for each collection in which the latest capture of some URL is a hollow revisit: one whose original is
 * missing or hidden. Earlier hollow revisits are not reported, because their content may have been erased on purpose, and
 * then nothing can be repaired.
 */
export const hollowRevisitProblems: ProblemSource<Pick<ArchiveServices, "collectionList" | "hollowRevisits">> = (
  { collectionList, hollowRevisits },
  { language },
) =>
  collectionList.all().flatMap(({ name }) => {
    const latest = hollowRevisits.summaryOf(name)?.latest ?? 0;
    if (latest === 0) return [];
    const t = TEXTS[language];
    return {
      name,
      collection: name,
      state: t.state,
      level: "revisits-hollow",
      reason: t.reason(latest),
      nextStep: stepAt(`${filesPath(name)}#hollow-revisits`, t.step),
      command: listCommand(name),
    };
  });

export function hollowSection(collection: string, found: HollowSummary, language: Language): Html | undefined {
  if (found.total === 0) return undefined;
  const t = TEXTS[language];
  const { date, number } = FORMATS[language];
  const heading = t.heading(number(found.total));
  const rows = found.examples.map(
    ({ url, timestamp, isLatest }) =>
      html`<tr><td class="url"><a href="${calendarPath(collection, url)}">${url}</a></td>
<td class="nowrap">${date(timestamp)}</td><td>${isLatest ? t.latest : t.earlier}</td></tr>`,
  );
  return html`<section aria-labelledby="hollow-revisits"><h2 id="hollow-revisits">${heading}</h2>
<p>${t.explanation}</p>
${table(heading, t.columns, rows)}
${found.total > rows.length ? html`<p>${t.more} <code>${listCommand(collection)}</code></p>` : undefined}</section>`;
}
