/**
 * Distinguishes real pages from login forms, cookie prompts, bot checks, errors, and shells that scripts fill. Pure.
 */

import type { HeaderField } from "../../../archive/warc/index.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { LOGIN_TEXT, LOGIN_URL } from "../../../model/captures/login-pages.ts";
import { CONSENT_WORDS, folded } from "../../browser/consent-words.ts";
import type { ProblemKind } from "./crawl-report.ts";
import type { PageContent } from "./page-content.ts";

export type PageProblem = Exclude<
  ProblemKind,
  | "session-expired"
  | "redirect-loop"
  | "unreachable"
  | "not-shown"
  | "robots"
  | "pattern"
  | "host-limit"
  | "no-url"
  | "not-stored"
>;

export interface PageResponse {
  readonly url: string;
  readonly status: number;
  readonly headers: readonly HeaderField[];
  /** Body size in bytes. */
  readonly size: number;
  /** `undefined` if it is not HTML. */
  readonly content: PageContent | undefined;
}

/** Bot checks and forms have little text; a page with more is content, whatever else it contains. */
const MAX_CHECK_CHARS = 2_000;
const MAX_LOGIN_CHARS = 1_500;
/** So much text about other things makes a page content, despite its form or banner. Less will do beside a sidebar's form. */
const MIN_OWN_CHARS = 250;
const MIN_OWN_CHARS_BESIDE = 50;
/** Shorter lines are labels or the items of a menu. */
const MIN_SENTENCE_CHARS = 20;
const MAX_SHELL_CHARS = 120;
/** A page this short that asks for cookie consent has no other content. */
const MAX_CONSENT_CHARS = 300;
/** Maximum links on a cookie prompt, such as its policy and an imprint. */
const MAX_CONSENT_LINKS = 6;

/** Headers of bot protection services, with the values that indicate a block. */
const BOT_CHECK_HEADERS: readonly (readonly [name: string, value: RegExp])[] = [
  ["cf-mitigated", /challenge/i],
  ["x-amzn-waf-action", /challenge|captcha/i],
  ["x-datadome", /protected/i],
  ["x-vercel-mitigated", /challenge/i],
];
const BOT_CHECK_SCRIPTS =
  /\/cdn-cgi\/challenge-platform\/|_cf_chl_opt|_incapsula_resource|captcha-delivery\.com|\/\.within\.website\/|px-captcha|awswafcookiedomainlist|sucuri_cloudproxy|ddos-guard|grecaptcha|hcaptcha|turnstile/i;
const BOT_CHECK_TEXT =
  /just a moment|checking (?:if |that |whether )?(?:your|the site) (?:browser|connection)|(?:verify|verifying|confirm|prove|making sure)(?: that)? (?:you are|you're|you’re) (?:a |not a |an? actual )?(?:human|robot|bot)|are you (?:a )?(?:human|robot)|i(?:'|’)?a?m not a robot|not a (?:robot|bot)\b|unusual traffic|bot (?:check|detection|verification)|captcha|pardon our interruption|attention required|security check|enable (?:javascript and )?cookies to continue|kein roboter|sicherheitsüberprüfung|ungewöhnlichen datenverkehr|pas un robot|no soy un robot|non sono un robot/i;
const CONSENT_URL = /^https?:\/\/(?:consent|cookie-?consent|cmp)\.|\/(?:cookie-?(?:wall|consent)|consent)(?:[/.?;]|$)/i;
const CONSENT_TEXT = new RegExp(`${CONSENT_WORDS.cookies.source}|${CONSENT_WORDS.privacy.source}|\\bpartner`, "gu");
const ABOUT_CONSENT = new RegExp(
  `${CONSENT_TEXT.source}|consent|advert|\\bads\\b|track|werbung|publici|\\bdat(?:a|en|os|i)\\b`,
  "u",
);
const ABOUT_LOGIN = new RegExp(
  `${LOGIN_TEXT.source}|passwor|account|session|authori[sz]|(?:logged|signed) (?:in|out)`,
  "i",
);
const CONSENT_TITLE =
  /before you continue|bevor (?:sie|du) |avant de continuer|antes de continuar|prima di continuare|^(?:cookies?|consent|privacy)\b|cookie (?:consent|wall|settings)/i;
const LOADING_TEXT = /^(?:loading|please wait|lädt|wird geladen|chargement|cargando)?[\s.…]*$/i;
const SHELL_IDS = [
  "root",
  "app",
  "__next",
  "__nuxt",
  "___gatsby",
  "svelte",
  "main-app",
  "application",
  "react-root",
  "q-app",
];
const NEEDS_SCRIPTS =
  /(?:enable|need|requires?|activate|turn on|without)[^.]{0,40}javascript|javascript (?:is|must be|to be)? ?(?:required|disabled|enabled)|javascript (?:aktivieren|benötigt)|activer javascript/i;

/** @returns `undefined` for a normal page */
export function pageProblem(page: PageResponse): PageProblem | undefined {
  if (isBotCheck(page)) return "bot-check";
  const { status, size, content } = page;
  if (status === 401 || status === 407) return "login";
  if (status === 403 || status === 451) return "forbidden";
  if (status === 429) return "rate-limited";
  if (status === 404 || status === 410) return "not-found";
  if (status >= 400) return "error";
  if (size === 0) return "empty";
  return content === undefined ? undefined : contentProblem(page.url, content);
}

/** Whether the path of a URL is that of a login. */
export const isLoginUrl = (url: string): boolean => LOGIN_URL.test(new URL(url).pathname);

/** Whether the page is a shell that its scripts fill. */
export function needsScripts({ text, title, noscript, scripts, scriptUrls, media, ids }: PageContent): boolean {
  if (text.length > MAX_SHELL_CHARS || `${scripts}${scriptUrls}`.replace(/[\s;]+/g, "") === "") return false;
  const isShell = SHELL_IDS.some((id) => ids.has(id));
  const asksForScripts = NEEDS_SCRIPTS.test(noscript) || NEEDS_SCRIPTS.test(text);
  const isBlank = LOADING_TEXT.test(text) || text === title;
  return asksForScripts || (isBlank && (media === 0 || isShell));
}

function isBotCheck({ headers, status, content }: PageResponse): boolean {
  if (BOT_CHECK_HEADERS.some(([name, value]) => value.test(fieldOf(headers, name) ?? ""))) return true;
  if (content === undefined || content.text.length > MAX_CHECK_CHARS) return false;
  const hasText =
    BOT_CHECK_TEXT.test(content.title) || BOT_CHECK_TEXT.test(content.text) || BOT_CHECK_TEXT.test(content.noscript);
  // A contact form has a captcha too, but more text than an error page.
  const isRefused = status === 403 || status === 429 || status === 503 || status === 202;
  const hasScript = BOT_CHECK_SCRIPTS.test(content.scripts) || BOT_CHECK_SCRIPTS.test(content.scriptUrls);
  if (isRefused) return hasText || hasScript;
  // A check asks for one answer at most.
  return content.isBare && ((hasText && content.fields <= 1) || (hasScript && content.fields === 0));
}

function contentProblem(url: string, content: PageContent): PageProblem | undefined {
  if (isLogin(url, content)) return "login";
  if (isConsent(url, content)) return "consent";
  if (needsScripts(content)) return "needs-scripts";
  return content.text === "" && content.media === 0 && content.links === 0 ? "empty" : undefined;
}

/** The length of the sentences that are about something else than a form or a banner. */
const charsBeside = (subject: RegExp, prose: string): number =>
  prose
    .split(/\n|(?<=[.!?]) |(?<=[。！？])/)
    .map((sentence) => sentence.trim())
    .filter((sentence) => sentence.length >= MIN_SENTENCE_CHARS && !subject.test(sentence))
    .join("").length;

type LoginSigns = Pick<PageContent, "text" | "prose" | "title" | "passwordFields" | "passwordFieldsAround" | "fields">;

/** Whether a page is a form for a login, and nothing else. */
export function isLogin(
  url: string,
  { text, prose, title, passwordFields, passwordFieldsAround, fields }: LoginSigns,
): boolean {
  if (text.length > MAX_LOGIN_CHARS) return false;
  const isNamed = isLoginUrl(url) || LOGIN_TEXT.test(title);
  // Some ask for the name first, and for the password on the next page.
  if (passwordFields === 0) return isNamed && fields > 0 && LOGIN_TEXT.test(text);
  if (isNamed) return true;
  const enough = passwordFieldsAround === passwordFields ? MIN_OWN_CHARS_BESIDE : MIN_OWN_CHARS;
  return charsBeside(ABOUT_LOGIN, prose) < enough && (LOGIN_TEXT.test(text) || text.length < MAX_LOGIN_CHARS / 3);
}

/** Small pages have a banner too, but it is not all that there is. */
function isConsent(url: string, { text, prose, title, links, buttons, media }: PageContent): boolean {
  if (text.length > MAX_CHECK_CHARS || links > MAX_CONSENT_LINKS) return false;
  const plain = folded(text);
  if (!CONSENT_WORDS.accept.test(plain) && !/\bcontinue\b/.test(plain)) return false;
  if (CONSENT_URL.test(url) || CONSENT_TITLE.test(title)) return true;
  if (charsBeside(ABOUT_CONSENT, prose.split("\n").map(folded).join("\n")) >= MIN_OWN_CHARS) return false;
  const words = plain.match(CONSENT_TEXT)?.length ?? 0;
  const isAll = text.length < MAX_CONSENT_CHARS && media === 0 && links <= 2;
  return buttons > 0 && (words >= 3 || (isAll && words > 0));
}
