/** The parts of a copy map that its pages and its report share. Pure. */

import type {
  CopyHolder,
  CopyIndex,
  CopyLevel,
  CopyMap,
  CopySummary,
  FileCopies,
} from "../../../contract/reports/copy-map.ts";
import { VERIFICATION_VALID_DAYS } from "../../../contract/reports/copy-map.ts";
import { lacksCopies, missesTarget, safetyIn } from "../../../model/collections/read-safety.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { SAFETY_LEVELS } from "./safety-items.ts";

export const COPY_TEXTS = catalog("copies");

type Level = "good" | "waiting" | "attention";

export const levelOf = (summary: CopySummary): Level => SAFETY_LEVELS[safetyIn(summary).state];

const isSafeByOwner = (summary: CopySummary): boolean =>
  summary.isMirror && summary.safety?.state === "safe" && (lacksCopies(summary) || summary.files === undefined);

/** One sentence with the count behind the state. */
export function findingOf(summary: CopySummary, language: Language): string {
  const t = COPY_TEXTS[language].findings;
  const { state, files, minCopies = 1, holders = 0 } = summary;
  if (summary.isUnconfirmed) return t.unconfirmed;
  const safety = safetyIn(summary).state;
  if (safety === "damaged") return t.damaged(summary.filesDamaged ?? 1);
  if (isSafeByOwner(summary)) return t.byOwner;
  if (state === "Unattainable" && safety !== "copying") return t.unattainable(minCopies, holders);
  if (state === "Unknown" || files === undefined) return t.unknown;
  return countFinding(summary, language);
}

function countFinding(summary: CopySummary, language: Language): string {
  const t = COPY_TEXTS[language].findings;
  const { files = 0, filesAtRisk = 0, minCopies = 1, fewestCopies = 0 } = summary;
  if (files === 0) return t.empty;
  if (missesTarget(summary)) return t.belowTarget(fewestCopies, summary.targetCopies ?? minCopies);
  return filesAtRisk > 0 ? t.tooFew(filesAtRisk, files, minCopies) : t.enough(fewestCopies);
}

export function banner(level: Level, finding: Part, detail: Part): Html {
  const sign = { good: "✓", waiting: "i", attention: "!" }[level];
  return html`<div class="finding ${level}"><span class="sign" aria-hidden="true">${sign}</span>
<div><p><b>${finding}</b></p>${detail === undefined ? undefined : html`<p>${detail}</p>`}</div></div>`;
}

export function figures({ summary, indexes }: CopyMap, language: Language): Html | undefined {
  if (summary.files === undefined) return undefined;
  const t = COPY_TEXTS[language].figures;
  const { number, size } = FORMATS[language];
  const { files, bytes = 0, fewestCopies, minCopies, targetCopies, holders = 0 } = summary;
  const { filesAtRisk = 0, bytesAtRisk = 0 } = summary;
  const figure = (label: string, value: string, note: Part) =>
    html`<div><dt>${label}</dt><dd><b>${value}</b><span class="facts">${note}</span></dd></div>`;
  return html`<dl class="figures">${[
    figure(t.files, number(files), size(bytes)),
    figure(
      t.fewest,
      fewestCopies === undefined ? "–" : number(fewestCopies),
      t.wanted(minCopies, targetCopies === minCopies ? undefined : targetCopies),
    ),
    figure(t.atRisk, number(filesAtRisk), size(bytesAtRisk)),
    figure(t.holders, number(holders), indexes?.some(({ isSelf }) => isSelf) ? undefined : t.includingThis),
  ]}</dl>`;
}

/** A share that is neither nothing nor everything is never drawn as such. */
export function meter(part: number, whole: number, level: Level | "plain" = "plain"): Html {
  const percent = Math.round(visibleShare(part, whole) * 100);
  return html`<svg class="meter ${level}" width="100%" height="10" aria-hidden="true"><rect width="100%" height="10" rx="3"/><rect width="${percent}%" height="10" rx="3"/></svg>`;
}

export function visibleShare(part: number, whole: number): number {
  if (part <= 0) return 0;
  return part >= whole ? 1 : Math.min(0.99, Math.max(0.01, part / whole));
}

/** A table whose rows become labelled blocks on a phone. The first cell of each row is its heading. */
export function stackedTable(label: string, headings: readonly string[], rows: readonly (readonly Part[])[]): Html {
  const cell = (content: Part, at: number) =>
    at === 0 ? html`<th scope="row">${content}</th>` : html`<td data-label="${headings[at]}">${content}</td>`;
  return html`<div class="wide" tabindex="0" role="group" aria-label="${label}"><table class="list stacked">
<thead><tr>${headings.map((heading) => html`<th scope="col">${heading}</th>`)}</tr></thead>
<tbody>${rows.map((cells) => html`<tr>${cells.map(cell)}</tr>\n`)}</tbody></table></div>`;
}

export function note(text: Part, level?: Level): Html | undefined {
  return text === undefined ? undefined : html`<span class="note ${level}">${text}</span>`;
}

export function levelChart(map: CopyMap, language: Language): Html | undefined {
  const t = COPY_TEXTS[language].chart;
  const { number, size } = FORMATS[language];
  const { files = 0, bytes = 0, minCopies } = map.summary;
  if (map.verified.length === 0) return undefined;
  const needed = minCopies ?? 1;
  // The row of the minimum is shown even if it is empty, so that the goal is visible.
  const hasGoal = map.verified.some(({ copies }) => copies >= needed);
  const levels = hasGoal ? map.verified : [...map.verified, { copies: needed, files: 0, bytes: 0 }];
  const row = (each: CopyLevel) => {
    const enough = minCopies === undefined ? "plain" : "good";
    const level = each.copies < needed ? "attention" : enough;
    return html`<tr><th scope="row">${t.copies(each.copies)}${note(each.copies < needed ? t.tooFew : undefined, "attention")}</th>
<td>${number(each.files)}${meter(each.files, files, level)}</td><td>${size(each.bytes)}${meter(each.bytes, bytes, level)}</td></tr>`;
  };
  const below = (all: readonly CopyLevel[]) =>
    all.reduce((sum, each) => sum + (each.copies < needed ? each.files : 0), 0);
  const onlyClaimed = below(map.verified) - below(map.claimed);
  return html`<section><h2>${t.heading}</h2><table class="list levels">
<thead><tr>${t.columns.map((column) => html`<th scope="col">${column}</th>`)}</tr></thead>
<tbody>${levels.toReversed().map(row)}</tbody></table>
${onlyClaimed > 0 ? html`<p class="hint">${t.onlyClaimed(onlyClaimed)}</p>` : undefined}</section>`;
}

export function holderLevel({ state }: CopyHolder): Level {
  if (state === "current") return "good";
  return state === "reading" ? "waiting" : "attention";
}

/** @param identify - what is shown below the name of a holder */
export function holderTable(map: CopyMap, language: Language, identify?: (holder: CopyHolder) => Part): Html {
  const t = COPY_TEXTS[language].holders;
  const { date } = FORMATS[language];
  const rows = map.holders.map((holder) => {
    const { name, isSelf, isOwner, state, lastContactAt, shortage } = holder;
    const roles = joined([isSelf ? t.self : undefined, isOwner ? t.owner : undefined]);
    const contact =
      state === "unreachable" && lastContactAt !== undefined ? t.lastContact(date(lastContactAt)) : undefined;
    return [
      html`<bdi>${name}</bdi> <span class="mark ${holderLevel(holder)}">${t.states[state]}</span>${note(roles)}${note(contact)}${note(shortage && t.shortages[shortage])}${note(identify?.(holder))}`,
      claimedCell(holder, map.summary, language),
      verifiedCell(holder, language),
      auditCell(holder, language),
    ];
  });
  return html`<section><h2>${t.heading}</h2>${stackedTable(t.heading, t.columns, rows)}<p class="hint">${t.hint(VERIFICATION_VALID_DAYS)}</p></section>`;
}

export function indexTable({ indexes }: CopyMap, language: Language): Html | undefined {
  if (indexes === undefined) return undefined;
  const { indexes: t, holders } = COPY_TEXTS[language];
  const rows = indexes.map((index) => [
    html`<bdi>${index.name}</bdi> ${indexMark(index, language)}${note(index.isSelf ? holders.self : undefined)}`,
    indexedCell(index, language),
  ]);
  return html`<section><h2>${t.heading}</h2>${stackedTable(t.heading, t.columns, rows)}<p class="hint">${t.hint}</p></section>`;
}

function indexMark({ isReachable, missingFiles }: CopyIndex, language: Language): Html {
  const { indexes: t, holders } = COPY_TEXTS[language];
  const mark = (level: Level, text: string) => html`<span class="mark ${level}">${text}</span>`;
  if (!isReachable) return mark("attention", holders.states.unreachable);
  return missingFiles === 0 ? mark("good", t.complete) : mark("waiting", t.incomplete);
}

function indexedCell({ files, missingFiles = 0 }: CopyIndex, language: Language): Html {
  const t = COPY_TEXTS[language];
  if (files === undefined) return html`<span class="empty">–</span>`;
  return html`${t.files(files)}${meter(files, files + missingFiles)}${note(missingFiles > 0 ? t.indexes.missing(missingFiles) : undefined)}`;
}

function claimedCell(holder: CopyHolder, { files = 0 }: CopySummary, language: Language): Html {
  const t = COPY_TEXTS[language];
  const { claimed, damaged, state } = holder;
  const bar = meter(claimed.files, files, state === "current" ? "plain" : "waiting");
  const lost = damaged.files > 0 ? t.holders.damaged(damaged.files) : undefined;
  return html`${t.files(claimed.files)} · <span class="nowrap">${FORMATS[language].size(claimed.bytes)}</span>${bar}${note(lost, "attention")}`;
}

function verifiedCell(holder: CopyHolder, language: Language): Html {
  const t = COPY_TEXTS[language];
  const { date, dateTime } = FORMATS[language];
  const { verified, lastVerifiedAt, allVerifiedSince } = holder;
  if (lastVerifiedAt === undefined && verified.files === 0) return html`<span class="empty">${t.holders.none}</span>`;
  return html`${t.files(verified.files)}${note(lastVerifiedAt && t.holders.last(dateTime(lastVerifiedAt)))}${note(allVerifiedSince && t.holders.allSince(date(allVerifiedSince)))}`;
}

function auditCell({ audits, isSelf }: CopyHolder, language: Language): Html {
  const t = COPY_TEXTS[language];
  if (audits?.lastAuditAt === undefined) return html`<span class="empty">${isSelf ? "–" : t.holders.none}</span>`;
  const failed = audits.failedFiles > 0 ? t.holders.failedAudits(audits.failedFiles) : undefined;
  return html`${t.files(audits.confirmed.files)}${note(t.holders.last(FORMATS[language].dateTime(audits.lastAuditAt)))}${note(failed, "attention")}`;
}

/** @param actionsOf - what is shown below the name of a file */
export function fileTable(
  { holders }: CopyMap,
  files: readonly FileCopies[],
  language: Language,
  actionsOf?: (file: FileCopies) => Part,
): Html {
  const t = COPY_TEXTS[language].atRisk;
  const { number, size } = FORMATS[language];
  const names = new Map(holders.map(({ nodeId, name }) => [nodeId, name]));
  const named = (ids: readonly string[]) =>
    joined(
      ids.map((id) => html`<bdi>${names.get(id) ?? id.slice(0, 8)}</bdi>`),
      ", ",
    );
  const rows = files.map((file) => {
    const { filename, hash, verifiedBy, claimedBy, damagedAt } = file;
    return [
      html`${filename}<span class="note hash">${hash}</span>${actionsOf?.(file)}`,
      html`<span class="nowrap">${size(file.size)}</span>`,
      number(verifiedBy.length),
      html`${verifiedBy.length === 0 ? html`<b class="failed">${t.nobody}</b>` : named(verifiedBy)}
${note(claimedBy.length === 0 ? undefined : t.claimedBy(named(claimedBy)))}${note(damagedAt.length === 0 ? undefined : t.damagedAt(named(damagedAt)), "attention")}`,
    ];
  });
  return stackedTable(t.heading, t.columns, rows);
}

/** How a report counts copies. */
export function methodOf(language: Language): readonly string[] {
  const [hashes, verified, ...rest] = COPY_TEXTS[language].report.method;
  return [hashes, verified(VERIFICATION_VALID_DAYS), ...rest];
}
