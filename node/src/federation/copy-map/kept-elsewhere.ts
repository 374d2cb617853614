/** Finds the files of which another archive has a verified copy, before this archive deletes its own. */
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { KeptElsewhere } from "./copy-map-service.ts";
import { evidenceOf } from "./evidence.ts";
import type { Holder } from "./holder.ts";
import type { HolderClient } from "./holder-client.ts";
import type { MappedCollection } from "./mapped-collection.ts";

const RESPONSE_MS = { own: 2_000, mirror: 3_000 } as const;

/**
 * Asks the holders of a collection which files they keep now, and returns a function that picks, from given files, those with a
 * verified copy elsewhere. The stored copy map is not enough, because it still lists a holder that has just failed or removed
 * its copy.
 *
 * If this archive owns the collection, the stored map is used without asking in two cases: for holders with a mirror of it,
 * because mirrors follow the owner's removal anyway, and for the preview of a removal, which must not delay a takedown.
 *
 * @param nowMs - the present time on the monotonic clock
 */
export async function keptElsewhere(
  collection: MappedCollection,
  client: Pick<HolderClient, "lists">,
  { isPreview, nowMs }: { readonly isPreview: boolean; readonly nowMs: number },
  signal: AbortSignal,
): Promise<KeptElsewhere> {
  const isOwn = collection.config.mirror === undefined;
  const limit = anySignal([signal, AbortSignal.timeout(RESPONSE_MS[isOwn ? "own" : "mirror"])]);
  /**
   * By the holder's node id: the files whose state (such as `verified`) differs from the list stored for that holder in the
   * copy map. With `isReset`, `states` replaces that list. A holder without a complete answer gets no entry, so its copies do
   * not count.
   */
  const news = new Map<string, { readonly isReset: boolean; readonly states: ReadonlyMap<string, string> }>();
  const ask = async (holder: Holder): Promise<void> => {
    const { peer, cursor: since } = holder;
    if (isOwn && (isPreview || !holder.isSameName)) return void news.set(peer, { isReset: false, states: new Map() });
    const asking = client.lists(peer, [{ ...collection.refFor(holder), ...(since && { since }) }]);
    const [page] = (await unlessAborted(asking, limit).catch(() => undefined)) ?? [];
    if (page?.status !== "held" || page.more) return;
    news.set(peer, { isReset: page.reset, states: new Map(page.entries.map(({ hash, state }) => [hash, state])) });
  };
  const responding = collection.states().filter(({ state }) => state === "current" || state === "reading");
  await Promise.all(responding.map(({ holder }) => ask(holder)));
  return async (hashes) => {
    const kept = [...(await evidenceOf(collection, hashes, nowMs))].filter(([hash, { verified, unreliable }]) =>
      [...news].some(([peer, { isReset, states }]) =>
        isReset || states.has(hash) ? states.get(hash) === "verified" && !unreliable.has(peer) : verified.has(peer),
      ),
    );
    return new Set(kept.map(([hash]) => hash));
  };
}
