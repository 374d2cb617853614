/** Decides which of the files that a source lists a mirror copies. */
import type { HoldingQueries } from "../../../archive/archive.ts";
import type { MirrorTarget } from "../policies/plan.ts";
import type { PlacedFilesParts } from "../replication/placed-files.ts";
import { COPY, type Placement } from "../replication/placement.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import type { DueItem } from "../wanted/calls.ts";
import type { WantedStore } from "../wanted/store.ts";
import type { MirrorSource } from "./mirror-source.ts";

const UNSIGNED: Placement = { kind: "left-out", reason: "unsigned" };
const NOT_SELECTED: Placement = { kind: "left-out", reason: "not-selected" };
/** The source is asked again, because restrictions end and holders become custodians. */
const WITHHELD: Placement = { ...NOT_SELECTED, waitMs: 3_600_000 };

export interface MirrorChoiceParts {
  readonly peer: string;
  readonly collection: string;
  readonly mirror: MirrorTarget;
  readonly mirrors: Pick<MirrorSource, "signedFiles">;
  readonly holdings: Pick<HoldingQueries, "heldOf">;
  readonly store: Pick<WantedStore, "call">;
  readonly lists: Pick<PeerLists, "select">;
  /** Absent unless the mirror is divided. */
  readonly byCopies: PlacedFilesParts["decide"] | undefined;
}

/**
 * A file must be signed by the owner. Then it is copied if revisit records need it, or if it is within the mirror's
 * limits and assigned to this node.
 *
 * @returns one placement per file; `undefined` while there is too little information to decide
 * @throws {SyncError} {@link StorageError} what the calls throw; the signal's reason
 */
export async function chooseMirrorFiles(
  parts: MirrorChoiceParts,
  items: readonly DueItem[],
  signal: AbortSignal,
): Promise<readonly Placement[] | undefined> {
  const { collection, byCopies } = parts;
  const decided = new Map<string, Placement>();
  const open = () => items.filter(({ hash }) => !decided.has(hash));
  const hashes = () => open().map(({ hash }) => hash);
  // The attempt to fetch a file that is here counts it as held.
  for (const hash of await parts.holdings.heldOf(collection, hashes(), signal)) decided.set(hash, COPY);
  const inRecord = await parts.mirrors.signedFiles(collection, hashes(), signal);
  for (const hash of hashes()) if (!inRecord.has(hash)) decided.set(hash, UNSIGNED);
  const signed = hashes();
  for (const [hash, placement] of await outsideLimits(parts, signed, signal)) decided.set(hash, placement);
  const rest = open();
  const placements = byCopies === undefined || rest.length === 0 ? [] : await byCopies(rest);
  if (placements === undefined) return undefined;
  for (const [at, { hash }] of rest.entries()) decided.set(hash, placements[at] ?? COPY);
  // Read last, so that an original that was found during the calls above is not left out.
  for (const hash of await parts.store.call("originalsAmong", { collection, hashes: signed })) decided.set(hash, COPY);
  return items.map(({ hash }) => decided.get(hash) ?? COPY);
}

/** The placements of the files that a limited mirror leaves out, by hash. */
async function outsideLimits(
  { peer, mirror, lists }: MirrorChoiceParts,
  hashes: string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, Placement>> {
  if (mirror.limits === undefined) return new Map();
  const { sites, from, to } = mirror.limits;
  if (sites?.length === 0) return new Map(hashes.map((hash) => [hash, NOT_SELECTED]));
  const limits = { ...(sites && { sites: [...sites] }), ...(from && { from }), ...(to && { to }) };
  const { selected, restricted } = await lists.select(peer, { collection: mirror.remote, hashes, ...limits }, signal);
  const others = hashes.filter((hash) => !selected.has(hash));
  return new Map(others.map((hash) => [hash, restricted.has(hash) ? WITHHELD : NOT_SELECTED]));
}
