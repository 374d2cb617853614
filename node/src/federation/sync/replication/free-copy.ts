/**
 * Frees a copy that enough peers keep. The peers first prove that they have the file and promise to keep it. The whole
 * operation takes minutes at most, so no promise is older than an hour when the copy is deleted.
 */
import { messageOf } from "../../../contract/coded-error.ts";
import { shortId } from "../../../contract/identity/peer-name.ts";
import { CopyError } from "./errors.ts";
import type { Promises } from "./promises.ts";

export interface FreeCopyParts {
  readonly promises: Pick<Promises, "leave">;
  /** Node ids. */
  readonly peers: () => readonly string[];
  /**
   * Whether the peer is explicitly trusted. Promises of other peers do not count: one owner can run any number of them.
   */
  readonly isTrusted: (peer: string) => boolean;
  readonly nameOf?: ((peer: string) => string) | undefined;
  /**
   * Audits a peer and obtains its promise to keep the file.
   *
   * @returns false if it does not have the file
   * @throws {Error} with a message that explains why the peer does not count
   */
  readonly obtainPromise: (peer: string, hash: string, signal: AbortSignal) => Promise<boolean>;
  /** Deletes the local copy and records the peers that keep the file. */
  readonly deleteCopy: (holders: readonly string[]) => Promise<void>;
}

const REASON_CHARS = 120;

/**
 * @param minCopies - how many peers must keep the file
 * @returns node ids of those that promised it
 * @throws {CopyError} {@link StorageError} the signal's reason
 */
export async function freeCopy(
  { promises, peers, isTrusted, obtainPromise, deleteCopy, nameOf = shortId }: FreeCopyParts,
  { hash, minCopies }: { readonly hash: string; readonly minCopies: number },
  signal: AbortSignal,
): Promise<readonly string[]> {
  using _leaving = await promises.leave(hash);
  const holders: string[] = [];
  const reasons: string[] = [];
  let unclear = 0;
  // The documents can list a node twice, under its previous and its current id.
  for (const peer of new Set(peers().filter(isTrusted))) {
    if (holders.length >= minCopies) break;
    try {
      if (await obtainPromise(peer, hash, signal)) holders.push(peer);
      else reasons.push(`${nameOf(peer)}: it does not have it`);
    } catch (error) {
      signal.throwIfAborted();
      unclear += 1;
      const reason = messageOf(error);
      reasons.push(`${nameOf(peer)}: ${reason.slice(0, REASON_CHARS)}`);
    }
  }
  if (holders.length < minCopies) {
    throw new CopyError("TOO_FEW_COPIES", { hash, needed: minCopies, found: holders.length, unclear, reasons });
  }
  await deleteCopy(holders);
  return holders;
}
