/** Decides how many copies a collection should have, and which archives may have some. Pure. */

import type { PresentId, PresentNodeId } from "../../contract/identity/present-id.ts";
import { VERIFICATION_VALID_DAYS } from "../../contract/reports/copy-map.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { copyCountsOf } from "../../contract/settings/policies.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import type { CollectionRef } from "../../protocol/copy-lists.ts";
import type { CopyPolicy } from "./parts.ts";

export const VALID_MS = VERIFICATION_VALID_DAYS * DAY_MS;

export interface WantedCopies {
  readonly minCopies: number;
  readonly targetCopies: number;
}

export interface CollectionPlan {
  readonly wanted: WantedCopies | undefined;
  /** The owner and the archives that mirror the collection. */
  readonly mirrors: readonly string[];
  /** Peers whose collection of the same name is copied into this one. */
  readonly sameName: readonly string[];
}

/** Where the collection sets no numbers, the highest of its policies apply. */
export function planOf(
  { mirror, copies }: CollectionConfig,
  policies: readonly CopyPolicy[],
  mirrors: readonly string[],
): CollectionPlan {
  if (mirror !== undefined)
    return { wanted: wantedOf(mirror.copies), mirrors: [mirror.owner, ...mirrors], sameName: [] };
  const counts = copies === undefined ? policies.flatMap(({ replication }) => replication ?? []) : [copies];
  const highest = (key: keyof WantedCopies) => Math.max(...counts.map((one) => copyCountsOf(one)[key]));
  const wanted =
    counts.length === 0 ? undefined : { minCopies: highest("minCopies"), targetCopies: highest("targetCopies") };
  return { wanted, mirrors, sameName: policies.flatMap(({ peers }) => peers) };
}

function wantedOf(copies: CollectionConfig["copies"]): WantedCopies | undefined {
  if (copies === undefined) return undefined;
  const { minCopies, targetCopies } = copyCountsOf(copies);
  return { minCopies, targetCopies };
}

export interface Identities {
  readonly nodeId: () => PresentNodeId;
  readonly currentId: PresentId;
}

/** Finds the local collection that a peer refers to. A mirror never responds for its local name. */
export function resolve(
  ref: CollectionRef,
  collections: readonly CollectionConfig[],
  { nodeId, currentId }: Identities,
): { readonly name: string; readonly isSameName: boolean } | undefined {
  const owner = currentId(ref.owner);
  const mirrored = collections.find(
    ({ mirror }) => mirror?.collection === ref.collection && currentId(mirror.owner) === owner,
  );
  if (mirrored !== undefined) return { name: mirrored.name, isSameName: false };
  if (!collections.some(({ name, mirror }) => name === ref.collection && mirror === undefined)) return undefined;
  if (owner === nodeId()) return { name: ref.collection, isSameName: false };
  return ref.same_name === true ? { name: ref.collection, isSameName: true } : undefined;
}
