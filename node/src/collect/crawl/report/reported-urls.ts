/** Removes from URLs what would let the reader of a report use a session of the crawl. Pure. */
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { hasToken } from "../../safety/command-urls.ts";

const URL_IN_TEXT = /\b(?:http|ws)s?:\/\/[^\s#"]*[^\s#",:)]/g;
const PATH_PARAMETER = /(?<=;)[^;=/]*=[^;/]*/g;
/** Not a token that ends in `=`. */
const PARAMETER_NAME = /^(?:[a-z_.[\]-]|%5[bd]){1,40}\d{0,2}=(?!=|$)/i;
const SECRET_NAME = /token|key|secret|sectok|auth|sig|pass|pw|pin|otp|[cx]srf|nonce|sess|sid|ticket|code/i;
/** A number, a date or a word. Tokens have too many forms to be recognised. */
const PLAIN_VALUE = /^(?:|\d{1,8}|\d{4}-\d\d-\d\d|[A-Z]?[a-z_-]{1,15}=?)$/;

/** For each URL in a text. Replay finds a page without its session id, and links with a CSRF token are not followed. */
export const withoutSessions = (text: string): string =>
  text.replace(URL_IN_TEXT, (url) => {
    const parsed = URL.parse(url);
    return parsed !== null && hasToken(parsed) ? withoutTokens(url) : withoutSession(url);
  });

/** For the requests of scripts, which also send tokens of other kinds. */
export function withoutTokens(url: string): string {
  const [address = "", ...rest] = withoutSession(url).split("?");
  const query = rest.length === 0 ? "" : `?${rest.join("?").split("&").map(masked).join("&")}`;
  return address.replace(/(?<=^\w+:\/\/)[^/]*@/, "").replace(PATH_PARAMETER, masked) + query;
}

function masked(parameter: string): string {
  const name = PARAMETER_NAME.exec(parameter)?.[0] ?? "";
  return SECRET_NAME.test(name) || !PLAIN_VALUE.test(parameter.slice(name.length)) ? `${name}…` : parameter;
}
