/**
 * Writes the notification of a watch. Webhooks and mailboxes are outside the archive's access rules, so only public
 * collections are quoted. Of others, a notification has a count and the name of the watch. Pure.
 */
import type { Finding } from "../../archive/services/watch-service.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import type { SentNotice } from "../notifications/notices.ts";
import { findingPath, WATCHES_PATH } from "./paths.ts";

export const NAMED_PAGES = 5;
const MAX_TITLE_CHARS = 80;
const MAX_URL_CHARS = 200;
const MAX_QUOTE_CHARS = 200;

/** @param quoted - at most `NAMED_PAGES` of the `count` matches, all of them public */
export function matchNotice(name: string, count: number, quoted: readonly Finding[]): SentNotice {
  const pages = quoted.map(({ title, url }) =>
    title === "" ? short(url, MAX_URL_CHARS) : `${short(title, MAX_TITLE_CHARS)} (${short(url, MAX_URL_CHARS)})`,
  );
  const rest = count > quoted.length ? [`and ${FORMATS.en.number(count - quoted.length)} more`] : [];
  const list = quoted.length === 0 ? ": see the archive" : `: ${[...pages, ...rest].join("; ")}`;
  const [only] = count === 1 ? quoted : [];
  return {
    event: "search-matched",
    text: `${FORMATS.en.count(count, "new page matches", "new pages match")} the watch ${name}${list}`,
    path: only === undefined ? WATCHES_PATH : findingPath(only),
  };
}

/** @param changes - newest first */
export function changeNotice(
  name: string,
  changes: readonly Finding[],
  isPublic: (collection: string) => boolean,
): SentNotice | undefined {
  const [newest] = changes;
  if (newest === undefined) return undefined;
  const times = changes.length === 1 ? "" : ` ${changes.length} times`;
  const happened = newest.kind === "first" && changes.length === 1 ? "has a new first capture" : `has changed${times}`;
  const text = `The page of the watch ${name} ${happened}`;
  const event = "page-changed";
  // Removed text is from the earlier capture.
  if (![newest, newest.before ?? newest].every(({ collection }) => isPublic(collection)))
    return { event, text: `${text}: see the archive`, path: WATCHES_PATH };
  const quote = (label: string, [passage]: readonly string[] = []) =>
    passage === undefined ? "" : ` ${label}: "${short(passage, MAX_QUOTE_CHARS)}"`;
  const page = `${short(newest.url, MAX_URL_CHARS)}, captured on ${FORMATS.en.day(newest.timestamp)}.`;
  const quotes = `${quote("Added", newest.added)}${quote("Removed", newest.removed)}`;
  return { event, text: `${text}: ${page}${quotes}`, path: findingPath(newest) };
}

function short(text: string, maxChars: number): string {
  const line = text.replace(/[\s\p{Cc}\u202a-\u202e\u2066-\u2069]+/gu, " ").trim();
  return (line.length > maxChars ? `${line.slice(0, maxChars - 1)}…` : line).toWellFormed();
}
