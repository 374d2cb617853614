/** The copy map of one collection. Pure. */

import {
  type CopyHolder,
  type CopySummary,
  type FileCopies,
  type FileCopiesPage,
  isVerifying,
  type VerificationProgress,
} from "../../../contract/reports/copy-map.ts";
import { safetyIn } from "../../../model/collections/read-safety.ts";
import { errorNotice, formTokenField, joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { copiesPath } from "../../../web/ui/paths.ts";
import { naming } from "../../../web/ui/slots.ts";
import { transferProgress } from "../../../web/ui/transfer-progress.ts";
import { collectionSettingsPath } from "../../curate/collection-settings/pages.ts";
import { holdersLink } from "../holders/pages.ts";
import {
  banner,
  COPY_TEXTS,
  figures,
  fileTable,
  findingOf,
  holderTable,
  indexTable,
  levelChart,
  levelOf,
  meter,
  note,
  stackedTable,
} from "./map-items.ts";
import { safetyAdvice, safetyLabel } from "./safety-items.ts";
import type { CollectionCopies } from "./service.ts";

interface CopiesPage {
  readonly map: CollectionCopies;
  readonly atRisk: FileCopiesPage;
  /** Whether `atRisk` is the first page. */
  readonly isFirst: boolean;
  /** Holders that "Verify now" could not ask. */
  readonly skipped: number;
  readonly formToken: string;
  /** Says which descriptions of sites the mirrors lack. */
  readonly descriptions: Part;
}

export function copiesPage(page: CopiesPage, language: Language): string {
  const t = COPY_TEXTS[language];
  const { map, skipped, formToken } = page;
  const { summary, holders, transfers } = map;
  const { collection } = summary;
  const finding = findingOf(summary, language);
  const isChanging =
    summary.files === undefined ||
    transfers.length > 0 ||
    holders.some((holder) => holder.state === "reading" || isVerifying(holder));
  const report = `/api/v1/collections/${collection}/copies/report?format=`;
  const main = html`<h1>${naming(t.title, collection)}</h1>
<p class="facts">${mirrorNote(map, language)}<a href="/copies">${t.allCollections}</a></p>
<p id="status" class="unseen" role="status">${finding}</p>
<div id="live"><div${isChanging ? html` data-running` : undefined}>
${banner(levelOf(summary), `${safetyLabel(safetyIn(summary), language)}: ${finding}`, adviceOf(summary, language))}${figures(map, language)}</div>
<form class="actions" method="post" action="/copies">${formTokenField(formToken)}<input type="hidden" name="collection" value="${collection}">
<button>${t.verify.button}</button><a href="${report}html" download>${t.reportAsHtml}</a><a href="${report}csv" download>${t.reportAsCsv}</a></form>
<div>${levelChart(map, language)}${verificationTable(holders, language)}${errorNotice(skipped === 0 ? undefined : t.verify.skipped(skipped))}
${transferList(map, language)}${holderTable(map, language)}${summary.isMirror ? undefined : holdersLink(collection, language)}${holders.length > 1 ? page.descriptions : undefined}${indexTable(map, language)}</div>
${atRiskSection(page, language)}</div>${LIVE_SCRIPT}`;
  return pageOf({ language, title: naming(t.title, collection), main, query: "" });
}

function mirrorNote({ mirrorOf, holders }: CollectionCopies, language: Language): Part {
  if (mirrorOf === undefined) return undefined;
  const owner = holders.find(({ nodeId }) => nodeId === mirrorOf.owner)?.name ?? mirrorOf.owner.slice(0, 8);
  return `${COPY_TEXTS[language].mirrorAt(owner)} · `;
}

function adviceOf(summary: CopySummary, language: Language): Part {
  const t = COPY_TEXTS[language].advice;
  const { state, isMirror, collection } = summary;
  const sentences = [
    safetyAdvice(safetyIn(summary), language),
    state === "Unattainable" && isMirror ? t.ofMirror : undefined,
    state === "NoMinimum" && !isMirror ? t.NoMinimum(collectionSettingsPath(collection)) : undefined,
  ];
  return sentences.some(Boolean) ? joined(sentences, " ") : undefined;
}

function verificationTable(holders: readonly CopyHolder[], language: Language): Html | undefined {
  const t = COPY_TEXTS[language].verify;
  const rows = holders.flatMap((holder) =>
    holder.verification ? [verificationRow(holder, holder.verification, language)] : [],
  );
  if (rows.length === 0) return undefined;
  return html`<section><h2 id="verification">${t.heading}</h2>${stackedTable(t.heading, t.columns, rows)}</section>`;
}

function verificationRow(holder: CopyHolder, run: VerificationProgress, language: Language): readonly Part[] {
  const t = COPY_TEXTS[language].verify;
  const { dateTime, size } = FORMATS[language];
  const { state, checked, total, damagedFiles, startsAt, finishedAt: time = startsAt } = run;
  const isStale = (state === "waiting" || state === "running") && !isVerifying(holder);
  const usual = state === "done" ? "good" : "plain";
  const level = isStale || state === "failed" || damagedFiles > 0 ? "attention" : usual;
  return [
    holder.isSelf ? COPY_TEXTS[language].overview.self : html`<bdi>${holder.name}</bdi>`,
    html`${t.progress(checked.files, total.files)} · <span class="nowrap">${size(checked.bytes)}</span>${meter(checked.bytes, total.bytes, level)}`,
    html`${isStale ? t.stale : t.states[state]}${note(time && dateTime(time))}${note(damagedFiles > 0 ? t.found(damagedFiles) : undefined, "attention")}`,
  ];
}

function transferList({ transfers }: CollectionCopies, language: Language): Html | undefined {
  if (transfers.length === 0) return undefined;
  const t = COPY_TEXTS[language].transfers;
  const items = transfers.map(
    (transfer) => html`<li><b>${t[transfer.kind](transfer.name)}</b><br>${transferProgress(transfer, language)}</li>`,
  );
  return html`<section><h2>${t.heading}</h2><ul class="plain changes">${items}</ul></section>`;
}

/** For a file that the owner lacks. */
function fileActions({ map, formToken }: CopiesPage, file: FileCopies, language: Language): Html | undefined {
  const t = COPY_TEXTS[language].atRisk;
  const self = map.holders.find(({ isSelf }) => isSelf)?.nodeId ?? "";
  const holders = [...file.verifiedBy, ...file.claimedBy];
  if (map.summary.isMirror || holders.includes(self)) return undefined;
  const fields = html`${formTokenField(formToken)}<input type="hidden" name="collection" value="${map.summary.collection}"><input type="hidden" name="hash" value="${file.hash}">`;
  const fetch = html`<form class="fields" method="post" action="/copies-fetch">${fields}<p class="hint">${t.fetchHint}</p><button>${t.fetch}</button></form>`;
  return html`<details class="copy-actions"><summary>${t.absent}</summary>${holders.length > 0 ? fetch : undefined}
<form class="fields" method="post" action="/withdraw">${fields}<label for="reason-${file.hash}">${t.reason}</label>
<input id="reason-${file.hash}" name="reason" required maxlength="500"><p class="hint">${t.withdrawHint}</p>
<button class="danger">${t.withdraw}</button></form></details>`;
}

function atRiskSection(page: CopiesPage, language: Language): Html | undefined {
  const { map, atRisk, isFirst } = page;
  if (atRisk.files.length === 0 && isFirst) return undefined;
  const t = COPY_TEXTS[language].atRisk;
  const path = copiesPath(map.summary.collection);
  const { files, next } = atRisk;
  const paging = html`<nav class="paging" aria-label="${t.paging}">
${isFirst ? undefined : html`<a href="${path}#at-risk">← ${t.first}</a>`}
${next === undefined ? undefined : html`<a rel="next" href="${path}&amp;after=${encodeURIComponent(next)}#at-risk">${t.next} →</a>`}</nav>`;
  return html`<section><h2 id="at-risk">${t.heading}</h2>${fileTable(map, files, language, (file) => fileActions(page, file, language))}${isFirst && next === undefined ? undefined : paging}</section>`;
}
