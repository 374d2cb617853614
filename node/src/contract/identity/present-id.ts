/** Compares node ids across changes of keys. Pure. */

/** The node id that an archive has now. */
export type PresentNodeId = string & { readonly "~source"?: "present" };

/** Who wrote a node id down: a user, this archive, or a peer. */
export type IdSource = "setting" | "state" | "document";

/**
 * A node id that the archive may have replaced since. The type checker refuses to compare it with a present one, or with
 * one from another source, until `presentId` has translated it. Both types accept a plain string.
 */
export type RecordedId<Source extends IdSource> = string & { readonly "~source"?: Source };

export type PresentId = (nodeId: string) => PresentNodeId;

/** For writing an id down, and for a comparison that means one key and not its archive. */
export const literalId = (nodeId: string): string => nodeId;

/** Where no moves are known. */
export const sameId: PresentId = (nodeId) => nodeId;

/** The test whether a list has a node, under any of its ids. */
export function isAmong(nodeIds: readonly string[], presentId: PresentId): (nodeId: string) => boolean {
  const present = new Set(nodeIds.map((nodeId) => presentId(nodeId)));
  return (nodeId) => present.has(presentId(nodeId));
}
