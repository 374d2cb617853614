/** What a request reads: one collection, or all that the caller may read, treated as one. */
import type { ArchiveOutcomes } from "./archive-outcomes.ts";

export interface View {
  /** The first path segment of the view. */
  readonly name: string;
  /** Names of the local collections. */
  readonly collections: readonly string[];
  /** On whose behalf peers are also queried; absent: peers are not queried. */
  readonly audience: Audience | undefined;
  /** Narrows the peers that are queried to the trusted ones or the other members of groups, or to one, whose failure is then an error. */
  readonly peers?: { readonly kind: "trusted" | "unapproved-members"; readonly nodeId?: string };
  /**
   * Whether the other holders of divided collections are queried: those of mirrors, or for replay in a browser also
   * those that policies name. Absent: none, as for requests of peers.
   */
  readonly holders?: "of-mirrors" | "of-all";
  /** Which Memento and CDX archives are also queried: all, or the one that `name` stands for. Absent: none. */
  readonly otherArchives?: "all" | "named" | undefined;
  /**
   * Set for replay in a browser: the header `Accept` of its request. It gets the variant that was recorded for such a
   * request, and another capture in place of any that cannot be read.
   */
  readonly accept?: string;
  /** Tells apart the captures of one second in this archive: only that with this digest in the index is opened. */
  readonly digest?: string;
  /** Set for the CDX API, which also lists the notes of crawlers. */
  readonly withNotes?: true;
  /** Set if a CDX listing of several addresses is to begin at this sort key. */
  readonly firstKey?: string;
  /** Captures are opened in place of this URL, so whatever would hide a capture of it hides them too. */
  readonly requestedUrl?: string | undefined;
  /** Each look-up adds who has answered. A narrowed view shares it. */
  readonly outcomes?: ArchiveOutcomes;
}

/** What this archive itself holds of one collection. */
export function localView(collection: string): View {
  return { name: collection, collections: [collection], audience: undefined };
}

/** A Memento or CDX archive, as readers know it. */
export interface ShownArchive {
  /** The `heldBy` of its captures. */
  readonly id: string;
  readonly name: string;
  /** Name of the view that has only its captures. */
  readonly view: string;
}

/** `member`: a user who may see Federation collections; `public`: anyone. */
export type Audience = "public" | "member";
