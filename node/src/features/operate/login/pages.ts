/** The page where people log in. Pure. */

import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { errorNotice } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";

const TEXTS = catalog("login");

export const ACCOUNT_LOGOUT_PATH = "/logout/account";

export type LoginError = keyof Texts["login"]["errors"];

export interface LoginPage {
  /** Path to open after the login. */
  readonly next: string;
  /** Why the last attempt failed. */
  readonly refusal?: LoginError | undefined;
  /** Whether the connection is unencrypted and leaves this machine. */
  readonly isExposed: boolean;
  /** The provider with whose accounts people can log in. */
  readonly provider?: string | undefined;
  /** Such a login must begin where the provider sends the browser back to, because its state is in a cookie. */
  readonly publicUrl?: string | undefined;
}

export function loginPage(page: LoginPage, language: Language): string {
  const t = TEXTS[language];
  const main = html`<h1>${t.title}</h1>${page.isExposed ? html`<p class="notice">${t.insecure}</p>` : form(page, language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function form({ next, refusal, provider, publicUrl = "" }: LoginPage, language: Language): Html {
  const t = TEXTS[language];
  return html`${errorNotice(refusal && t.errors[refusal])}
${provider === undefined ? undefined : accounts(provider, `${publicUrl}/login/openid?next=${encodeURIComponent(next)}`, language)}
<form class="fields" method="post" action="/login">
<label for="name">${t.name}</label>
<input id="name" name="name" autocomplete="username" maxlength="100" aria-describedby="name-hint">
<p class="hint" id="name-hint">${t.nameHint}</p>
<label for="token">${t.token}</label>
<input id="token" name="token" type="password" autocomplete="current-password" required maxlength="1024" aria-describedby="token-hint">
<p class="hint" id="token-hint">${t.tokenHint}</p>
<input type="hidden" name="next" value="${next}">
<button>${t.submit}</button></form>`;
}

/** A link, because the content security policy keeps forms from redirecting to other sites. */
function accounts(provider: string, startUrl: string, language: Language): Html {
  const t = TEXTS[language];
  return html`<p><a href="${startUrl}">${t.withProvider(provider)}</a></p>
<h2>${t.withToken}</h2>`;
}

export interface LoggedOutPage {
  /** `false`: only this browser's cookie was deleted. */
  readonly isRevoked: boolean;
  /** After an OpenID login: the next person at this browser could otherwise log in with one click. */
  readonly provider: string | undefined;
}

export function loggedOutPage({ isRevoked, provider }: LoggedOutPage, language: Language): string {
  const t = TEXTS[language];
  const main = html`<h1>${t.loggedOut}</h1>
${isRevoked ? undefined : html`<p class="notice">${t.notRevoked}</p>`}
${provider === undefined ? undefined : html`<p>${t.stillLoggedIn(provider)} <a href="${ACCOUNT_LOGOUT_PATH}">${t.logOutThere}</a></p>`}`;
  return pageOf({ language, title: t.loggedOut, main, query: "" });
}

/**
 * The provider has no logout for applications, like Google, is unreachable, or gave no ID token.
 *
 * @param logoutUrl - at the provider; some refuse it, because it has no ID token
 */
export function stillLoggedInPage(provider: string, logoutUrl: string | undefined, language: Language): string {
  const t = TEXTS[language];
  const main = html`<h1>${t.logOutYourself(provider)}</h1>
<p>${t.cannotLogOutThere} ${t.stillLoggedIn(provider)}</p>
${logoutUrl === undefined ? undefined : html`<p><a href="${logoutUrl}">${t.tryLogoutPage}</a></p>`}`;
  return pageOf({ language, title: t.logOutYourself(provider), main, query: "" });
}

/** @param logoutUrl - at the provider; too long for a redirect */
export function continueLogoutPage(provider: string, logoutUrl: string, language: Language): string {
  const t = TEXTS[language];
  const main = html`<h1>${t.oneMoreStep}</h1>
<p>${t.stillLoggedIn(provider)} <a href="${logoutUrl}">${t.continueLogout}</a></p>`;
  return pageOf({ language, title: t.oneMoreStep, main, query: "" });
}
