/**
 * Identifies what a collection hides. A thumbnail shows many captures, so it is valid only under the stamp that its
 * collection had before it was made. Who may read the collection is not a part of it: each request checks that.
 */
import { createHash } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { parseRule } from "../../../contract/collections/visibility-rule.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";

export type StampServices = Pick<ArchiveServices, "collectionList" | "trials" | "withdrawals" | "withdrawnPages">;

export interface Restrictions {
  readonly collection: CollectionConfig;
  readonly stamp: string;
  /** Whether it has exclusions, visibility rules or withdrawals. An embargo hides nothing that is older than a visible capture. */
  readonly hidesOlder: boolean;
}

const HOUR_MS = 3_600_000;

/** @returns `undefined` if there is no such collection. A trial has the rules of its parent */
export async function restrictionsOf(
  services: StampServices,
  name: string,
  now: Date,
  signal: AbortSignal,
): Promise<Restrictions | undefined> {
  const lastFile = await services.withdrawals.lastIn(name, signal);
  const ruling = services.trials.shownIn(name) ?? name;
  const collection = services.collectionList.all().find((one) => one.name === ruling);
  if (collection === undefined) return undefined;
  const { embargoSeconds, exclude, visibilityRules = [] } = collection;
  const pages = services.withdrawnPages.of(ruling);
  const layers = collection.mirror?.layers;
  const isMoving = (layers ?? [collection]).some((rules) => rules.visibilityRules?.some(hidesMoreWithTime));
  const hour = isMoving ? Math.floor(now.getTime() / HOUR_MS) : undefined;
  return {
    collection,
    stamp: digestOf([
      embargoSeconds,
      listDigest(exclude),
      listDigest(layers ?? visibilityRules),
      listDigest(pages),
      lastFile,
      hour,
    ]),
    hidesOlder: lastFile !== undefined || exclude.length + visibilityRules.length + pages.length > 0,
  };
}

/** Such rules are evaluated for each hour. */
function hidesMoreWithTime(text: string): boolean {
  const rule = parseRule(text);
  return !("cause" in rule) && (rule.action === "exclude" ? rule.olderMs : rule.newerMs) !== undefined;
}

const listDigests = new WeakMap<readonly unknown[], string>();

/** The lists can be long, and stay the same arrays until they change. */
function listDigest(list: readonly unknown[]): string {
  const digest = listDigests.get(list) ?? digestOf(list);
  listDigests.set(list, digest);
  return digest;
}

function digestOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 32);
}
