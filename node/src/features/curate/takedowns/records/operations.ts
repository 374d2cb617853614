/** The operation that compiles the record of a takedown: a report of what was hidden or erased, and where it may remain. */

import Type from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import {
  isFileId,
  REMAINS,
  TakedownId,
  type TakedownItem,
  type TakedownRecord,
  TakedownRecordSchema,
} from "../../../../model/takedowns/takedown-record.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { adminOf, type Call, operationsWith } from "../../../../operations/operation.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { ERASURE_OPERATIONS } from "../erasures/operations.ts";
import type { FeatureNeeds } from "../needs.ts";
import { checkStored, collectionsFor } from "../reach.ts";

const operation = operationsWith<FeatureNeeds>();

const BUCKET_SEARCH_MS = 20_000;

type Holder = TakedownRecord["holders"][number];
type Named = Pick<TakedownItem, "collection" | "id">;

interface Found {
  readonly item: TakedownItem;
  /** The hashes of the files that have or had the withdrawn content. The backups are searched for these files. */
  readonly hashes: readonly string[];
}

export const TAKEDOWN_RECORD_OPERATIONS = {
  "takedown-record": operation.readOnly({
    summary: "The record of a takedown",
    description: "What was hidden or erased, when, by whom and why, and which holders and backups may still have it.",
    input: Type.Object({ collection: CollectionName, id: TakedownId }),
    output: TakedownRecordSchema,
    ...adminOf("collection"),
    allowsUnknown: "stored",
    timeoutMs: 2 * 60_000,
    run: async (needs, named, call) => {
      const found = await (isFileId(named.id) ? ofFile(needs, named, call) : ofPages(needs, named, call));
      await checkStored(needs, named.collection, async () => found.length > 0);
      if (found.length === 0) throw new OperationError("WITHDRAWAL_UNKNOWN", { collection: named.collection });
      const items = found.map(({ item }) => item);
      const byCollection = [...Map.groupBy(items, ({ collection }) => collection)];
      const files = found.flatMap(({ item, hashes }) => needs.erasureStore.withOriginals(item.collection, hashes));
      return {
        checkedAt: new Date().toISOString(),
        items,
        holders: (await Promise.all(byCollection.map((own) => holdersOf(needs, ...own, call.signal)))).flat(),
        backups: await backupsOf(needs, [...new Set(files)], call.signal),
        remains: [...REMAINS],
      };
    },
    http: "GET /api/v1/collections/:collection/takedowns/:id",
  }),
};

async function ofFile(needs: FeatureNeeds, { collection, id: hash }: Named, call: Call): Promise<readonly Found[]> {
  const { withdrawals } = needs;
  const { withdrawal, hiddenBy } = await needs.history.state({ collection, hash }, call.signal);
  if (withdrawal === undefined || hiddenBy === undefined) return [];
  const noted = await withdrawals.reasons.of({ collection, hash });
  const hashes = await withdrawals.withVersions(collection, hash);
  const item: TakedownItem = {
    ...{ collection, id: hash, author: noted?.author || undefined, reason: noted?.reason },
    subject: noted?.filename ?? (await withdrawals.namesIn(collection)).get(hash) ?? hash,
    state: (await mayBeStored(needs, hashes, call.signal)) ? "hidden" : "erased",
    at: withdrawal.isDateUnknown ? undefined : withdrawal.at,
    stillIn: await withdrawals.stillHeldIn(collection, hash, collectionsFor(needs, call), call.signal),
  };
  return [{ item, hashes }];
}

/**
 * Whether this archive may still have the bytes of any of the files. The object store is asked too, because a withdrawn file is
 * deleted there only after a delay, and not while the store is unreachable. If it does not answer, the result is true.
 */
async function mayBeStored(needs: FeatureNeeds, hashes: readonly string[], signal: AbortSignal): Promise<boolean> {
  if (await needs.withdrawals.isAnyStored(hashes, signal)) return true;
  const within = anySignal([signal, AbortSignal.timeout(BUCKET_SEARCH_MS)]);
  for (const hash of hashes) if (await needs.isInObjectStore(hash, within).catch(() => true)) return true;
  return false;
}

/**
 * The entries of a takedown's record for the withdrawn page that `named` identifies, and for the pages that were withdrawn
 * together with it (linked by `partOf`). Of those other pages, only the ones in collections that the caller administers count.
 */
async function ofPages(needs: FeatureNeeds, named: Named, call: Call): Promise<readonly Found[]> {
  const { withdrawnPages } = needs;
  const nameOf = ({ collection, id }: Named) => `${collection}/${id}`;
  const takedown = withdrawnPages.of(named.collection).find(({ id }) => id === named.id)?.partOf ?? nameOf(named);
  const others = needs.collectionList
    .own()
    .flatMap(({ name }) => (hasRole(call.caller, "administrator", name) ? withdrawnPages.of(name) : []))
    .filter((page) => nameOf(page) !== nameOf(named) && [page.partOf, nameOf(page)].includes(takedown));
  const found: Found[] = [];
  for (const one of [named, ...others]) found.push(...(await ofPage(needs, one, call)));
  return found;
}

async function ofPage(needs: FeatureNeeds, { collection, id }: Named, call: Call): Promise<readonly Found[]> {
  const { withdrawnPages } = needs;
  const isErased = needs.erasureStore.get({ collection, id }) !== undefined;
  const erasure = isErased ? await ERASURE_OPERATIONS["erasure-show"].run(needs, { collection, id }, call) : undefined;
  const withdrawn = withdrawnPages.of(collection).find((one) => one.id === id);
  const page = withdrawn ?? erasure;
  if (page === undefined) return [];
  const item: TakedownItem = {
    ...{ collection, id, subject: page.address, from: page.from, to: page.to, reason: page.reason, erasure },
    state: withdrawn === undefined ? "lifted" : erasure?.state === "complete" ? "erased" : "hidden",
    at: withdrawn?.isDateUnknown ? undefined : (withdrawn?.withdrawnAt ?? erasure?.requestedAt),
    author: page.author || undefined,
    first: withdrawn?.first,
    stillIn: await withdrawnPages.stillShownIn(collection, page, collectionsFor(needs, call), call.signal),
  };
  const originals = erasure?.files.map(({ hash }) => hash) ?? [];
  return [
    {
      item,
      hashes: [...originals, ...(await withdrawnPages.filesEverWith(collection, page, call.signal))],
    },
  ];
}

/** Whether a page that is still in the files has records which a holder hides only if it finds them by itself. */
async function hasUntoldRecords({ pageFiles }: FeatureNeeds, items: readonly TakedownItem[], signal: AbortSignal) {
  for (const { collection, id, subject: address, from, to, state } of items) {
    if (state !== "hidden" || isFileId(id)) continue;
    if (await pageFiles.hasUntoldAttachments(collection, { address, from, to }, signal)) return true;
  }
  return false;
}

async function holdersOf(needs: FeatureNeeds, collection: string, all: readonly TakedownItem[], signal: AbortSignal) {
  const { collectionHolders } = needs;
  // Holders have nothing to confirm about a lifted page.
  const items = all.filter(({ state }) => state !== "lifted");
  const isFollowed = !collectionHolders.isCutOff(collection) && items.length > 0;
  // A file whose page was erased on arrival is taken down later. Until then, its crawler has not been asked to erase it.
  const isErasedHere = items.every(
    ({ state, erasure }) => state === "erased" && (erasure?.files ?? []).every(({ takenDownAt }) => takenDownAt),
  );
  const { holders } = await collectionHolders.list(collection);
  const isUntold = holders.length > 0 && (await hasUntoldRecords(needs, items, signal));
  // Only this archive knows to which page the orphans of an earlier erasure belong.
  const isUnconfirmed = items.some(({ erasure }) => erasure?.obstacles.some(({ kind }) => kind === "unconfirmed"));
  const ofMirrors = holders.map(({ nodeId, name, role, state }): Holder => {
    const mayShow =
      isUntold && state !== "closed" && (isUnconfirmed || !collectionHolders.findsAttachments({ nodeId, role }));
    if (!isFollowed || state === "not-confirmed" || mayShow) return { collection, nodeId, name, state: "unknown" };
    const isErased = isErasedHere && state === "confirmed" && collectionHolders.keepsNoWithdrawn(collection, nodeId);
    return { collection, nodeId, name, state: isErased ? "reportedly-erased" : "hidden" };
  });
  const ofPolicies = (await needs.policyProgress.sources.holders.list(collection, signal)).map(
    ({ nodeId, report }): Holder => {
      const named = { collection, nodeId, name: needs.federation.names.of(nodeId) };
      if (items.length === 0 || report === undefined) return { ...named, state: "unknown" };
      if (report.overruled) return { ...named, state: "overruled" };
      return { ...named, state: isErasedHere && !report.keeps ? "reportedly-erased" : "hidden" };
    },
  );
  // A policy can have become a mirror.
  return [...ofMirrors, ...ofPolicies.filter(({ nodeId }) => !holders.some((one) => one.nodeId === nodeId))];
}

async function backupsOf(
  { backups, logger }: FeatureNeeds,
  hashes: readonly string[],
  signal: AbortSignal,
): Promise<TakedownRecord["backups"]> {
  if (backups === undefined) return { state: "not-configured", names: [] };
  try {
    const within = anySignal([signal, AbortSignal.timeout(BUCKET_SEARCH_MS)]);
    const { isInBucket, names } = await backups.withFiles(hashes, within);
    return { state: isInBucket ? "kept" : "none", names: [...names] };
  } catch (error) {
    signal.throwIfAborted();
    // The error is only logged, because it can name the bucket, which the administrator of a collection need not know.
    logger.warn({ err: error }, "cannot search the backups for the record of a takedown");
    return { state: "unknown", names: [] };
  }
}
