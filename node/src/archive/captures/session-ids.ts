/**
 * Recognises session ids in URLs. Servers put a new one into the links of each page until the client sends a cookie, so
 * one page has unlimited URLs. Pure.
 */

/** Parameter names that always hold a session id. */
const SESSION_NAME =
  /^(?:jsessionid|phpsessid|aspsessionid[a-z]*|asp\.net_sessionid|cfid|cftoken|oscsid|xtcsid|zenid)$/i;
/** Parameter names that often hold a session id, but sometimes the number of a section or a talk. Not `news_id`. */
const LIKELY_NAME = /^(?:sess|session|(?:[a-z]{1,8}[-_])?s[-_]?id|[a-z]{0,8}[-_]?sess(?:ion)?[-_]?id)$/i;
/** `s` is the session of some forums, and the search of WordPress. */
const FORUM_SESSION = /^s=[\da-f]{32}$/i;
/** Without digits next to letters, a value is words and numbers, such as `spring-2026-plenary`. */
const MIXED = /\d[a-z]|[a-z]\d/i;
/** Long enough to be unguessable, with both digits and letters. */
const RANDOM_VALUE = /^(?=[^\d]*\d)(?=[^a-z]*[a-z])[\w,.~%-]{16,}$/i;
const LONG_NUMBER = /^\d{16,}$/;
/** `/(S(…))/` of ASP.NET, also with other letters. */
const ASP_SEGMENT = /\/\((?:[a-z]\([\da-z_-]{8,}\))+\)(?=\/)|\/\([\da-z]{24}\)(?=\/)/gi;

/** The same URL without session ids. @param url - as `URL.href` gives it, without fragment */
export function withoutSession(url: string): string {
  const mark = url.indexOf("?");
  const path = mark === -1 ? url : url.slice(0, mark);
  const query = mark === -1 ? "" : url.slice(mark + 1);
  const cleanPath = path.includes(";") || path.includes("/(") ? withoutPathSession(path) : path;
  const cleanQuery = query.includes("=") ? withoutSessionArguments(query, "&") : query;
  // A trailing `?` is significant, unless it only remains because the session id was removed.
  return cleanQuery === "" && query !== "" ? cleanPath : mark === -1 ? cleanPath : `${cleanPath}?${cleanQuery}`;
}

function withoutPathSession(path: string): string {
  return path
    .replace(ASP_SEGMENT, "")
    .split("/")
    .map((segment) => withoutSessionArguments(segment, ";"))
    .join("/");
}

/** Some servers separate with `;` in queries too, and write `&amp;`. */
function withoutSessionArguments(text: string, separator: "&" | ";"): string {
  const given = text.split(separator);
  const kept = given.flatMap((one) => {
    const parts = one.split(";");
    const others = parts.filter((part) => !isSession(part));
    const rest = others.join(";");
    return others.length < parts.length && (rest === "" || rest === "amp") ? [] : rest;
  });
  return kept.join(separator);
}

function isSession(argument: string): boolean {
  const equals = argument.indexOf("=");
  if (equals <= 0) return false;
  const name = argument.slice(0, equals);
  const value = argument.slice(equals + 1);
  if (SESSION_NAME.test(name) || FORUM_SESSION.test(argument)) return true;
  if (!LIKELY_NAME.test(name)) return false;
  return LONG_NUMBER.test(value) || (RANDOM_VALUE.test(value) && MIXED.test(value.replace(/%../g, "-")));
}
