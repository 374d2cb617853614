/** Counts the files of a mirrored collection that have no copy, because they have hidden captures and no custodian keeps it. */
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { listersOf } from "../../../federation/copy-map/copy-map-service.ts";
import type { Services } from "../../services.ts";

export type UncopiedNeeds = Pick<
  Services,
  "collectionHolders" | "collectionList" | "withdrawnPages" | "holdings" | "copies"
>;

const MAX_CHECKED = 1_000;
/** For changes at the holders. Those of this archive count at once. */
const VALID_MS = 10 * 60_000;

/** Problems are polled, and an idle archive must not keep its catalog's thread running. */
const counted = new WeakMap<CollectionConfig, { readonly key: readonly unknown[]; readonly files: number }>();

export async function countUncopied(
  needs: UncopiedNeeds,
  entry: CollectionConfig,
  signal: AbortSignal,
): Promise<number> {
  const { collectionHolders, withdrawnPages, holdings } = needs;
  const { name, access } = entry;
  const roles = collectionHolders.known(name).flatMap(({ role, state }) => (state === "closed" ? [] : role));
  if (access === "Private" || !roles.includes("holder") || roles.includes("custodian")) return 0;
  const key = [holdings.nextChange(), withdrawnPages.digest, Math.floor(performance.now() / VALID_MS)];
  const known = counted.get(entry);
  if (known?.key.every((part, at) => part === key[at])) return known.files;
  const files = await countAnew(needs, entry, signal);
  if (files !== undefined) counted.set(entry, { key, files });
  return files ?? known?.files ?? 0;
}

/** @returns `undefined` while the lists of the holders are being read */
async function countAnew(
  { withdrawnPages, holdings, copies }: UncopiedNeeds,
  entry: CollectionConfig,
  signal: AbortSignal,
) {
  const { name } = entry;
  const hashes = await withdrawnPages.filesWithHidden(entry, signal);
  const map = hashes.length === 0 ? undefined : await copies.map(name, signal);
  if (map === undefined) return 0;
  if (map.summary.state === "Unknown" || map.holders.some(({ state }) => state === "reading")) return undefined;
  let files = 0;
  // This archive is one of those that list a file.
  for (const hash of await holdings.heldOf(name, hashes.slice(-MAX_CHECKED), signal))
    if (listersOf(await copies.file(name, hash, signal)).length <= 1) files += 1;
  return files;
}
