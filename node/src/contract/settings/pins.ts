/** Marks the declared sources and crawls whose collection is only a default. The node keeps the first one that each gets. */

export const PINNED_KINDS = ["sources", "crawls"] as const;
export type PinnedKind = (typeof PINNED_KINDS)[number];

export interface Pinnable {
  readonly name: string;
  readonly collection: string;
  /** Present if `collection` is a default: the key under which the node stores its first choice. */
  readonly pin?: string;
}

export const pinOf = (kind: PinnedKind, name: string): string => `${kind}/${name}`;
