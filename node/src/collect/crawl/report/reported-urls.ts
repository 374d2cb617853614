/** Removes from URLs what would let the reader of a report use a session of the crawl. Pure. */
import { withoutSession } from "../../../archive/captures/session-ids.ts";

const URL_IN_TEXT = /\b(?:http|ws)s?:\/\/[^\s#"]*[^\s#",:)]/g;
const PARAMETER = /([?&;][^?&;=/]*=)([^&;/?]*)/g;
const SECRET_NAME = /token|key|secret|auth|sig|pass|pwd|[cx]srf|nonce|sess|ticket|code/i;
/** Longer than words and dates. */
const RANDOM_VALUE = /^(?=.*\d).*[\da-z]{16}/i;

/** For each URL in a text. Replay finds a page without its session id. */
export const withoutSessions = (text: string): string => text.replace(URL_IN_TEXT, (url) => withoutSession(url));

/** For the requests of scripts, which also send tokens of other kinds. */
export function withoutTokens(url: string): string {
  return withoutSession(url).replace(PARAMETER, (whole, name: string, value: string) =>
    SECRET_NAME.test(name) || RANDOM_VALUE.test(value.slice(0, 200)) ? `${name}…` : whole,
  );
}
