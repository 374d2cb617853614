/** Finds the address of a visibility rule that covers the same captures as a key of pywb. Pure. */

import { surt } from "../../../archive/captures/surt.ts";
import { excludedPrefixes } from "../../../archive/catalog/exclusion.ts";
import { EVERY_ADDRESS, isKeyPrefix, parseRule, RULE_LIMITS } from "../../../contract/collections/visibility-rule.ts";
import { correctedAddress, readingsOf, typingMistake } from "../../../contract/input/typed-address.ts";

export const EVERY_KEY = "*,";
const EXACT = "###";

export interface RuleAddress {
  /** With the options that belong to it. */
  readonly words: string;
  /** Otherwise no capture has the key, or it is too long. The address is then only good for hiding. */
  readonly isSame: boolean;
}

/** @returns `undefined` if the key names nothing */
export function addressOf(key: string): RuleAddress | undefined {
  if (key === EVERY_KEY) return { words: EVERY_ADDRESS, isSame: true };
  const isExact = key.endsWith(EXACT);
  const prefix = prefixOf(key);
  const exact = isExact ? " exact" : "";
  if (isKeyPrefix(prefix)) return { words: plainAddress(prefix, isExact) ?? `${prefix}${exact} literal`, isSame: true };
  const start = prefix.slice(0, RULE_LIMITS.bytes);
  if (isKeyPrefix(start)) return { words: `${start} literal`, isSame: false };
  // A node refuses an address that looks mistyped, but not its key.
  const literal = typingMistake(prefix) === undefined ? [] : [`${surt(urlOf(prefix))}${exact} literal`];
  const words = [`${urlOf(prefix)}${exact}`, prefix, ...literal, correctedAddress(prefix)].find(isValid);
  return words === undefined ? undefined : { words, isSame: false };
}

/** Whether the rule of a shorter key applies to the captures of another key that has no rule. */
export function isAbove(shorter: string, key: string): boolean {
  return shorter !== key && (shorter === EVERY_KEY || (!shorter.endsWith(EXACT) && key.startsWith(shorter)));
}

/** Whether the key can cover records that a crawler derives from a page. Here only the rule of that page applies to them. */
export const namesNotes = (key: string): boolean => /^urn(?:$|:[a-z-]*(?:$|:(?:$|h)))/i.test(key);

const prefixOf = (key: string): string => (key.endsWith(EXACT) ? key.slice(0, -EXACT.length) : key);

/** An address without `literal`, which all releases with visibility rules understand. */
function plainAddress(prefix: string, isExact: boolean): string | undefined {
  if (readingsOf(prefix).length > 1 || typingMistake(prefix) !== undefined) return undefined;
  if (isExact) {
    const url = urlOf(prefix);
    return surt(url) === prefix && isValid(`${url} exact`) ? `${url} exact` : undefined;
  }
  return isValid(prefix) && !prefix.endsWith("*") && excludedPrefixes(prefix).join(" ") === prefix ? prefix : undefined;
}

function urlOf(key: string): string {
  const [, labels, port = "", path = ""] = /^([^):/]+)(:\d+)?\)(.*)$/s.exec(key) ?? [];
  return labels === undefined ? key : `http://${labels.split(",").reverse().join(".")}${port}${path}`;
}

function isValid(words: string): boolean {
  const rule = parseRule(`exclude ${words}`);
  return !("cause" in rule) && (rule.isLiteral === true || typingMistake(rule.address) === undefined);
}
