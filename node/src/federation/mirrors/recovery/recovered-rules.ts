/** Decides with which rules an erased collection comes back. */

import { costsOf } from "../../../contract/collections/collection-costs.ts";
import {
  type CollectionRules,
  rulesOf,
  stricterRules,
  tightened,
} from "../../../contract/collections/collection-rules.ts";
import { custodyOf, narrowerCustody } from "../../../contract/collections/custody.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  ownerCustody,
  recordRules,
} from "../../../protocol/collection-record.ts";
import { type Found, hasRules } from "./collection-restorer.ts";
import { type DeletedContentParts, type InBackups, refusal } from "./recovery-sources.ts";

const PRIVATE: CollectionRules = { access: "Private", embargoSeconds: 0, exclude: [] };

/** The strictest of the last rules. It is private unless they are known to be the last ones. */
export function recoveredEntry(
  parts: DeletedContentParts,
  name: string,
  { lost, found }: Readonly<Record<"lost" | "found", readonly Found[]>>,
  { backedUp, ...problem }: InBackups,
) {
  const { services, current } = parts;
  const backup = backedUp.get(name);
  const last = services.collectionList.beforeErasure(name).entry;
  const exact = [recordedEntry(parts, name, lost, found), last && { ...last, name }].filter((one) => one !== undefined);
  const [first = { name, ...PRIVATE }, ...others] = [...exact, ...(backup?.rules ?? [])];
  const strictest = others.reduce((one, other) => ({ name, ...(tightened(one, other, current) ?? one) }), first);
  const isInDoubt = exact.length === 0 || backup?.isInDoubt === true || problem.backupProblem !== undefined;
  const rules = isInDoubt ? tightened(strictest, { ...custodyOf(strictest), ...PRIVATE }, current) : undefined;
  const entry: CollectionConfig = { name, ...(rules ?? strictest), ...costsOf(last ?? {}) };
  return { entry, ...problem, ...(isInDoubt && { isInDoubt }) };
}

function recordedEntry(
  parts: DeletedContentParts,
  name: string,
  lost: readonly Found[],
  found: readonly Found[],
): CollectionConfig | undefined {
  const { services, store, current } = parts;
  const own = store.own(name);
  const isComplete = own !== undefined && lost.length === 0 && hasRules(own);
  const records = [...(own ? [own] : []), ...(isComplete ? [] : found.map(({ signed }) => signed.record))];
  const isExact = isComplete && services.collectionList.overrides.marks.rollbackOf(name) === undefined;
  return records.length === 0 ? undefined : strictestOf(name, records, isExact ? [] : [PRIVATE], current);
}

/** Pure. */
function strictestOf(
  name: string,
  all: readonly CollectionRecord[],
  more: readonly CollectionRules[],
  current: PresentId,
): CollectionConfig {
  const records = all.filter(hasRules).map(beforeDeletion);
  const rules = records.map((record): CollectionRules => {
    const signed = recordRules(record);
    if (signed === undefined) throw refusal(name, "its record has a rule that is unknown here; upgrade the node");
    return rulesOf({ ...signed, networks: record.networks ?? [] });
  });
  const custody = (records.length > 0 ? records : all)
    .map(ownerCustody)
    .reduce((one, other) => narrowerCustody(one, other, current));
  return { name, ...[...rules, ...more].reduce(stricterRules), ...custody };
}
