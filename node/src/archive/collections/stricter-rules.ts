/** Combines two sets of rules for one collection, so that nobody may read more than under either. Pure. */
import { type CollectionRules, CollectionRulesSchema } from "../../contract/collection-settings.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";

const STRICTNESS: Readonly<Record<CollectionRules["access"], number>> = { Public: 0, Federation: 1, Private: 2 };

export const areCollectionRules = lazyValidator(CollectionRulesSchema);

export function stricterRules(one: CollectionRules, other: CollectionRules): CollectionRules {
  const networks = networksOfBoth(one, other);
  const embargoSeconds = Math.max(one.embargoSeconds, other.embargoSeconds);
  const rules = {
    access: STRICTNESS[other.access] > STRICTNESS[one.access] ? other.access : one.access,
    embargoSeconds,
    exclude: [...new Set([...one.exclude, ...other.exclude])],
    ...(networks.length === 0 ? {} : { networks }),
  };
  // There may be too many exclusions for one collection.
  return areCollectionRules(rules) ? rules : { access: "Private", embargoSeconds, exclude: one.exclude };
}

/** Whether `rules` let nobody read what `required` hides. */
export function areAsStrict(rules: CollectionRules, required: CollectionRules): boolean {
  const excluded = new Set(rules.exclude);
  return (
    STRICTNESS[rules.access] >= STRICTNESS[required.access] &&
    rules.embargoSeconds >= required.embargoSeconds &&
    required.exclude.every((url) => excluded.has(url)) &&
    (required.access === "Public" || (rules.networks ?? []).every((network) => required.networks?.includes(network)))
  );
}

/** A public collection can be read from every network. */
function networksOfBoth(one: CollectionRules, other: CollectionRules): string[] {
  if (other.access === "Public") return one.networks ?? [];
  if (one.access === "Public") return other.networks ?? [];
  return (one.networks ?? []).filter((network) => other.networks?.includes(network));
}
