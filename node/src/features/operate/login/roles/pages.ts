/** The rules that give roles to the groups of the OpenID provider. Pure. */

import type { Entry } from "../../../../archive/settings/settings.ts";
import { EVERY_ACCOUNT, lacksGroup, type RoleRule } from "../../../../contract/settings/roles.ts";
import { catalog } from "../../../../web/ui/catalog.ts";
import { formTokenField } from "../../../../web/ui/elements.ts";
import {
  ENTRY_TEXTS,
  entryActions,
  entryButton,
  entryList,
  type ListedEntry,
  notSavedNotice,
  ownerNote,
} from "../../../../web/ui/entries.ts";
import { checkboxField, inputField, selectField } from "../../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { naming, shownName } from "../../../../web/ui/slots.ts";
import type { TypedValues } from "../../../../web/ui/typed-values.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { TEXTS as TOKEN_TEXTS } from "../../tokens/pages.ts";

export const TEXTS = catalog("loginRoles");

type ListedRule = Entry<RoleRule> & { readonly isInEffect: boolean };

export interface RolesPage {
  readonly rules: readonly ListedRule[];
  /** Name of the provider; absent: none is configured. */
  readonly provider: string | undefined;
  readonly collections: readonly string[];
  readonly formToken: string;
  /** Of the form for a new rule. */
  readonly values?: TypedValues;
  readonly refusal?: string;
}

export function rolesPage(page: RolesPage, language: Language): string {
  const t = TEXTS[language];
  const { provider, rules } = page;
  const entries = rules.map((rule) => listed(rule, page.formToken, language));
  const content =
    provider === undefined
      ? html`<p class="notice info">${t.noProvider}</p>${rules.length === 0 ? undefined : entryList(entries, "")}`
      : html`<p>${t.introduction(provider)}</p><p class="facts">${t.effect}</p>${entryList(entries, t.empty)}
<h2>${t.add}</h2>${form(page, language)}`;
  const main = html`<h1>${t.card.title}</h1>${notSavedNotice(page.refusal, language)}${content}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function listed({ key, value, owner, isInEffect }: ListedRule, formToken: string, language: Language): ListedEntry {
  const t = TEXTS[language];
  const { roles, wholeArchive, role: label } = TOKEN_TEXTS[language];
  const isWithoutGroup = lacksGroup({ value, owner });
  const noEffect = isWithoutGroup ? t.noGroupEffect : t.otherProvider(value.issuer ?? "");
  const isForAll = value.group === (owner === "user" ? undefined : EVERY_ACCOUNT);
  const title = isForAll ? t.everyone : (value.group ?? t.noGroup);
  const options = Object.entries(roles).map(
    ([role, text]) =>
      html`<option value="${role}"${role === value.role ? html` selected` : undefined}>${text}</option>`,
  );
  const controls = html`<select name="role" aria-label="${label}: ${title}">${options}</select>
${entryButton("change", t.change, title)}${entryButton("remove", ENTRY_TEXTS[language].remove, title, `/roles/change${REVIEW}`)}`;
  return {
    title,
    facts: [
      [value.collection === undefined ? wholeArchive : naming(t.inCollection, value.collection), roles[value.role]],
    ],
    problems: isInEffect && !isWithoutGroup ? [] : [html`${noEffect}`],
    actions:
      ownerNote(owner, { file: "login.roles", operator: "spec.login.roles" }, language) ??
      entryActions("/roles/change", key, formToken, controls),
  };
}

function form({ collections, formToken, values = {} }: RolesPage, language: Language): Html {
  const t = TEXTS[language];
  const { roles, role, scope, wholeArchive } = TOKEN_TEXTS[language];
  const scopes = [["", wholeArchive] as const, ...collections.map((name) => [name, shownName(name)] as const)];
  return html`<form class="fields" method="post" action="/roles">${formTokenField(formToken)}
${inputField({ name: "group", label: t.group, hint: t.groupHint, attributes: html`maxlength="256"` }, values)}
${checkboxField({ name: "everyone", label: t.everyoneInstead }, values)}
${selectField({ name: "role", label: role }, Object.entries(roles), values)}
${selectField({ name: "collection", label: scope }, scopes, values)}
<button>${t.add}</button></form>`;
}
