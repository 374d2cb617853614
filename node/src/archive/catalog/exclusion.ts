/**
 * Converts a collection's exclusions (URLs, hosts and SURT prefixes, as users write them) to sort key prefixes. Pure.
 */
import { surt } from "../captures/surt.ts";
import { type KeyRange, keysBeginning, keysOfPage } from "./key-ranges.ts";

const SUBDOMAINS = /^(?:https?:\/\/)?\*\.([^/]+)\/?$/i;
/** Captures the reversed host, the port, and the path after the bracket. */
const SURT = /^(?:[a-z][a-z0-9+.-]*:\/\/\()?([^/:).?]*[^/:).?,]),?(:\d+)?(?:\)(.*))?$/i;
const HAS_SCHEME = /^[a-z][a-z0-9+.-]*:(?!\d+(?:[/?]|$))/i;

/**
 * Never excludes less than the text says: a trailing `/` is dropped, as it is in keys, so `…/private/` excludes
 * `…/privateer` too.
 *
 * @param text - must be accepted by the contract's `exclusionProblem`
 */
export function excludedPrefixes(text: string): readonly string[] {
  const below = SUBDOMAINS.exec(text)?.[1];
  if (below !== undefined) {
    const host = surt(`http://${below}/`).slice(0, -")/".length);
    return [`${host})`, `${host}:`, `${host},`];
  }
  const prefix = text.replace(/\*$/, "");
  const reversed = SURT.exec(prefix);
  const [, labels = "", port = "", path] = reversed ?? [];
  const isHost = path !== undefined || port !== "";
  if (reversed === null || (!isHost && !text.includes(",")))
    return HAS_SCHEME.test(prefix) ? [surt(prefix)] : ofEitherScheme(prefix);
  if (isHost) return ofEitherScheme(`${labels.split(",").reverse().join(".")}${port}${path ?? ""}`);
  return hostsBeginning(prefix.replace(/^.*\(/, "").toLowerCase());
}

/**
 * Keys leave out the default port of their scheme, so an address with a port may have different keys for http and
 * https.
 */
function ofEitherScheme(address: string): readonly string[] {
  return [...new Set([surt(`http://${address}`), surt(`https://${address}`)])];
}

/** Keys leave out `www` at the start of a host. A prefix that ends there would miss the site itself. */
function hostsBeginning(beginning: string): readonly string[] {
  const site = /^(.+),www\d*,?$/.exec(beginning)?.[1];
  return site === undefined ? [beginning] : [beginning, `${site})`, `${site}:`];
}

/**
 * Never allows more than the text says: `…/public/` does not allow `…/publication`, and `*.www.example.org` does not
 * allow the other subdomains.
 *
 * @param prefix - one of the `excludedPrefixes` of the text
 */
export function allowedKeys(text: string, prefix: string): readonly KeyRange[] {
  const www = /^(?:https?:\/\/)?\*\.(www\d*)\./i.exec(text)?.[1];
  if (www !== undefined && prefix.endsWith(",")) return [keysBeginning(`${prefix}${www.toLowerCase()},`)];
  // Keys leave out an empty query and session ids, but the path still ends there.
  if (text.includes("?") && !prefix.includes("?")) return [...keysOfPage(prefix), keysBeginning(`${prefix}?`)];
  const isFolder = /\/\.{0,2}\*?$/.test(text) && /\)\/.*[^/]$/.test(prefix);
  if (!isFolder) return [keysBeginning(prefix)];
  return [...keysOfPage(prefix), keysBeginning(`${prefix}/`), keysBeginning(`${prefix}?`)];
}
