/**
 * Deals with what word processors, e-mail and wrong encodings do to an address that is to be hidden. Such an address
 * looks right, but matches no capture. Pure.
 */
import { exclusionProblem } from "../collections/exclusions.ts";
import { EVERY_ADDRESS } from "../collections/visibility-rule.ts";

const INVISIBLE = /\p{Cf}/gu;
const FULL_WIDTH = /[\uff01-\uff5e]/g;
const OPENING = /[\p{Quotation_Mark}\s`´<•]/u;
const CLOSING = /[\p{Quotation_Mark}\s`´>.,;、。]/u;
/** `org,example,` */
const SURT_OF_HOSTS = /^(?:[a-z]+:\/\/\()?[\w,-]+$/i;

const MISTAKES = {
  encoding: {
    // Replacement and control characters, and UTF-8 that was read as Windows-1252.
    pattern: /[\ufffd\p{Cc}]|[ÂÃ][\u00a0-\u00bfŸœ–„‰]|â€/u,
    advice: "a wrong encoding has damaged it. Type it again, and save files as UTF-8",
  },
  shortened: { pattern: /…/, advice: "it is shortened with …. Write the whole address, or only its beginning" },
  pattern: {
    pattern: /\\|\$$/,
    advice: "it is not read as a regular expression. Write \\ as %5C and $ as %24 if the URL has them",
  },
  several: {
    pattern: /^[^?]*\/[^?/]*[,;|](?:https?:\/\/|[a-z0-9.-]+\.[a-z]{2,}\/)/i,
    advice: "it has several addresses. Write each as an entry of its own",
  },
  host: {
    pattern: /^(?:[a-z]+:\/\/)?[^/?]*(?![。·・])(?=\P{ASCII})[\p{P}\p{Z}\p{Sm}]/iu,
    advice: "its host has a space or a typographic character",
  },
} as const;

export type TypingMistake = keyof typeof MISTAKES;

export interface FoundMistake {
  readonly cause: TypingMistake;
  /** Quotes the address. */
  readonly problem: string;
  /** For those who must not learn the address. */
  readonly advice: string;
}

/** Without invisible characters, and without the quotation marks and punctuation of the text around it. */
function unwrapped(typed: string): string {
  const text = typed.replace(INVISIBLE, "");
  let [start, end] = [0, text.length];
  while (start < end && OPENING.test(text.charAt(start))) start += 1;
  while (end > start && CLOSING.test(text.charAt(end - 1))) end -= 1;
  const bare = text.slice(start, end);
  return text.charAt(end) === "," && SURT_OF_HOSTS.test(bare) ? `${bare},` : bare;
}

/** The most likely meaning. It need not be a valid exclusion. */
export function correctedAddress(typed: string): string {
  return unwrapped(typed)
    .replace(FULL_WIDTH, (character) => character.normalize("NFKC"))
    .replace(/[\u2010-\u2015\u2212]/g, "-")
    .replace(/[‘’]/g, "'")
    .replaceAll("&amp;", "&");
}

/** The address itself, because URLs can have all these characters, and what else it may mean. Never use it to allow. */
export function readingsOf(typed: string): readonly string[] {
  const others = [unwrapped(typed), correctedAddress(typed)]
    .flatMap((address) => [address, address.normalize("NFC"), address.normalize("NFD")])
    .filter((address) => address !== typed && exclusionProblem(address) === undefined);
  return [typed, ...new Set(others)];
}

/** Finds a mistake that `readingsOf` cannot correct. */
export function typingMistake(typed: string): FoundMistake | undefined {
  const corrected = correctedAddress(typed);
  const causes = Object.keys(MISTAKES) as TypingMistake[];
  // A correction can remove the traces of a wrong encoding.
  const cause = causes.find((one) => MISTAKES[one].pattern.test(one === "encoding" ? typed : corrected));
  if (cause === undefined) return undefined;
  const { advice } = MISTAKES[cause];
  return { cause, advice, problem: `${JSON.stringify(typed.slice(0, 80))} looks mistyped: ${advice}` };
}

/** In one exclusion. It bounds the work that the rules of a peer can cause. */
const MAX_ADDRESSES = 8;
const BETWEEN_ADDRESSES = /\p{Z}+|[,;|](?=https?:\/\/|[a-z0-9.-]+\.[a-z]{2,}(?:\/|$))/iu;
/** Includes a query, because keys have its parameters in another order. */
const UNCERTAIN_REST = /(?:\.|%\w?)?[\P{ASCII}\p{Cc}\\$^([{|+?].*/su;

/** Prefixes that cover whatever an address with a `typingMistake` may mean; none for other addresses. */
export function widerAddresses(typed: string): readonly string[] {
  if (typingMistake(typed) === undefined) return [];
  const addresses = correctedAddress(typed).split(BETWEEN_ADDRESSES);
  return addresses.length > MAX_ADDRESSES ? [EVERY_ADDRESS] : addresses.map(certainPrefix);
}

function certainPrefix(address: string): string {
  const prefix = address.replace(UNCERTAIN_REST, "");
  const hasWholeHost = prefix === address || prefix.replace("://", "").includes("/");
  return hasWholeHost && exclusionProblem(prefix) === undefined ? prefix : EVERY_ADDRESS;
}
