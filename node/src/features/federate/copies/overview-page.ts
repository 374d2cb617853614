/** All collections by holder. Pure. */

import type { CopyHolder, CopyMap, CopySummary } from "../../../contract/reports/copy-map.ts";
import { safetyIn } from "../../../model/collections/read-safety.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { copiesPath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { banner, COPY_TEXTS, holderLevel, levelOf, meter, note, stackedTable, visibleShare } from "./map-items.ts";
import { safetyMark } from "./safety-items.ts";

interface OverviewPage {
  /** Of all pages. */
  readonly summaries: readonly CopySummary[];
  readonly maps: readonly CopyMap[];
  /** From 1. */
  readonly page: number;
  readonly hasMore: boolean;
}

export function overviewPage({ summaries, maps, page, hasMore }: OverviewPage, language: Language): string {
  const { card, overview: t } = COPY_TEXTS[language];
  const names = new Map(
    maps.flatMap(({ holders }) => holders.map(({ nodeId, name, isSelf }) => [nodeId, isSelf ? t.self : name])),
  );
  const rows = maps.map(({ summary, holders }) => {
    const byId = new Map(holders.map((holder) => [holder.nodeId, holder]));
    const cells = [...names.keys()].map((id) => holderCell(byId.get(id), summary, language));
    return [...summaryCells(summary, language), ...cells];
  });
  const paging = html`<nav class="paging" aria-label="${t.paging}">
${page === 1 ? undefined : html`<a href="/copies?page=${page - 1}">← ${t.previous}</a>`}
${hasMore ? html`<a rel="next" href="/copies?page=${page + 1}">${t.next} →</a>` : undefined}</nav>`;
  const main = html`<h1>${card.title}</h1>${overallFinding(summaries, language)}
<h2>${t.heading}</h2><p class="hint">${t.hint}</p>${stackedTable(t.heading, [...t.columns, ...names.values()], rows)}
${page === 1 && !hasMore ? undefined : paging}`;
  return pageOf({ language, title: card.title, main, query: "" });
}

function overallFinding(summaries: readonly CopySummary[], language: Language): Html {
  const t = COPY_TEXTS[language].overview;
  const counted = Map.groupBy(summaries, levelOf);
  const [bad, open, good] = [counted.get("attention"), counted.get("waiting"), counted.get("good")];
  const isUnconfirmed = summaries.some((one) => one.isUnconfirmed);
  const detail = isUnconfirmed ? COPY_TEXTS[language].findings.unconfirmed : open && t.undecided(open.length);
  if (bad !== undefined) return banner("attention", t.tooFew(bad.length, summaries.length), detail);
  const isSettled = good !== undefined && (open ?? []).every(({ state }) => state === "NoMinimum");
  return banner(isSettled ? "good" : "waiting", t.enough(good?.length ?? 0, summaries.length), detail);
}

function summaryCells(summary: CopySummary, language: Language): readonly Part[] {
  const t = COPY_TEXTS[language];
  const { collection, isMirror, files, bytes = 0, fewestCopies, minCopies, filesAtRisk = 0 } = summary;
  const size = files === undefined ? undefined : `${t.files(files)} · ${FORMATS[language].size(bytes)}`;
  return [
    html`<a href="${copiesPath(collection)}">${shownName(collection)}</a>${isMirror ? html` <span class="mark">${t.overview.mirror}</span>` : undefined}${note(size)}`,
    html`${safetyMark(safetyIn(summary), language)}${note(fewestCopies === undefined ? undefined : t.overview.fewest(fewestCopies, minCopies))}${note(filesAtRisk > 0 ? t.overview.atRisk(filesAtRisk) : undefined, "attention")}`,
  ];
}

function holderCell(holder: CopyHolder | undefined, { files = 0 }: CopySummary, language: Language): Part {
  if (holder === undefined || (files === 0 && holder.state === "current")) return undefined;
  const t = COPY_TEXTS[language].holders;
  const { percent, size } = FORMATS[language];
  const { state, verified, damaged } = holder;
  if (state !== "current") return html`<span class="mark ${holderLevel(holder)}">${t.states[state]}</span>`;
  return html`${percent(visibleShare(verified.files, files))} · <span class="nowrap">${size(verified.bytes)}</span>${meter(verified.files, files)}${note(damaged.files > 0 ? t.damaged(damaged.files) : undefined, "attention")}`;
}
