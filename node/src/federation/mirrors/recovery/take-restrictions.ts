/** Gives a collection of this archive the restrictions of a record that it does not know. It only hides, so it can be repeated. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { CLOSED_RULES, type CollectionRules, tightened } from "../../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  ownerCustody,
  recordRules,
} from "../../../protocol/collection-record.ts";
import type { FeedState } from "../records/feed-state.ts";
import { type ApplyParts, applyWithdrawals } from "./apply-record.ts";

export interface RestrictionParts extends ApplyParts {
  readonly services: ApplyParts["services"] & Pick<ArchiveServices, "inheritedRules">;
}

export async function takeRestrictions(
  parts: RestrictionParts,
  name: string,
  { record, feed, isOwn }: { readonly record: CollectionRecord; readonly feed: FeedState; readonly isOwn: boolean },
  signal: AbortSignal,
): Promise<void> {
  const { services, current } = parts;
  const entry = services.settings.get("collections", name)?.value;
  if (entry === undefined) return;
  const own = services.collectionList.asWritten(entry);
  // A former owner's reading rooms say nothing about this archive's.
  const networks = (isOwn ? beforeDeletion(record) : own).networks ?? [];
  const custody = { ...ownerCustody(beforeDeletion(record)), ...(own.group !== undefined && { group: own.group }) };
  // A declaration that has returned ends the closing that its removal caused.
  const ruling =
    isOwn && record.undeclared === true && services.collectionList.isDeclared(name) ? beforeDeletion(record) : record;
  const stricter = tightened(own, { ...rulesIn(ruling), networks, ...custody }, current);
  if (stricter !== undefined) await restrict(services, { name, ...stricter });
  await applyWithdrawals(parts, name, feed, new Date(record.version).toISOString(), signal);
}

/** A deletion only closes a collection that exists here. Its own rules lack the exclusions that applied until then. */
function rulesIn(record: CollectionRecord): CollectionRules {
  if (record.deleted !== true) return recordRules(record) ?? CLOSED_RULES;
  return { ...(recordRules(beforeDeletion(record)) ?? CLOSED_RULES), access: "Private" };
}

export async function restrict(
  { collectionList, inheritedRules }: RestrictionParts["services"],
  required: CollectionConfig,
): Promise<void> {
  const { name, ...stricter } = required;
  if (collectionList.isDeclared(name)) await inheritedRules.keep(name, [required]);
  else await collectionList.save(name, stricter, "", stricter);
}
