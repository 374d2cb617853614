/**
 * Keeps the cookies that controls cause from the rest of a crawl: after a menu of languages was tried, all later pages
 * would be in the last language. Only a session that the server renews meanwhile is kept, since the old one may be void.
 */
import type { BrowserContext, Cookie } from "playwright-core";
import type { HeaderField } from "../../archive/warc/index.ts";

/** Shorter values are settings, and cannot identify a session. */
const MIN_SESSION_CHARS = 16;

const isRenewal = (old: string | undefined, value: string): boolean =>
  Math.min(old?.length ?? 0, value.length) >= MIN_SESSION_CHARS;

function pairOf(text: string): readonly [name: string, value: string] {
  const [name = "", ...value] = text.split("=");
  return [name.trim(), value.join("=").trim()];
}

/**
 * @param sent - the `Cookie` header of a control's request
 * @returns the `Set-Cookie` fields of its response that the crawl keeps
 */
export function renewalsIn(fields: readonly HeaderField[], sent = ""): readonly HeaderField[] {
  const old = new Map(sent.split(";").map(pairOf));
  return fields.filter(([field, text]) => {
    const [name, value] = pairOf(text.split(";", 1)[0] ?? "");
    return field.toLowerCase() === "set-cookie" && isRenewal(old.get(name), value);
  });
}

/** @param before - the browser's cookies before the first control was tried */
export async function restoreCookies(context: BrowserContext, before: readonly Cookie[]): Promise<void> {
  const byKey = (cookies: readonly Cookie[]) =>
    new Map(cookies.map((one) => [`${one.domain} ${one.path} ${one.name}`, one]));
  const [old, now] = [byKey(before), byKey(await context.cookies())];
  const isKept = ({ value }: Cookie, next: Cookie | undefined) =>
    next !== undefined && (next.value === value || (next.httpOnly && isRenewal(value, next.value)));
  const added = [...now].flatMap(([key, cookie]) => (old.has(key) ? [] : { ...cookie, expires: 1 }));
  const changed = [...old].flatMap(([key, cookie]) => (isKept(cookie, now.get(key)) ? [] : cookie));
  await Promise.allSettled([...added, ...changed].map((cookie) => context.addCookies([cookie])));
}
