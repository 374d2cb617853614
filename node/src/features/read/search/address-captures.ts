/** Finds the latest captures of an address that was typed as a query, here and at the peers. */

import { withoutTracking } from "../../../archive/captures/tracking-parameters.ts";
import type { Reader, Search, ViewReader } from "../../../archive/reader.ts";
import type { MissingArchive } from "../../../archive/services/archive-outcomes.ts";
import type { NamedCapture } from "../../../archive/services/raw-capture-service.ts";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { allCaptures } from "../../../model/captures/listed-captures.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { withScheme } from "../../../web/requests/archived-url.ts";
import { isAddress } from "./typed-address.ts";

export interface AddressCaptures {
  /** `holder` names a peer. */
  readonly addresses: readonly (NamedCapture & { readonly holder?: string | undefined })[];
  readonly missing?: readonly MissingArchive[];
}

export async function addressCaptures(search: Search, reader: Reader, signal: AbortSignal): Promise<AddressCaptures> {
  if (!isAddress(search.q)) return { addresses: [] };
  const typed = withScheme(search.q.trim()).replace(/#.*/s, "");
  // A look-up cannot select the collections of peers.
  const peers = search.scope === "local" || search.named !== undefined ? undefined : reader.peers();
  for (const url of new Set([typed, withoutTracking(typed)])) {
    const own = search.collections.map((name) => latestHere(reader.local(name), url, signal));
    const addresses = (await Promise.all([...own, peers ? latestAtPeers(peers, url, signal) : []])).flat();
    if (addresses.length > 0) return { addresses, missing: peers?.missingArchives() ?? [] };
  }
  return { addresses: [], missing: peers?.missingArchives() ?? [] };
}

async function latestHere(view: ViewReader, url: string, signal: AbortSignal): Promise<AddressCaptures["addresses"]> {
  const query = { url, matchType: "exact", fields: "url,timestamp", sort: "reverse", limit: "1" } as const;
  const latest = await allCaptures(view, query, signal);
  return latest.map(({ url: recorded, timestamp }) => ({ collection: view.name, url: recorded, timestamp }));
}

async function latestAtPeers(
  view: ViewReader,
  url: string,
  signal: AbortSignal,
): Promise<AddressCaptures["addresses"]> {
  await using latest = await view.nearest(timestampOf(new Date()), url, signal, "record");
  if (latest === undefined) return [];
  return [
    { collection: ALL_ARCHIVES, url: latest.url, timestamp: latest.timestamp, holder: view.nameOf(latest.heldBy) },
  ];
}
