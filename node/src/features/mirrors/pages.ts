/** The list of mirrors, and the page of one. Pure. */

import type { MirrorStatus } from "../../contract/mirror-status.ts";
import { MIRROR_FIELDS, type MirrorFields, mirrorFieldsOf } from "../../contract/settings/mirror-fields.ts";
import type { ListedMirror } from "../../federation/mirrors/follow/mirrors.ts";
import type { MirrorFiles } from "../../federation/sync/mirrors/mirror-source.ts";
import { formTokenField, joined, pageHeading, urlText } from "../../web/ui/elements.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { type Html, html } from "../../web/ui/html.ts";
import { inEnglish, type Language } from "../../web/ui/language.ts";
import { pageOf, unsavedInputGuard } from "../../web/ui/layout.ts";
import { collectionPath, copiesPath, mirrorPath, peerPath } from "../../web/ui/paths.ts";
import { transferProgress } from "../../web/ui/transfer-progress.ts";
import type { CollectionOwner } from "../collection-settings/pages.ts";
import { groupPath } from "../groups/paths.ts";
import { checkbox, ownerNote } from "../peers/forms.ts";
import { live } from "../peers/pages.ts";
import { REVIEW } from "../previews/pages.ts";
import { STATE_TEXTS } from "../status/archive-state.ts";
import { consentSection } from "./consent-items.ts";
import { MIRROR_TEXTS, type MirrorRefusal, mirrorInputs, mirrorRefusalNotice } from "./forms.ts";
import { OFFERS_PATH } from "./offers-page.ts";

interface MirrorView {
  readonly peerName: (nodeId: string) => string;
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
  const link = ({ status: { name } }: ListedMirror) => html`<a href="${mirrorPath(name)}">${name}</a>`;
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
  const state = html`<div class="entries">${summaryOf(page, page, language)}</div>${status.dark ? html`<p class="hint">${t.darkHint}</p>` : undefined}${status.indexOnly ? html`<p class="hint">${t.indexOnlyHint}</p>` : undefined}
${moved === undefined ? undefined : html`<p>${t.ownFiles(html`<a href="${collectionPath(moved)}">${moved}</a>`)}</p>`}`;
  const main = html`<h1>${t.heading(name)}</h1>${mirrorRefusalNotice(page.refusal, language)}${live(state, isBusy([status], page))}
${consentSection(page, language)}${settingsSection(page, language)}${adoptSection(page, language)}${removeSection(page, language)}
<p><a href="/mirrors">${t.allMirrors}</a></p>`;
  return pageOf({ language, title: t.heading(name), main, query: "" });
}

function isBusy(statuses: readonly MirrorStatus[], { refusal, copying }: MirrorView): boolean {
  const isActive = ({ name, state, suspended }: MirrorStatus) =>
    state === "Waiting" ||
    (state === "Following" && !suspended && ["Pending", "Syncing"].includes(copying.get(name)?.state ?? "Pending"));
  return refusal === undefined && statuses.some(isActive);
}

function copyingState({ state }: MirrorStatus, files: MirrorFiles | undefined, language: Language): Html | undefined {
  // Only the owner can confirm that a mirror is up to date.
  if (files === undefined || (files.state === "Synced" && state !== "Following")) return undefined;
  if (files.progress !== undefined) return html`<p>${transferProgress(files.progress, language)}</p>`;
  const t = MIRROR_TEXTS[language];
  const { states, reasons } = STATE_TEXTS[language].copies;
  const facts = [
    states[files.state],
    files.missingFiles > 0 ? t.missing(files.missingFiles, files.missingBytes) : undefined,
    files.filesElsewhere > 0 ? t.elsewhere(files.filesElsewhere) : undefined,
    files.reason && reasons[files.reason],
  ];
  return html`<p>${joined(facts)}</p>`;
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
    status.dark ? mark(t.dark) : undefined,
    status.pending.length > 0 ? mark(t.needsConsent, "attention") : undefined,
  ];
  return joined(marks, " ");
}

function summaryOf({ status, entry }: ListedMirror, view: MirrorView, language: Language): Html {
  const t = MIRROR_TEXTS[language];
  const { name, state, message, confirmedAt } = status;
  const placed = entry?.value.placed;
  const facts = [
    t.follows(status.collection, html`<a href="${peerPath(status.peer)}"><bdi>${view.peerName(status.peer)}</bdi></a>`),
    placed && t.ofGroup(html`<a href="${groupPath(placed.group)}">${placed.group}</a>`),
    t.size(status.files, status.bytes),
    confirmedAt && t.confirmed(FORMATS[language].dateTime(confirmedAt)),
  ];
  const links = [
    view.isReadable(name) ? html`<a href="${collectionPath(name)}">${t.browse}</a>` : undefined,
    html`<a href="${copiesPath(name)}">${t.copyMap}</a>`,
  ];
  return html`${marksOf(status, placed?.isStandby === true, language)}<p class="facts">${joined(facts)}</p>${message === undefined ? undefined : html`<p>${inEnglish(message)}</p>`}
${copyingState(status, view.copying.get(name), language)}${state === "Conflict" ? undefined : html`<p>${joined(links)}</p>`}`;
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
    return html`<section><h2>${t.settings}</h2>${formStart(`/mirror${REVIEW}`, page, typed && html` data-unsaved`)}
${mirrorInputs(fields, language, page.status.indexOnly)}${checkbox("suspend", labels.suspend, fields.suspend === "true")}<button>${t.save}</button></form>${unsavedInputGuard(language)}</section>`;
  }
  const rows = MIRROR_FIELDS.map((name) => {
    const text = fields[name];
    const value = text === "true" ? undefined : html`<br>${urlText(text?.replaceAll("\n", "; ") ?? "")}`;
    return text && html`<p><b>${labels[name]}</b>${value}</p>`;
  });
  const { participation } = entry.value;
  const note = participation
    ? html`<p>${t.ofCampaign(participation.name, participation.keepAll)}</p>`
    : ownerNote(entry.owner, page.archive, "syncpolicy", language);
  return html`<section><h2>${t.settings}</h2>${note}${rows}</section>`;
}

function adoptSection(page: MirrorPage, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language].adopt;
  if (page.status.indexOnly) return undefined;
  if (page.status.state !== "OwnerUnreachable" && page.status.state !== "Removed") return undefined;
  return html`<section><h2>${t.heading}</h2>${formStart("/mirror/adopt", page)}<p class="hint">${t.hint}</p>
<label class="tick"><input type="checkbox" name="confirmed" value="true" required> <span>${t.confirm}</span></label><button class="minor">${t.submit}</button></form></section>`;
}

function removeSection(page: MirrorPage, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language].remove;
  if ((page.entry?.owner ?? "user") !== "user") return undefined;
  const { state, indexOnly, pending, declined = [] } = page.status;
  const mayBeLast = state !== "Following" || [...pending, ...declined].some(({ kind }) => kind === "deletions");
  const warning =
    mayBeLast && !indexOnly ? html`<p><strong>${MIRROR_TEXTS[language].lastCopy}</strong></p>` : undefined;
  return html`<section><h2>${t.heading}</h2>${formStart(`/mirror/remove${REVIEW}`, page)}<p class="hint">${t.hint}</p>${warning}
${checkbox("deleteFiles", t.deleteFiles, false)}<button class="minor danger">${t.submit}</button></form></section>`;
}
