/** Recognises one page at several URLs. Unlike a fingerprint, an identity covers the whole source with its numbers. Pure. */
import { hash } from "node:crypto";

const WORD = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-z]{8,}/gi;
/** Names such as `report2024` change between letters and digits only once or twice. */
export const RANDOM = /\d[a-z]+\d+[a-z]|[a-z]\d+[a-z]+\d|^[\da-f-]{16,}$|^\d{10,}$/i;
/** What changes with each response: nonces, tokens of forms, times, and parameters against caches. */
const VOLATILE = /(?:nonce|value|content)="[\w+/=-]{16,256}"|\d\d:\d\d:\d\d(?:\.\d{1,9})?|(?<![iI][dD])=\d{10,20}/g;

/** The parts of a URL's path and query that look random, and may be session ids. */
export interface Tokens {
  readonly values: readonly string[];
  /** The URL with `*` for each. */
  readonly address: string;
  /** Where they are, whichever page the URL names: `example.org ?visit=*` or `example.org /s/*`. */
  readonly slot: string;
}

export function tokensOf(url: string): Tokens | undefined {
  const { host, pathname, search, hash: route } = new URL(url);
  const values: string[] = [];
  const masked = `${pathname}${search}`.replace(WORD, (word) => {
    if (!RANDOM.test(word)) return word;
    values.push(word);
    return "*";
  });
  if (values.length === 0) return undefined;
  const slots = masked.match(/[?&;][^?&;=]*=[^?&;*]*\*|^[^?;*]*\*/g) ?? [];
  const slot = slots.map((one) => one.replace(/^[&;]/, "?")).join("");
  return { values, address: `${host}${masked}${route}`, slot: `${host} ${slot}` };
}

/** The tokens that a page's links have in the place of its own. A site that hands out session ids has new ones there. */
function newTokens(own: Tokens, links: readonly string[]): ReadonlySet<string> {
  const inSlot = links.flatMap((link) => tokensOf(link) ?? []).filter(({ slot }) => slot === own.slot);
  return new Set(inSlot.flatMap(({ values }) => values).filter((value) => !own.values.includes(value)));
}

/**
 * Equal for documents of a host that differ only in what changes with each response, and in mentions of their own path.
 *
 * @param links - the pages that it links to
 */
export function identityOf(url: string, text: string, links: readonly string[]): string {
  const { host, pathname, search } = new URL(url);
  const own = tokensOf(url);
  let rest = text.replace(VOLATILE, "");
  if (own !== undefined) {
    // Its own token stays: it may name the only picture of the page.
    const handedOut = newTokens(own, links);
    if (handedOut.size > 0) rest = rest.replace(WORD, (word) => (handedOut.has(word) ? "*" : word));
  } else if (pathname !== "/") {
    rest = rest.replaceAll(`${pathname}${search}`, "*");
  }
  return hash("sha1", `${host}\n${rest}`, "base64");
}

interface Rendering {
  readonly text: string;
  readonly links: readonly string[];
  /** Digests of the files other than pages that it has loaded. */
  readonly payloads: readonly string[];
}

/** An application has the same source at every route, and shows something else at each. */
export function renderedIdentity(url: string, ofSource: string, { text, links, payloads }: Rendering): string {
  return identityOf(url, [ofSource, ...new Set(payloads.toSorted()), text].join("\n"), links);
}
