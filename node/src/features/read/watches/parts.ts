/** What the parts of the watch service read. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AccessScope } from "../../../archive/catalog/access.ts";
import type { CaptureReader, StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { MatchListing } from "../../../search/match-listing.ts";
import type { UpgradeTime } from "./upgrade-time.ts";

export type HeldCapture = StoredCapture & { readonly collection: string };

export interface WatchParts extends Pick<ArchiveServices, "search" | "captures" | "texts"> {
  readonly index: CaptureReader;
  readonly scopeOf: (collection: string) => AccessScope | undefined;
  readonly matches: MatchListing;
  readonly upgradeTime: Pick<UpgradeTime, "ms" | "store">;
  readonly monotonicMs: () => number;
  /** Whether any of the files is a copy that an erasure has made. */
  readonly hasCopies: (collection: string, hashes: readonly string[], signal: AbortSignal) => Promise<boolean>;
  /** When readers could first see a capture, RFC 3339. */
  readonly availableAt: (
    capture: Pick<HeldCapture, "collection" | "timestamp" | "hash">,
    signal: AbortSignal,
  ) => Promise<string>;
}
