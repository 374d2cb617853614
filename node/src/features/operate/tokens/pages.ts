/** Access tokens that users create for their programs. Pure. */

import type { Grants, Role } from "../../../archive/caller.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, joined, successNotice } from "../../../web/ui/elements.ts";
import { type FormValues, inputField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { onceField } from "../../../web/ui/once-field.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";

export const TEXTS = catalog("tokens");

interface ListedToken {
  readonly id: string;
  readonly name: string;
  readonly author: string;
  /** RFC 3339. */
  readonly expiresAt: string;
  readonly isExpired: boolean;
  readonly expiresSoon?: boolean;
  /** Its author no longer has its role. */
  readonly isSuspended?: boolean;
  readonly grants: Grants;
}

interface MadeToken {
  readonly token: string;
  readonly link: string | undefined;
  /** When it expires, if that is earlier than the user asked. RFC 3339. */
  readonly shortenedTo?: string | undefined;
}

export interface TokensPage {
  readonly tokens: readonly ListedToken[];
  /** Collections for which a token can be created. Users with a role in the whole archive can create one for all. */
  readonly collections: readonly string[];
  readonly isForAll: boolean;
  /** Roles that the user may give. */
  readonly roles: readonly Role[];
  /** When the token of the user's login expires, RFC 3339; absent for other logins. */
  readonly issuerExpiresAt?: string | undefined;
  /** The fields of a form that asked for a role which the user does not have in that scope. */
  readonly refused?: FormValues | undefined;
  /** A newly created token, which is shown only once. */
  readonly made?: MadeToken | undefined;
  readonly formToken: string;
}

/** Followed by a read-only token for one collection, this path logs in anyone who opens it. */
export const SHARED_PATH = "/shared/";

export function tokensPage(page: TokensPage, language: Language): string {
  const t = TEXTS[language];
  const { tokens, made } = page;
  const items = tokens.map((token) => item(token, page.formToken, language));
  const main = html`<h1>${t.title}</h1>
<p>${t.introduction}</p>
${made === undefined ? undefined : shownOnce(made, language)}
${items.length === 0 ? html`<p class="empty">${t.empty}</p>` : html`<ul class="plain changes">${items}</ul>`}
<h2>${t.newToken}</h2>${page.roles.length === 0 ? html`<p>${t.cannotIssue}</p>` : form(page, language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function shownOnce({ token, link, shortenedTo }: MadeToken, language: Language): Html {
  const t = TEXTS[language];
  const share = link === undefined ? undefined : html`<br>${t.share}<br><code class="url">${link}</code>`;
  const shortened = shortenedTo && html`<p class="notice">${t.shortened(FORMATS[language].day(shortenedTo))}</p>`;
  return html`${successNotice(html`${t.created}<br><code class="url">${token}</code>${share}`)}${shortened}`;
}

function item(
  { id, name, author, expiresAt, isExpired, expiresSoon, isSuspended, grants }: ListedToken,
  formToken: string,
  language: Language,
): Html {
  const t = TEXTS[language];
  const facts = [
    expiresSoon === true ? html`<b>${t.expiresSoon}</b>` : undefined,
    grants.archive === undefined ? undefined : t.roles[grants.archive],
    ...Object.entries(grants.collections ?? {}).map(
      ([collection, role]) => html`${t.roles[role]} (${shownName(collection)})`,
    ),
    (isExpired ? t.expired : t.expires)(FORMATS[language].date(expiresAt)),
    author === "" ? undefined : t.createdBy(author),
    isSuspended === true ? t.suspended : undefined,
  ];
  return html`<li class="item"><div><b>${name}</b> <span class="facts">${joined(facts)}</span></div>
<form method="post" action="/tokens/revoke${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="id" value="${id}">
<button class="minor danger" aria-label="${t.revokeNamed(name)}">${t.revoke}</button></form></li>`;
}

function form(page: TokensPage, language: Language): Html {
  const t = TEXTS[language];
  const { collections, isForAll, roles, issuerExpiresAt, refused } = page;
  const values = refused ?? { days: 90 };
  const scopes = [...(isForAll ? [""] : []), ...collections].map(
    (name) => [name, name ? shownName(name) : t.wholeArchive] as const,
  );
  const choices = roles.map((role) => [role, t.roles[role]] as const);
  const hint = issuerExpiresAt === undefined ? undefined : t.endsWithIssuer(FORMATS[language].date(issuerExpiresAt));
  return html`${errorNotice(refused && t.roleTooHigh)}<form class="fields" method="post" action="/tokens">${formTokenField(page.formToken)}${onceField()}
${inputField({ name: "name", label: t.name, attributes: html`required maxlength="100"` }, values)}
${selectField({ name: "role", label: t.role }, choices, values)}
${selectField({ name: "collection", label: t.scope }, scopes, values)}
${inputField({ name: "days", label: t.days, hint, attributes: html`type="number" min="1" max="3650" required` }, values)}
<button>${t.create}</button></form>`;
}
