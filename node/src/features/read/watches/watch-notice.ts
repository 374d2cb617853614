/**
 * Writes the notification of a watch. Webhooks and mailboxes are outside the archive's access rules, so only public
 * collections are quoted. Of others, a notification has a count and the name of the watch. Pure.
 */
import type { Finding, Findings } from "../../../archive/services/watch-service.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import type { SentNotice } from "../../operate/notifications/notices.ts";
import { caveatsOf, responseFacts, timeText } from "./finding-items.ts";
import { findingPath, WATCHES_PATH } from "./paths.ts";

export const NAMED_PAGES = 5;
const MAX_TITLE_CHARS = 80;
const MAX_URL_CHARS = 200;
const MAX_QUOTE_CHARS = 200;

interface MatchLimits {
  /** The number of matches that were looked at, if there may be more. */
  readonly checked: number | undefined;
  readonly hasCutPrefix: boolean;
}

/** @param quoted - at most `NAMED_PAGES` of the `count` matches, all of them public */
export function matchNotice(
  name: string,
  count: number,
  quoted: readonly Finding[],
  { checked, hasCutPrefix }: MatchLimits,
): SentNotice {
  const pages = quoted.map(({ title, url }) =>
    title === "" ? short(url, MAX_URL_CHARS) : `${short(title, MAX_TITLE_CHARS)} (${short(url, MAX_URL_CHARS)})`,
  );
  const rest = count > quoted.length ? [`and ${FORMATS.en.number(count - quoted.length)} more`] : [];
  const list = quoted.length === 0 ? ": see the archive" : `: ${[...pages, ...rest].join("; ")}`;
  const limits = [
    ...(checked === undefined
      ? []
      : [`Only the ${FORMATS.en.number(checked)} matches that arrived last were checked.`]),
    ...(hasCutPrefix ? ["Only the most frequent words with the letters before * were searched for: add letters."] : []),
  ];
  const caveat = limits.length === 0 ? "" : `. ${limits.join(" ")}`;
  const [only] = count === 1 ? quoted : [];
  return {
    event: "search-matched",
    text: `${FORMATS.en.count(count, "new page matches", "new pages match")} the watch ${name}${list}${caveat}`,
    path: only === undefined ? WATCHES_PATH : findingPath(only),
  };
}

/** `undefined` only if all new captures are known to be unchanged. */
export function changeNotice(
  name: string,
  { findings, isComplete, hasOlder }: Findings,
  isPublic: (collection: string) => boolean,
): SentNotice | undefined {
  if (findings.length === 0 && !hasOlder) return undefined;
  const changes = findings.filter(({ kind }) => kind !== "uncompared");
  const newest = changes[0] ?? findings[0];
  const text = `The page of the watch ${name} ${happenedOf(changes, hasOlder)}`;
  const event = "page-changed";
  const isPartly = !isComplete || findings.some((one) => one !== newest && one.kind === "uncompared");
  const limits = [
    ...(isPartly ? ["Some new captures could not be compared."] : []),
    ...(hasOlder ? ["Only the newest of the new captures were compared."] : []),
  ];
  // Removed text and the earlier status are from earlier captures.
  const quoted = [newest, newest?.before, newest?.status];
  if (newest === undefined || !quoted.every((one) => one === undefined || isPublic(one.collection)))
    return {
      event,
      text: [`${text}: see the archive`, limits.join(" ")].filter(Boolean).join(". "),
      path: WATCHES_PATH,
    };
  const quote = (label: string, [passage]: readonly string[] = []) =>
    passage === undefined ? [] : [`${label}: "${short(passage, MAX_QUOTE_CHARS)}"`];
  const sentences = [
    `${text}: ${short(newest.url, MAX_URL_CHARS)}, captured on ${timeText(newest.timestamp, "en")}.`,
    ...responseFacts(newest, "en"),
    ...quote("Added", newest.added),
    ...quote("Removed", newest.removed),
    ...caveatsOf(newest, "en"),
    ...limits,
  ];
  return { event, text: sentences.join(" "), path: findingPath(newest) };
}

function happenedOf(changes: readonly Finding[], hasOlder: boolean): string {
  if (changes.length > 1) return `has changed ${hasOlder ? "at least " : ""}${changes.length} times`;
  if (changes.length === 0) return "may have changed";
  return changes[0]?.kind === "first" ? "has a new first capture" : "has changed";
}

function short(text: string, maxChars: number): string {
  const line = text.replace(/[\s\p{Cc}\u202a-\u202e\u2066-\u2069]+/gu, " ").trim();
  return (line.length > maxChars ? `${line.slice(0, maxChars - 1)}…` : line).toWellFormed();
}
