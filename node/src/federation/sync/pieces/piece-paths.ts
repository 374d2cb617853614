/**
 * Chooses the file that pieces are written to. Two peers may sign different piece lists, and which one is right is
 * unknown until the file is complete. Pieces of the second list therefore go into a copy, so that a lying peer cannot
 * destroy what others sent, even while those are offline.
 */
import { constants, copyFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { partPath } from "../../../archive/storage/part-file.ts";
import { isSameList, type SignedList, storedPieces } from "./piece-file.ts";

export function piecesPath(folder: string, of: string): string {
  return join(folder, `${of}.pieces`);
}

export function disputedPath(folder: string, of: string): string {
  return join(folder, `${of}.disputed.pieces`);
}

/** Matches the names of all files in the folder that belong to a transfer; the first group is the hash. */
export const TRANSFER_FILE = /^([0-9a-f]{64})\.(?:part|pieces|disputed\.pieces)$/;

/** Removes all partial downloads of a file. */
export async function removeParts(folder: string, of: string): Promise<void> {
  for (const path of [partPath, piecesPath, disputedPath]) await rm(path(folder, of), { force: true });
}

/**
 * @param checkRoom - called with the size of a copy before it is made
 * @returns the path for pieces of this list
 */
export async function choosePiecesPath(
  folder: string,
  list: SignedList,
  checkRoom: (bytes: number) => Promise<void>,
): Promise<string> {
  const first = piecesPath(folder, list.hash);
  const second = disputedPath(folder, list.hash);
  const kept = await storedPieces(first, list.hash);
  if (kept === undefined || isSameList(kept.list, list)) return first;
  const disputed = await storedPieces(second, list.hash);
  if (disputed !== undefined && isSameList(disputed.list, list)) return second;
  await checkRoom(kept.list.size);
  await copyFile(first, second, constants.COPYFILE_FICLONE);
  return second;
}

/**
 * Removes the file if its piece list has been disproved. Pieces of another list are kept, because a peer that can
 * complete them may return.
 */
export async function removeDisproved(path: string, of: string): Promise<void> {
  if ((await storedPieces(path, of)) === undefined) await rm(path, { force: true });
}
