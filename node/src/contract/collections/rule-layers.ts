/**
 * Several sets of rules that apply together, as at a mirror: those of the owner, earlier ones that it has lifted without
 * consent, and those of the holder. A capture is shown if every layer shows it. One list cannot say that, because an
 * `allow` rule would lift the exclusions of the other layers, and the list could exceed its limits. Pure.
 */
import { canonicalJson } from "../cryptography/canonical-json.ts";
import { areAsStrict, type CollectionRules, rulesOf, stricterRules } from "./collection-rules.ts";
import { EVERY_ADDRESS } from "./visibility-rule.ts";

/** `rules` hide at least what the layers do. They serve everything but the decision about a single capture. */
export interface LayeredRules {
  readonly rules: CollectionRules;
  /** Absent if `rules` say the same. */
  readonly layers?: CollectionRules[] | undefined;
}

/** Beyond this, the oldest layers are merged, which may hide more. */
const MAX_LAYERS = 8;

/** Layers are ignored if an earlier release or a restore has changed only `rules`. */
export function validLayers({ rules, layers = [] }: LayeredRules): LayeredRules["layers"] {
  const belong = layers.length > 0 && canonicalJson(layers.reduce(merged)) === canonicalJson(rulesOf(rules));
  return belong ? layers : undefined;
}

export function withLayer(before: LayeredRules, added: CollectionRules): LayeredRules {
  const earlier = validLayers(before) ?? [rulesOf(before.rules)];
  const all = [...earlier.filter((layer) => !areAsStrict(added, layer)), rulesOf(added)];
  const oldest = Math.max(1, all.length - MAX_LAYERS + 1);
  const layers = [all.slice(0, oldest).reduce(merged), ...all.slice(oldest)];
  const rules = layers.reduce(merged);
  const isExact = layers.length === 1 || [rules, ...layers].every((one) => one.visibilityRules === undefined);
  return isExact ? { rules } : { rules, layers };
}

function merged(one: CollectionRules, other: CollectionRules): CollectionRules {
  const lists = { exclude: [], visibilityRules: [] };
  const level = stricterRules({ ...one, ...lists }, { ...other, ...lists });
  const rules = stricterRules(one, other);
  // `stricterRules` closes the collection if the lists are too long.
  const fits = rules.embargoSeconds === level.embargoSeconds;
  return fits ? rules : { ...level, exclude: other.exclude, visibilityRules: [`exclude ${EVERY_ADDRESS}`] };
}
