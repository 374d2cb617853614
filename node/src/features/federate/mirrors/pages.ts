/** The list of mirrors, and the page of one. Pure. */

import type { Safety } from "../../../contract/reports/collection-safety.ts";
import { type MirrorStatus, mayDeleteLastCopy } from "../../../contract/reports/mirror-status.ts";
import { CONSENT_KINDS, type MirrorSetting } from "../../../contract/settings/mirrors.ts";
import type { ListedMirror } from "../../../federation/mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../../../federation/sync/mirrors/mirror-source.ts";
import {
  MIRROR_FIELDS,
  type MirrorField,
  type MirrorFields,
  mirrorFieldsOf,
} from "../../../model/input/mirror-fields.ts";
import { formTokenField, joined, pageHeading, urlText } from "../../../web/ui/elements.ts";
import { checkbox } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { collectionPath, copiesPath, mirrorPath, peerPath } from "../../../web/ui/paths.ts";
import { transferProgress } from "../../../web/ui/transfer-progress.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";
import type { DecisionList } from "../../operate/decisions/decision-list.ts";
import { DECISION_TEXTS, decisionItems, decisionText, failureNotices } from "../../operate/decisions/pages.ts";
import { banner } from "../copies/map-items.ts";
import { safetyAdvice, safetyMark } from "../copies/safety-items.ts";
import { groupPath } from "../groups/paths.ts";
import { ownerNote } from "../peers/forms.ts";
import { live } from "../peers/pages.ts";
import { consentDecision } from "./consent-items.ts";
import { findingOf, type MirrorNames, mayBeOrphaned } from "./finding-items.ts";
import { formValuesOf, MIRROR_TEXTS, type MirrorRefusal, mirrorInputs, mirrorRefusalNotice } from "./forms.ts";
import { OFFERS_PATH } from "./offers-page.ts";

interface MirrorView extends MirrorNames {
  /** Whether anyone may read the collection here. */
  readonly isReadable: (name: string) => boolean;
  /** The state of the transfers, by the names of mirrors. */
  readonly copying: ReadonlyMap<string, MirrorFiles | undefined>;
  readonly refusal?: MirrorRefusal | undefined;
}

export interface MirrorsPage extends MirrorView {
  readonly mirrors: readonly ListedMirror[];
}

export interface MirrorPage extends MirrorView, ListedMirror {
  /** Those of the mirror, and the adoption of its owner's collections in a group. */
  readonly waiting: DecisionList;
  /** Of the collection, with the copies of all holders. */
  readonly safety?: Safety | undefined;
  readonly archive: CollectionOwner;
  readonly formToken: string;
  /** The fields of a refused form. */
  readonly typed?: MirrorFields | undefined;
}

export function mirrorsPage(page: MirrorsPage, language: Language): string {
  const t = MIRROR_TEXTS[language];
  const isStandby = ({ entry, status }: ListedMirror) =>
    entry?.value.placed?.isStandby === true && status.files === 0 && status.pending.length === 0;
  const shown = page.mirrors.filter((mirror) => !isStandby(mirror));
  const statuses = shown.map(({ status }) => status);
  const link = ({ status }: ListedMirror) =>
    html`<a href="${mirrorPath(status.name)}"><bdi>${page.titleOf(status)}</bdi></a>`;
  const items = shown.map((mirror) => html`<li><b>${link(mirror)}</b> ${summaryOf(mirror, page, language)}</li>`);
  const standby = page.mirrors.filter(isStandby).map(link);
  const reserve = html`<details class="how"><summary>${t.standby(standby.length)}</summary><p class="hint">${t.standbyHint}</p><p>${joined(standby)}</p></details>`;
  const list =
    items.length === 0 ? html`<p class="empty">${t.empty}</p>` : html`<ul class="plain changes entries">${items}</ul>`;
  const main = html`${pageHeading(t.title, { path: OFFERS_PATH, label: t.offers.link })}${mirrorRefusalNotice(page.refusal, language)}<p>${t.introduction}</p>
${live(list, isBusy(statuses, page))}${standby.length === 0 ? undefined : reserve}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function mirrorPage(page: MirrorPage, language: Language): string {
  const t = MIRROR_TEXTS[language];
  const { status } = page;
  const { name, ownFilesIn: moved } = status;
  const files = page.copying.get(name);
  const { level, text, detail } = findingFor(page, page, language);
  const title = page.titleOf(status);
  const state = html`<p class="facts">${joined([...factsOf(page, page, language), t.storedAs(name)])}</p>${banner(level, text, detail)}
${files?.progress && html`<p>${transferProgress(files.progress, language)}</p>`}${figures(page, files, language)}
${safetyLine(page, language)}
${status.dark && status.state !== "Closed" ? html`<p class="hint">${t.darkHint}</p>` : undefined}${status.indexOnly ? html`<p class="hint">${t.indexOnlyHint}</p>` : undefined}${status.fullText && html`<p class="hint">${t.fullTextHints[status.fullText]}</p>`}
${moved === undefined ? undefined : html`<p>${t.ownFiles(html`<a href="${collectionPath(moved)}">${moved}</a>`)}</p>`}
<p>${joined([...linksOf(status, page, language), html`<a href="/mirrors">${t.allMirrors}</a>`])}</p>`;
  const main = html`<h1><bdi>${title}</bdi></h1>${mirrorRefusalNotice(page.refusal, language)}${live(state, isBusy([status], page))}
${decisionSection(page, language)}${adoptSection(page, language)}${declinedSection(page, language)}${settingsSection(page, language)}${removeSection(page, language)}`;
  return pageOf({ language, title: t.heading(title), main, query: "" });
}

function safetyLine({ safety, waiting }: MirrorPage, language: Language): Html | undefined {
  if (safety === undefined) return undefined;
  const isInDecision = safety.state === "orphaned" && waiting.decisions.length > 0;
  return html`<p>${MIRROR_TEXTS[language].allCopies} ${safetyMark(safety, language)} ${isInDecision ? undefined : safetyAdvice(safety, language)}</p>`;
}

function isBusy(statuses: readonly MirrorStatus[], { refusal, copying }: MirrorView): boolean {
  const isActive = ({ name, state, suspended }: MirrorStatus) =>
    state === "Waiting" ||
    (state === "Following" && !suspended && ["Pending", "Syncing"].includes(copying.get(name)?.state ?? "Pending"));
  return refusal === undefined && statuses.some(isActive);
}

function findingFor({ status, entry }: ListedMirror, view: MirrorView, language: Language) {
  const isStandby = entry?.value.placed?.isStandby === true;
  return findingOf({ ...status, isStandby }, view.copying.get(status.name), view, language);
}

function figures({ status, entry }: ListedMirror, files: MirrorFiles | undefined, language: Language): Html {
  const { figures: t, elsewhere } = MIRROR_TEXTS[language];
  const { number, size } = FORMATS[language];
  const figure = (label: string, value: string, detail: Part) =>
    html`<div><dt>${label}</dt><dd><b>${value}</b><span class="facts">${detail}</span></dd></div>`;
  // A group adjusts the quotas of its copies as they grow.
  const quota = entry?.value.placed === undefined ? entry?.value.quota : undefined;
  const { missingFiles = 0, missingBytes = 0, filesElsewhere = 0 } = files ?? {};
  // Only the owner can confirm that nothing is missing.
  const isKnown = missingFiles > 0 || (status.state === "Following" && files?.state === "Synced");
  return html`<dl class="figures">${figure(t.files, number(status.files), filesElsewhere > 0 ? elsewhere(filesElsewhere) : undefined)}
${figure(t.size, size(status.bytes), quota === undefined ? undefined : t.limit(quota))}
${isKnown ? figure(t.missing, number(missingFiles), missingBytes > 0 ? size(missingBytes) : undefined) : undefined}</dl>`;
}

function marksOf(status: MirrorStatus, isStandby: boolean, language: Language): Html {
  const t = MIRROR_TEXTS[language];
  const { state } = status;
  const mark = (text: string, kind = "") => html`<span class="mark ${kind}">${text}</span>`;
  const isNeutral = state === "Waiting" || state === "Removed";
  const marks = [
    state === "Following" ? mark(t.states[state], "good") : mark(t.states[state], isNeutral ? "" : "attention"),
    status.suspended ? mark(isStandby ? t.substitute : t.suspended) : undefined,
    status.indexOnly ? mark(t.indexOnly) : undefined,
    status.fullText === "Off" ? mark(t.noFullText) : undefined,
    status.dark ? mark(t.dark) : undefined,
    status.pending.length > 0 ? mark(t.needsConsent, "attention") : undefined,
  ];
  return joined(marks, " ");
}

const groupLink = (group: string): Html => html`<a href="${groupPath(group)}">${group}</a>`;

function factsOf({ status, entry }: ListedMirror, view: MirrorView, language: Language): readonly Part[] {
  const t = MIRROR_TEXTS[language];
  const { peer, confirmedAt } = status;
  const placed = entry?.value.placed;
  return [
    t.owner(html`<a href="${peerPath(peer)}"><bdi>${view.peerName(peer)}</bdi></a>`),
    placed && t.ofGroup(groupLink(placed.group)),
    confirmedAt && t.confirmed(FORMATS[language].dateTime(confirmedAt)),
  ];
}

function linksOf({ name, state }: MirrorStatus, view: MirrorView, language: Language): readonly Part[] {
  const t = MIRROR_TEXTS[language];
  if (state === "Conflict") return [];
  return [
    view.isReadable(name) ? html`<a href="${collectionPath(name)}">${t.browse}</a>` : undefined,
    html`<a href="${copiesPath(name)}">${t.copyMap}</a>`,
  ];
}

function summaryOf(mirror: ListedMirror, view: MirrorView, language: Language): Html {
  const t = MIRROR_TEXTS[language];
  const { status, entry } = mirror;
  const { level, text, detail } = findingFor(mirror, view, language);
  const { progress, missingFiles = 0, missingBytes = 0 } = view.copying.get(status.name) ?? {};
  const facts = [
    ...factsOf(mirror, view, language),
    t.size(status.files, status.bytes),
    missingFiles > 0 ? t.missing(missingFiles, missingBytes || undefined) : undefined,
  ];
  return html`${marksOf(status, entry?.value.placed?.isStandby === true, language)}<p class="facts">${joined(facts)}</p>
${level === "good" ? undefined : html`<p>${text} ${progress ? transferProgress(progress, language) : detail}</p>`}<p>${joined(linksOf(status, view, language))}</p>`;
}

function decisionSection({ waiting, formToken }: MirrorPage, language: Language): Html {
  const items = decisionItems(waiting.decisions, { from: "subject", formToken }, language);
  return html`${failureNotices(waiting, language)}${items && html`<section><h2>${DECISION_TEXTS[language].card.title}</h2>${items}</section>`}`;
}

function declinedSection(page: MirrorPage, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language].consent;
  const { status, formToken } = page;
  const items = (status.declined ?? []).map((change) => {
    const decision = consentDecision(status, change, page, language);
    return html`<li class="item">${decisionText(decision)}<form class="entry-actions" method="post" action="/mirror/consent${REVIEW}">${formTokenField(formToken)}
<input type="hidden" name="name" value="${status.name}"><input type="hidden" name="id" value="${change.id}"><button class="minor">${decision.choices[0]?.label}</button></form></li>`;
  });
  if (items.length === 0) return undefined;
  return folded(
    t.declined,
    html`<p class="hint">${t.declinedHint}</p><ul class="plain changes decisions">${items}</ul>`,
  );
}

function folded(title: string, content: Html, isOpen = false): Html {
  return html`<details class="group-more"${isOpen ? html` open` : undefined}><summary>${title}</summary>${content}</details>`;
}

function formStart(action: string, { status, formToken }: MirrorPage, attributes?: Html): Html {
  return html`<form class="fields" method="post" action="${action}"${attributes}>${formTokenField(formToken)}<input type="hidden" name="name" value="${status.name}">`;
}

function settingsSection(page: MirrorPage, language: Language): Html | undefined {
  const { form: t, labels } = MIRROR_TEXTS[language];
  const { entry, typed } = page;
  if (entry === undefined) return undefined;
  const fields = typed ?? mirrorFieldsOf(entry.value);
  if (entry.owner === "user") {
    const form = html`${formStart(`/mirror${REVIEW}`, page, typed && html` data-unsaved`)}
${openedField(formValuesOf(entry.value))}${mirrorInputs(fields, language, page.status.indexOnly)}${checkbox("suspend", labels.suspend, fields.suspend === "true")}<button>${t.save}</button></form>${unsavedInputGuard(language)}`;
    return folded(t.settings, form, typed !== undefined);
  }
  const { participation, placed } = entry.value;
  if (placed !== undefined) return folded(t.settings, html`<p>${t.ofGroup(groupLink(placed.group))}</p>`);
  const inWords = { ...fields, ...wordsOf(entry.value, language) };
  const rows = MIRROR_FIELDS.map((name) => {
    const text = inWords[name];
    const value = text === "true" ? undefined : html`<br>${urlText(text?.replaceAll("\n", "; ") ?? "")}`;
    return text && html`<p><b>${labels[name]}</b>${value}</p>`;
  });
  const note = participation
    ? html`<p>${t.ofCampaign(participation.name, participation.keepAll)}</p>`
    : ownerNote(entry.owner, page.archive, "syncpolicy", language);
  return folded(t.settings, html`${note}${rows}`);
}

/** The settings that are typed as codes. */
function wordsOf(
  { quota, bandwidth, consent, rules }: MirrorSetting,
  language: Language,
): Partial<Record<MirrorField, string | undefined>> {
  const t = MIRROR_TEXTS[language].form;
  const { size } = FORMATS[language];
  return {
    quota: quota === undefined ? undefined : size(quota),
    bandwidth: bandwidth === undefined ? undefined : `${size(bandwidth)}/s`,
    access: rules?.access && t.access[rules.access],
    consent: CONSENT_KINDS.flatMap((kind) => (consent?.[kind] === true ? t.consent[kind] : [])).join("\n"),
  };
}

function adoptSection(page: MirrorPage, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language].adopt;
  const { status, entry, waiting } = page;
  if (!mayBeOrphaned(status) || waiting.decisions.some(({ kind }) => kind === "adoption")) return undefined;
  const group = entry?.value.placed?.group;
  // This form would take the collection out of its group.
  if (group !== undefined && status.state === "OwnerUnreachable")
    return folded(t.heading, html`<p>${t.inGroup(groupLink(group))}</p>`);
  const form = html`${formStart("/mirror/adopt", page)}<p class="hint">${t.hint}</p>
<label class="tick"><input type="checkbox" name="confirmed" value="true" required> <span>${t.confirm}</span></label><button class="minor">${t.submit}</button></form>`;
  return folded(t.heading, form, status.reason === "owner-left");
}

function removeSection(page: MirrorPage, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language].remove;
  if ((page.entry?.owner ?? "user") !== "user") return undefined;
  const { state, indexOnly, pending, declined = [] } = page.status;
  const mayBeLast = state !== "Following" || [...pending, ...declined].some(mayDeleteLastCopy);
  const warning =
    mayBeLast && !indexOnly ? html`<p><strong>${MIRROR_TEXTS[language].lastCopy}</strong></p>` : undefined;
  const form = html`${formStart(`/mirror/remove${REVIEW}`, page)}<p class="hint">${t.hint}</p>${warning}
${checkbox("deleteFiles", t.deleteFiles, false)}<button class="minor danger">${t.submit}</button></form>`;
  return folded(t.heading, form);
}
