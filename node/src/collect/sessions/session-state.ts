/** A login as a browser keeps it: cookies, and what pages store in the browser. Reads and validates exports of it. Pure. */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { cookieOfJson, cookiesOfText, unreadable } from "./cookie-exports.ts";

const MAX_COOKIES = 5_000;
const MAX_ORIGINS = 200;
const MAX_COOKIE_CHARS = 4_096;
const MAX_STORED_CHARS = 1024 ** 2;

const CookieSchema = Type.Object({
  name: Type.String({ maxLength: MAX_COOKIE_CHARS }),
  value: Type.String({ maxLength: MAX_COOKIE_CHARS }),
  /** With a leading dot, subdomains get the cookie too. */
  domain: Type.String({ minLength: 1, maxLength: 260 }),
  path: Type.String({ maxLength: MAX_COOKIE_CHARS, default: "/" }),
  /** Seconds since 1970; -1: when the browser is closed. */
  expires: Type.Number({ default: -1 }),
  httpOnly: Type.Boolean({ default: false }),
  secure: Type.Boolean({ default: false }),
  sameSite: Type.Optional(Type.Union([Type.Literal("Strict"), Type.Literal("Lax"), Type.Literal("None")])),
});
export type SavedCookie = Static<typeof CookieSchema>;

export const SessionStateSchema = Type.Object({
  cookies: Type.Array(CookieSchema, { maxItems: MAX_COOKIES, default: [] }),
  /** What pages keep in `localStorage`; some hold their login there. */
  origins: Type.Array(
    Type.Object({
      origin: Type.String({ maxLength: 300 }),
      localStorage: Type.Array(
        Type.Object({
          name: Type.String({ maxLength: MAX_STORED_CHARS }),
          value: Type.String({ maxLength: MAX_STORED_CHARS }),
        }),
        { default: [] },
      ),
    }),
    { maxItems: MAX_ORIGINS, default: [] },
  ),
});
export type SessionState = Static<typeof SessionStateSchema>;

/**
 * @param site - where the cookies belong if the export does not say, as with a `Cookie` header
 * @throws {CrawlError} `SESSION_UNREADABLE`
 */
export function readSessionState(text: string, site?: string): SessionState {
  const content = text.replaceAll("\uFEFF", "").trim();
  const exported = /^[[{]/.test(content) ? stateOfJson(content, site) : { cookies: cookiesOfText(content, site) };
  const state: unknown = Value.Clean(SessionStateSchema, Value.Default(SessionStateSchema, exported));
  if (!Value.Check(SessionStateSchema, state)) {
    const [first] = Value.Errors(SessionStateSchema, state);
    throw unreadable(`${first?.instancePath ?? ""} ${first?.message ?? "is invalid"}`);
  }
  const places = [
    ...state.cookies.map(({ domain }) => `https://${domain.replace(/^\./, "")}`),
    ...state.origins.map(({ origin }) => origin),
  ];
  if (!places.every((place) => /^https?:$/.test(URL.parse(place)?.protocol ?? "")))
    throw unreadable("it contains an invalid host name");
  if (state.cookies.length === 0 && state.origins.length === 0) throw unreadable("it has no cookies");
  return state;
}

/** A list of cookies, one cookie, or an object with the list, such as the storage state of Playwright. */
function stateOfJson(text: string, site: string | undefined): unknown {
  const parsed = parsedJson(text) as Readonly<Record<string, unknown>>;
  const { cookies = "name" in parsed ? [parsed] : [], origins = [] } = Array.isArray(parsed)
    ? { cookies: parsed }
    : parsed;
  if (!Array.isArray(cookies)) throw unreadable("its cookies are not a list");
  return { cookies: cookies.map((cookie) => cookieOfJson(cookie, site)), origins };
}

function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The message of the error would quote the text.
    throw unreadable("it is not valid JSON");
  }
}
