/**
 * An archive that has become the owner with a later record cannot tell whether the restrictions of a displaced one were lifted or
 * lost. So it takes them, and nothing else of that record. See `displacedBy`.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { CLOSED_RULES, tightened } from "../../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { type CollectionRecord, recordRules } from "../../../protocol/collection-record.ts";
import type { FeedState } from "../records/feed-state.ts";
import { type ApplyParts, applyWithdrawals } from "./apply-record.ts";

export interface DisplacedParts extends ApplyParts {
  readonly services: ApplyParts["services"] & Pick<ArchiveServices, "inheritedRules">;
}

/** Only hides more, so applying it twice is harmless. @param name - of a collection of this archive */
export async function applyDisplaced(
  parts: DisplacedParts,
  name: string,
  { record, feed }: { readonly record: CollectionRecord; readonly feed: FeedState },
  signal: AbortSignal,
): Promise<void> {
  const { services, changes, current } = parts;
  const entry = services.settings.get("collections", name)?.value;
  if (entry === undefined || entry.mirror !== undefined) return;
  const own = services.collectionList.asWritten(entry);
  const rules = { ...(recordRules(record) ?? CLOSED_RULES), networks: own.networks ?? [] };
  const stricter = tightened(own, { ...own, ...rules }, current);
  if (stricter !== undefined) await restrict(services, { name, ...stricter });
  const signedAt = new Date(record.version).toISOString();
  await applyWithdrawals(parts, name, feed, signedAt, signal);
  const subject = `${name}: took the restrictions of ${signedAt} from a holder`;
  await changes.record("", { action: "change-collection", collection: name, subject });
}

export async function restrict(
  { collectionList, inheritedRules }: DisplacedParts["services"],
  required: CollectionConfig,
): Promise<void> {
  const { name, ...stricter } = required;
  if (collectionList.isDeclared(name)) await inheritedRules.keep(name, [required]);
  else await collectionList.save(name, stricter, "", stricter);
}
