/** What the other parts of a node use of collection records: those that it stores, and fetching them from peers. */

import type { CollectionImage } from "../../../archive/collections/collection-images.ts";
import type { CollectionChange } from "../../../protocol/collection-feed.ts";
import type { CollectionOffer, HistoryPart, HolderReport } from "../../../protocol/collection-messages.ts";
import type {
  CollectionRecord,
  CollectionRef,
  SignedCollectionRecord,
  SignedNotice,
} from "../../../protocol/collection-record.ts";
import type { Pulled } from "../../documents/document-follower.ts";
import type { FeedState } from "./feed-state.ts";
import type { KnownLineages } from "./known-lineages.ts";

export interface StoredRecord {
  /** Verified. Its feed and its image are stored too. */
  readonly record: CollectionRecord;
  /** A later version no longer admits this archive. The mirror must show nothing, and pass files only to the owner. */
  readonly isRevoked: boolean;
  readonly revokedBy?: SignedNotice | undefined;
  /**
   * The owner may have undone the removals in this part, so a consent in advance does not erase for them. It is the whole
   * of a record from another holder, until the owner responds.
   */
  readonly unconfirmed?: HistoryPart | undefined;
  /** See `displacedBy`. */
  readonly displaced?: readonly SignedCollectionRecord[] | undefined;
}

type FileLookup = (ref: CollectionRef, hashes: readonly string[], signal: AbortSignal) => Promise<ReadonlySet<string>>;

/** In the journal, so read replicas have them too. `ref.owner` is the id in the mirror entry, even if the owner moved. */
export interface CollectionRecords {
  /** The same object until it changes. */
  readonly get: (ref: CollectionRef) => StoredRecord | undefined;
  /** The last record that this archive signed for a collection of its own. There is none before a peer asks for it. */
  readonly own: (collection: string) => CollectionRecord | undefined;
  readonly lineages: KnownLineages;
  /** Called synchronously after any record has changed, and when the archive has started. @returns unsubscribes */
  readonly onChange: (listener: () => void) => () => void;
  /**
   * The latest change of each subject, in pages and in no order that matters. Applying one twice is harmless.
   *
   * @param since - `feed.head` of the record that was applied last; all subjects if the feed does not contain it
   */
  readonly changes: (
    ref: CollectionRef,
    record: CollectionRecord,
    since: string | undefined,
    signal: AbortSignal,
  ) => AsyncIterable<readonly CollectionChange[]>;
  /** Whether the feed of the stored record contains the block with this hash. */
  readonly hasBlock: (ref: CollectionRef, hash: string, signal: AbortSignal) => Promise<boolean>;
  /** The files that the feed lists after the block `since`, withdrawn or not; all if it does not contain that block. */
  readonly listedFiles: (
    ref: CollectionRef,
    since: string | undefined,
    signal: AbortSignal,
  ) => AsyncIterable<readonly string[]>;
  /** Those of the hashes that the stored record lists as files of the collection, and has neither withdrawn nor replaced. */
  readonly signedFiles: FileLookup;
  /** Those that it has withdrawn or replaced. */
  readonly withdrawnFiles: FileLookup;
  /** Whether the withdrawal of a file is in the `unconfirmed` part of the stored record. */
  readonly isUnconfirmed: (ref: CollectionRef, file: string, signal: AbortSignal) => Promise<boolean>;
  /** Of the stored record. The object may advance to later ones. */
  readonly feed: (ref: CollectionRef, signal: AbortSignal) => Promise<FeedState>;
  /** The feed of a record whose blocks are stored, such as a displaced one. @throws {RecordError} */
  readonly readFeed: (ref: CollectionRef, record: CollectionRecord, signal: AbortSignal) => Promise<FeedState>;
  /** The image of the stored record, accepted by `checkImage`. */
  readonly image: (ref: CollectionRef, signal: AbortSignal) => Promise<CollectionImage | undefined>;
  /** Deletes the record with its feed and image. */
  readonly remove: (ref: CollectionRef) => Promise<void>;
}

export interface PullOptions {
  /** Name of the local collection. The owner lists it in `mirrors` of its record. */
  readonly local?: string;
  /** For the owner. The result is outdated when it changes. */
  readonly report?: () => HolderReport;
  readonly signal: AbortSignal;
}

/** Both throw `PeerError`, or `RecordError` if a response is invalid or the peer cannot respond yet. */
export interface CollectionClient {
  /**
   * The collections that this archive may hold: the peer's own, and those that it mirrors (`owner` is another node).
   *
   * @returns `undefined` if the peer is of a release without mirrors
   */
  readonly offers: (peer: string, signal: AbortSignal) => Promise<readonly CollectionOffer[] | undefined>;
  /** Fetches a newer record with its feed and image from the owner or a holder, verifies it, and stores it. */
  readonly pull: (peer: string, ref: CollectionRef, options: PullOptions) => Promise<Pulled>;
}
