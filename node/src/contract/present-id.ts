/** Compares node ids across changes of keys. Pure. */

/** The node id that a peer has now. Settings and records may name it by one that it had before. */
export type PresentId = (nodeId: string) => string;

/** Where no moves are known. */
export const sameId: PresentId = (nodeId) => nodeId;

/** The test whether a list has a node, under any of its ids. */
export function isAmong(nodeIds: readonly string[], presentId: PresentId): (nodeId: string) => boolean {
  const present = new Set(nodeIds.map((nodeId) => presentId(nodeId)));
  return (nodeId) => present.has(presentId(nodeId));
}
