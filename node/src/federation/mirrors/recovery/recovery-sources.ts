/** Asks the backups and the holders what they keep of deleted content. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { BackedUp, BackupSource } from "../../../archive/trash-and-expiry/backup-source.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { Recovered } from "../../../model/collections/restore-status.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { CollectionOffer } from "../../../protocol/collection-messages.ts";
import { beforeDeletion, knownHolders, trustedMirrors } from "../../../protocol/collection-record.ts";
import { RecordError } from "../records/errors.ts";
import type { RestorerParts } from "./collection-restorer.ts";
import type { Returning } from "./returning-files.ts";

export interface DeletedContentParts extends RestorerParts {
  readonly services: RestorerParts["services"] & Pick<ArchiveServices, "collections" | "blobs">;
  readonly backups: BackupSource;
  /** The peers that are connected and support mirrors. */
  readonly connected: () => readonly string[];
  readonly nameOf: (nodeId: string) => string;
}

export type Offer = CollectionOffer & { readonly peer: string };

export interface InBackups extends Pick<Recovered, "backupProblem"> {
  readonly backedUp: ReadonlyMap<string, BackedUp>;
}

/** How long holders have to respond, for a list and for a recovery. */
export const ASK_MS = { list: 3_000, recover: 15_000 } as const;

export const refusal = (collection: string, reason: string) =>
  new RecordError("RECOVERY_REFUSED", { collection, reason });

export const notInBackups = ({ backupProblem }: InBackups, what: string): string =>
  backupProblem === undefined ? `no backup has ${what}` : `the backups cannot be read (${backupProblem})`;

export const NO_HOLDER = "no trusted peer that responds keeps a mirror of it; connect a holder, and try again";

/** A bucket that is down must not block the other sources. */
export function searchBackups(
  parts: DeletedContentParts,
  wanted: Parameters<BackupSource["find"]>[0],
  signal: AbortSignal,
): Promise<InBackups> {
  return parts.backups.find(wanted, signal).then(
    (backedUp) => ({ backedUp }),
    (error: unknown) => ({ backedUp: new Map(), backupProblem: messageOf(error) }),
  );
}

/** What the connected peers and these ones keep of this archive's collections, as far as they are trusted. */
export async function offersOf(
  parts: DeletedContentParts,
  peers: readonly string[],
  waitMs: number,
  signal: AbortSignal,
): Promise<readonly Offer[]> {
  const { calls, connected, isTrusted, ownIds } = parts;
  const waiting = anySignal([signal, AbortSignal.timeout(waitMs)]);
  const ask = async (peer: string) => {
    const offers = (await calls.offers(peer, waiting).catch(() => undefined)) ?? [];
    return offers.flatMap((offer) => (ownIds().includes(offer.owner) ? { ...offer, peer } : []));
  };
  return (await Promise.all([...new Set([...peers, ...connected()])].filter(isTrusted).map(ask))).flat();
}

/** @returns the holders that respond, and as sources also the other mirrors, which may return later */
export async function holdersOf(parts: DeletedContentParts, collection: string, signal: AbortSignal) {
  const { store, current } = parts;
  const own = store.own(collection);
  const last = own && beforeDeletion(own);
  const all = await offersOf(parts, last ? knownHolders(last).map(current) : [], ASK_MS.recover, signal);
  const offers = all.filter((offer) => offer.collection === collection);
  const named = new Map([
    ...(last ? trustedMirrors(last) : []).map((mirror) => [current(mirror.node_id), mirror.collection] as const),
    ...offers.map(({ peer, local }) => [peer, local] as const),
  ]);
  const sources: Returning["sources"] = Array.from(named, ([peer, local]) => ({ peer, collection: local }));
  return { offers, sources };
}
