/** The holders of a collection with the rules that they have confirmed, and what new rules would mean for them. Pure. */

import type {
  CollectionHolder,
  CollectionHolders,
  CustodyNeed,
} from "../../../model/collections/collection-holders.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, joined, successNotice, urlText } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { viewLink } from "../../../web/ui/paths.ts";

const TEXTS = catalog("holders");

export const HOLDERS_PATH = "/collection/holders";
export const holdersPath = (name: string): string => `${HOLDERS_PATH}?name=${name}`;

type NamedPeer = Pick<CollectionHolder, "nodeId" | "name">;

export interface HoldersPage {
  readonly name: string;
  readonly report: CollectionHolders;
  /** The trusted peers that need an admission. */
  readonly candidates: readonly NamedPeer[];
  readonly problem?: keyof Texts["holders"]["problems"];
  readonly hasAdmitted?: boolean;
  readonly settingsPath: string;
  readonly formToken: string;
}

export interface HolderEffects {
  /** Under the new rules. */
  readonly need: CustodyNeed;
  /** The trusted peers that are not custodians. */
  readonly candidates: readonly NamedPeer[];
}

export function holdersPage(page: HoldersPage, language: Language): string {
  const t = TEXTS[language];
  const { name, problem, report } = page;
  const { rulesVersion, holders, needCustodian } = report;
  const need = custodyNeed(needCustodian, language);
  const main = html`<h1>${t.heading(viewLink(name, language))}</h1>${errorNotice(problem && t.problems[problem])}${page.hasAdmitted === true ? successNotice(t.admission.done) : undefined}
<p>${t.introduction} ${rulesVersion === undefined ? undefined : t.changed(timeOf(rulesVersion, language))}</p>
${holders.length === 0 ? html`<p>${t.none}</p>` : html`<ul class="plain changes">${holders.map((holder) => holderItem(holder, language))}</ul>`}
${need && html`<section><h2>${t.needHeading}</h2>${need}<p><a href="${page.settingsPath}#custody">${t.chooseCustodians}</a></p></section>`}
${admissionForm(page, language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function holdersLink(name: string, language: Language): Html {
  return html`<p><a href="${holdersPath(name)}">${TEXTS[language].link}</a></p>`;
}

/** A part of the form that saves rules. */
export function holderEffects({ need, candidates }: HolderEffects, language: Language): Html {
  const t = TEXTS[language];
  const choice = html`<label for="custodian">${t.addCustodian}</label><select id="custodian" name="custodian" aria-describedby="custodian-hint"><option value="">${t.nobody}</option>${candidates.map(optionOf)}</select>
<p class="hint" id="custodian-hint">${t.custodianHint}</p>`;
  return html`<div>${custodyNeed(need, language)}</div>
${candidates.length === 0 ? undefined : choice}`;
}

function holderItem(holder: CollectionHolder, language: Language): Html {
  const t = TEXTS[language];
  const { name, role, state, confirmedVersion, pending, declined, shortage } = holder;
  const listed = (kinds: CollectionHolder["pending"]) => FORMATS[language].list(kinds.map((kind) => t.changes[kind]));
  const facts = [
    t.roles[role],
    confirmedVersion === undefined ? undefined : t.confirmed(timeOf(confirmedVersion, language)),
    pending.length === 0 ? undefined : t.pending(listed(pending)),
    declined.length === 0 ? undefined : t.declined(listed(declined)),
    shortage && t.shortages[shortage],
  ];
  return html`<li><p><b>${name}</b>: ${t.states[state]}</p><p class="facts">${joined(facts)}</p></li>`;
}

function custodyNeed({ files, isCut, examples }: CustodyNeed, language: Language): Html | undefined {
  if (files === 0 && !isCut) return undefined;
  const t = TEXTS[language];
  const names = examples.map(({ hash, filename = hash }) => html`${urlText(filename)}<br>`);
  return html`<p>${t.need(FORMATS[language].number(files))} ${isCut ? t.cut : undefined}</p><p class="facts">${names}</p>`;
}

function admissionForm({ name, candidates, formToken }: HoldersPage, language: Language): Html | undefined {
  if (candidates.length === 0) return undefined;
  const t = TEXTS[language].admission;
  return html`<section><h2>${t.heading}</h2><form class="fields" method="post" action="${HOLDERS_PATH}">${formTokenField(formToken)}<input type="hidden" name="name" value="${name}">
<label for="peer">${t.peer}</label><select id="peer" name="peer" aria-describedby="peer-hint">${candidates.map(optionOf)}</select>
<p class="hint" id="peer-hint">${t.hint}</p><button>${t.submit}</button></form></section>`;
}

const optionOf = ({ nodeId, name }: NamedPeer): Html => html`<option value="${nodeId}">${name}</option>`;

const timeOf = (version: number, language: Language): Html =>
  FORMATS[language].dateTime(new Date(version).toISOString());
