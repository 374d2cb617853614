/**
 * Decides in which folder of the bucket a node keeps its files. No two nodes share one, because each deletes what it
 * withdrew. Pure.
 */
import { endsOf, movesTo, type SignedMove } from "../../contract/identity/moves.ts";
import type { Progress } from "./follow-commits.ts";

/** In the file `object-store.json`. */
export interface OffloadState extends Progress {
  /** In the bucket. It is named after the identity that the node had when it began to use it. */
  readonly folder: string;
  /** A former primary may write to the bucket, or need objects in it. When that ends, all files are compared again. */
  readonly isUnmerged?: boolean;
  /** Deletions may be left from a former primary. True from a promotion or merge until a pass has carried out all. */
  readonly hasInherited?: boolean;
  /** Withdrawn files before `deleted` may still have objects, so a start compares all files again. */
  readonly hasWaiting?: boolean;
  /** No upload can still bring back the object of a file that was withdrawn up to this position. */
  readonly settled?: { readonly epoch: string; readonly sequence: number } | undefined;
}

export interface Identity {
  readonly nodeId: string;
  /** The identity moves that led to it. */
  readonly moves: readonly SignedMove[];
}

/**
 * Keeps the folder recorded on the volume if it is this node's. If the volume is a copy of another node's, this node
 * starts in its own folder.
 *
 * @param noted - recorded before the first upload, whereas `state` is written after it
 */
export function inOwnFolder(state: OffloadState | undefined, identity: Identity, noted?: string): OffloadState {
  const possible = possibleFolders(identity);
  if (state !== undefined && possible.includes(state.folder)) return state;
  const folder = possible.find((one) => one === noted) ?? folderOf(identity.nodeId);
  const begun = { folder, epoch: "", sent: 0, deleted: 0 };
  return state?.isUnmerged === true ? { ...begun, isUnmerged: true } : begun;
}

/** The folders that a primary with this identity may use, beginning with that of its current node id. */
export function possibleFolders({ nodeId, moves }: Identity): readonly string[] {
  return [nodeId, ...movesTo(nodeId, moves).map((move) => endsOf(move).old)].map(folderOf);
}

/**
 * Which of the possible folders a lost volume has used. The fullest one may be that of an identity from which an earlier
 * restore has copied the files, so the recorded one takes precedence.
 */
export function lastUsed<T extends { readonly folder: string; readonly objects: { readonly size: number } }>(
  possible: readonly T[],
  recorded: string | undefined,
): T {
  const fullest = possible.reduce((most, one) => (one.objects.size > most.objects.size ? one : most));
  return possible.find(({ folder, objects }) => folder === recorded && objects.size > 0) ?? fullest;
}

export const folderOf = (nodeId: string): string => `warcs/${nodeId}/`;
