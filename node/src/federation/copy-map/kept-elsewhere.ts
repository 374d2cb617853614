/** Finds the files of which another archive has a verified copy, before this archive deletes its own. */
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { KeptElsewhere } from "./copy-map-service.ts";
import { evidenceOf } from "./evidence.ts";
import type { Holder } from "./holder.ts";
import type { HolderClient } from "./holder-client.ts";
import type { MappedCollection } from "./mapped-collection.ts";

const RESPONSE_MS = 3_000;

/**
 * A holder that has just failed is still current in the map, so a mirror counts only the holders that respond now. Other
 * collections rely on the map, because a takedown must not wait for a peer.
 *
 * @param nowMs - monotonic
 */
export async function keptElsewhere(
  collection: MappedCollection,
  client: Pick<HolderClient, "lists">,
  nowMs: number,
  signal: AbortSignal,
): Promise<KeptElsewhere> {
  const limit = anySignal([signal, AbortSignal.timeout(RESPONSE_MS)]);
  /** By holder: what has changed since its stored list. */
  const news = new Map<string, { readonly isReset: boolean; readonly states: ReadonlyMap<string, string> }>();
  const ask = async (holder: Holder): Promise<void> => {
    const { peer, cursor: since } = holder;
    if (collection.config.mirror === undefined) return void news.set(peer, { isReset: false, states: new Map() });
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
