/** Reports the rules that hide more or less than intended, whichever release or owner has written them. */
import { bareMinutesIn, minutesAdvice } from "../../contract/collections/bare-minutes.ts";
import type { CollectionRules } from "../../contract/collections/collection-rules.ts";
import { mistypedRule } from "../../contract/settings/collections.ts";
import type { CollectionCause } from "../../platform/lifecycle/node-state.ts";
import type { Settings } from "../settings/settings.ts";

/** Every status request asks, and a collection can have thousands of rules. */
const checked = new WeakMap<CollectionRules, string | undefined>();

export function mistypedRuleNotes(settings: Pick<Settings, "list">): readonly CollectionCause[] {
  return settings.list("collections").flatMap((collection) => {
    if (!checked.has(collection)) checked.set(collection, problemOf(collection));
    const problem = checked.get(collection);
    return problem === undefined
      ? []
      : {
          collection: collection.name,
          cause: `the collection ${collection.name} hides more than intended, because ${problem}`,
        };
  });
}

/** Gives the position of the rule, because causes reach conditions and Events. */
function problemOf(rules: CollectionRules): string | undefined {
  const found = mistypedRule(rules);
  if (found === undefined) return undefined;
  const [, list, index] = found.path.split("/");
  return `rule ${Number(index) + 1} of ${list} looks mistyped: ${found.advice}`;
}

const ages = new WeakMap<object, string | undefined>();

/** For the rules that were stored with such an age. Of a mirror, only the holder's own rules count, because it cannot change the owner's. */
export function shortAgeNotes(settings: Pick<Settings, "list">): readonly CollectionCause[] {
  const own = settings.list("collections").flatMap((rules) => (rules.mirror ? [] : { name: rules.name, rules }));
  return [...own, ...settings.list("mirrors")].flatMap(({ name: collection, rules }) => {
    if (rules === undefined) return [];
    if (!ages.has(rules)) ages.set(rules, bareMinutesIn(rules));
    const age = ages.get(rules);
    return age === undefined ? [] : { collection, cause: `in a rule of ${collection}, ${minutesAdvice(age)}` };
  });
}
