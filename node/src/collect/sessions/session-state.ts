/**
 * A login as a browser keeps it: cookies, and what pages store in the browser. Reads the forms in which it is exported: `cookies.txt`
 * (Netscape, as for wget and yt-dlp) and the storage state of Playwright. Pure.
 */
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { CrawlError } from "../crawl/errors.ts";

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

/** Prefix of the domain of an HttpOnly cookie. */
const HTTP_ONLY = "#HttpOnly_";
const FIELDS = 7;

/** @throws {CrawlError} `SESSION_UNREADABLE` */
export function readSessionState(text: string): SessionState {
  const content = text.replace(/^\uFEFF/, "").trim();
  const state: unknown = content.startsWith("{")
    ? Value.Clean(SessionStateSchema, Value.Default(SessionStateSchema, parsedJson(content)))
    : { cookies: cookiesOfText(content), origins: [] };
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

const unreadable = (reason: string): CrawlError => new CrawlError("SESSION_UNREADABLE", { reason });

function parsedJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The message of the error would quote the text.
    throw unreadable("it is not valid JSON");
  }
}

function cookiesOfText(text: string): SavedCookie[] {
  const lines = text.split(/\r\n|\r|\n/).map((line, index) => ({ line: line.trimStart(), number: index + 1 }));
  return lines
    .filter(({ line }) => line.trim() !== "" && (!line.startsWith("#") || line.startsWith(HTTP_ONLY)))
    .map(({ line, number }) => cookieOfLine(line, number));
}

function cookieOfLine(line: string, number: number): SavedCookie {
  const httpOnly = line.startsWith(HTTP_ONLY);
  const text = httpOnly ? line.slice(HTTP_ONLY.length) : line;
  // What was copied out of a page or a terminal may have lost its tabs.
  const fields = text.includes("\t") ? text.split("\t") : text.trim().split(/ +/);
  const [host = "", subdomains = "", path = "", secure = "", expires = "", name = "", value = ""] = fields;
  const seconds = Number(expires);
  const isEmptyValue = fields.length === FIELDS - 1;
  if ((fields.length !== FIELDS && !isEmptyValue) || !path.startsWith("/") || Number.isNaN(seconds)) {
    throw unreadable(`line ${number} is not a cookie: expected ${FIELDS} tab-separated fields`);
  }
  const domain = host.replace(/^\./, "");
  return {
    name,
    value: value.trimEnd(),
    domain: isTrue(subdomains) ? `.${domain}` : domain,
    path,
    expires: seconds > 0 ? seconds : -1,
    httpOnly,
    secure: isTrue(secure),
  };
}

const isTrue = (field: string): boolean => field.toUpperCase() === "TRUE";
