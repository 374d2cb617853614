/** The forms that restore collections and deleted files from backups and mirrors, and how far each has come. Pure. */

import type { RestoreReport } from "../../../contract/admin/backup-requests.ts";
import type { Recoverable, Recovered, RestoreStatus } from "../../../model/collections/restore-status.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, successNotice, table, urlText } from "../../../web/ui/elements.ts";
import { inputField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { collectionSettingsPath } from "../../curate/collection-settings/pages.ts";
import { groupsSection, type Rejoined } from "./group-items.ts";

export const TEXTS = catalog("restore");
export const RESTORE_PATH = "/restore";
export const END_RESTORE_PATH = `${RESTORE_PATH}/end`;
export const RECOVER_PATH = `${RESTORE_PATH}/recover`;
export const REOPEN_PATH = `${RESTORE_PATH}/reopen`;

export interface RestorePage {
  readonly nodeId: string;
  readonly restores: readonly RestoreStatus[];
  readonly recoverable: readonly Recoverable[];
  /** By the last restore of a backup. */
  readonly leftOut?: RestoreReport["leftOut"];
  readonly recovered?: Pick<Recovered, "missingFiles" | "isInDoubt"> & { readonly rebuilt?: boolean };
  readonly rejoined?: Rejoined | undefined;
  /** The archive is new, so the form also takes the identity key. */
  readonly mayImport?: boolean;
  readonly hasBadSpace?: boolean;
  readonly formToken: string;
  readonly isStarted?: boolean;
  readonly typed?: { readonly address: string; readonly nodeId: string; readonly space: string };
  /** In English. */
  readonly refusal?: string;
}

export function restorePage(page: RestorePage, language: Language): string {
  const t = TEXTS[language];
  const { restores, refusal } = page;
  const isDone = page.isStarted === true && restores.length === 0 && !page.recovered?.missingFiles;
  const sectionsOf = (areTakedowns: boolean) =>
    page.recoverable
      .map((one) => ({ ...one, files: one.files.filter(({ isTakedown = false }) => isTakedown === areTakedowns) }))
      .filter(({ isDeleted, files }) => (isDeleted && !areTakedowns) || files.length > 0)
      .map((one) => deletedSection(one, page.formToken, language));
  const [sections, takedowns] = [sectionsOf(false), sectionsOf(true)];
  const main = html`<h1>${t.card.title}</h1>${errorNotice(refusal && t.refused(english(refusal)))}${isDone ? successNotice(t.done) : undefined}
${errorNotice(page.hasBadSpace ? t.badSpace : undefined)}${notices(page, language)}${page.rejoined && groupsSection(page.rejoined, page.formToken, t.groups, language)}${restores.map((status) => section(status, page.formToken, language))}
${restores.length === 0 ? undefined : html`<p><a href="${progressPath(page.recovered)}">${t.refresh}</a></p>`}
${sections.length === 0 ? undefined : html`<h2>${t.deleted.heading}</h2><p>${t.deleted.introduction}</p>${sections}`}
${takedowns.length === 0 ? undefined : html`<h2>${t.takenDown.heading}</h2><p>${t.takenDown.introduction}</p>${takedowns}`}
${rebuildSection(page, language)}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function rebuildSection(page: RestorePage, language: Language): Html {
  const t = TEXTS[language];
  const { restores, typed = {} } = page;
  const form = html`<p>${t.introduction}</p><p class="facts">${t.nodeId(urlText(page.nodeId))}</p>
<form class="fields" method="post" action="${RESTORE_PATH}" enctype="multipart/form-data">${formTokenField(page.formToken)}${page.mayImport ? keyFields(language) : undefined}
${inputField({ name: "address", label: t.address, hint: t.addressHint, attributes: html`required inputmode="url" maxlength="2048"` }, typed)}
${inputField({ name: "nodeId", label: t.mirrorId, hint: t.mirrorIdHint, attributes: html`maxlength="64"` }, typed)}
${inputField({ name: "space", label: t.space, hint: t.spaceHint, attributes: html`maxlength="40"` }, typed)}
<button>${t.submit}</button></form>`;
  // An open form would look like a further step.
  if (page.recovered?.rebuilt === true && page.typed === undefined)
    return html`<details class="how"><summary>${t.another}</summary>${form}</details>`;
  return html`<h2>${restores.some(({ holders }) => holders.length > 0) ? t.another : t.rebuild}</h2>${form}`;
}

function keyFields(language: Language): Html {
  const t = TEXTS[language];
  return html`<label for="key">${t.key}</label><input id="key" name="key" type="file" aria-describedby="key-hint"><p class="hint" id="key-hint">${t.keyHint}</p>
${inputField({ name: "passphrase", label: t.passphrase, attributes: html`type="password"` }, {})}`;
}

export const progressPath = ({ missingFiles, isInDoubt, rebuilt }: RestorePage["recovered"] = {}): string =>
  `${RESTORE_PATH}?started${missingFiles ? `&missingFiles=${missingFiles}` : ""}${isInDoubt ? "&isInDoubt=true" : ""}${rebuilt ? "&rebuilt=true" : ""}`;

function notices({ recoverable, recovered = {}, leftOut = [] }: RestorePage, language: Language): Html {
  const t = TEXTS[language].deleted;
  const problem = recoverable[0]?.backupProblem;
  const away = leftOut.filter(({ collection, isDeleted }) =>
    recoverable.some((one) => one.collection === collection && one.isDeleted === isDeleted),
  );
  const names = away.map(({ collection, files }) => t.holder(collection, files));
  return html`${errorNotice(problem && t.backupProblem(english(problem)))}${errorNotice(recovered.missingFiles ? t.missing(recovered.missingFiles) : undefined)}
${recovered.isInDoubt ? html`<p>${t.inDoubt}</p>` : undefined}${names.length === 0 ? undefined : html`<p>${t.leftOut(FORMATS[language].list(names))}</p>`}`;
}

function section(status: RestoreStatus, formToken: string, language: Language): Html {
  const t = TEXTS[language];
  const { number } = FORMATS[language];
  const { collection, state, problem, files, totalFiles, holders } = status;
  const holder = ({ name, nodeId, isTrusted }: RestoreStatus["holders"][number]) =>
    html`<li>${isTrusted ? name : t.untrusted(urlText(nodeId))}</li>`;
  const details = html`<p>${t.files(number(Math.min(files, totalFiles)), number(totalFiles))}</p>
${holders.length === 0 ? undefined : html`<p>${t.holders}:</p><ul aria-label="${t.holders}">${holders.map(holder)}</ul>`}
<form method="post" action="${END_RESTORE_PATH}${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="name" value="${collection}"><button class="minor">${t.end}</button></form>`;
  const reopening = html`<p>${t.closed(collectionSettingsPath(collection))}</p>
<form method="post" action="${REOPEN_PATH}${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="name" value="${collection}"><button class="minor danger">${t.reopen}</button></form>`;
  return html`<section><h2>${shownName(collection)}: ${t.states[state]}</h2>${errorNotice(problem && english(problem))}
${state === "Copying" || state === "Restored" ? details : undefined}${status.isClosed === true ? reopening : undefined}</section>`;
}

function deletedSection(found: Recoverable, formToken: string, language: Language): Html {
  const t = TEXTS[language].deleted;
  const { list, date } = FORMATS[language];
  const { collection, isDeleted, holders, files, keptFiles = 0 } = found;
  const form = (button: Html) =>
    html`<form method="post" action="${RECOVER_PATH}${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="name" value="${collection}">${button}</form>`;
  const rows = files.map(({ hash, filename = hash, withdrawnAt, keptIn, reason, author }) => {
    const button = html`<button class="minor" name="file" value="${hash}" aria-label="${t.recoverFile}: ${filename}">${t.recoverFile}</button>`;
    return html`<tr><th scope="row">${urlText(filename)}${reason && html`<br>${t.reason(reason)}`}<br><span class="facts">${withdrawnAt ? date(withdrawnAt) : t.unknownDate}${author && ` · ${author}`}${keptIn && ` · ${t.keptIn[keptIn]}`}</span></th><td>${button}</td></tr>`;
  });
  const filesOf = files[0]?.isTakedown ? TEXTS[language].takenDown.files : t.files;
  const names = holders.map(({ name, files: count }) => (isDeleted ? t.holder(name, count) : name));
  const needsHolder = (isDeleted ? [found] : files).some(({ keptIn }) => keptIn === undefined);
  const sources = [
    found.keptIn && `${t.holder(t.keptIn[found.keptIn], keptFiles)}.`,
    names.length > 0 ? t.holders(list(names)) : needsHolder && t.noHolder,
  ].filter(Boolean);
  return html`<section><h3>${naming(isDeleted ? t.collection : filesOf, collection)}</h3>
${sources.length === 0 ? undefined : html`<p>${sources.join(" ")}</p>`}
${form(isDeleted ? html`<p class="hint">${t.hint}</p><button>${t.recover}</button>` : table(filesOf(collection), t.columns, rows))}</section>`;
}

const english = (text: string): Html => html`<span lang="en">${text}</span>`;
