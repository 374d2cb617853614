/** The operations that apply journal lines which the catalog lacks: at startup, and in a read replica. */
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { Edit } from "../catalog/journal.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import type { IngestService } from "./ingest-service.ts";
import type { RecoveryDeps, RecoveryEvent } from "./recovery.ts";

export interface RecoveryParts {
  readonly blobs: BlobStore;
  readonly index: CaptureIndex;
  readonly ingest: IngestService;
  readonly edited: (edits: readonly Edit[]) => void;
  readonly report: (event: RecoveryEvent) => void;
}

const UNREAD_PER_CALL = 1_000;

export function recoveryDeps(
  { blobs, index, ingest, edited, report }: RecoveryParts,
  signal: AbortSignal,
): RecoveryDeps {
  return {
    unsettled: () => blobs.unsettled(),
    holds: (hash) => index.read("holds", hash, signal),
    unread: () => index.unread(UNREAD_PER_CALL, signal),
    withdraw: async (withdrawal, journalEnd) => {
      await index.withdraw({ withdrawal, journalEnd });
    },
    edit: async (edits, journalEnd) => {
      await index.edit({ edits, journalEnd });
      edited(edits);
    },
    restore: (files) => ingest.replay(files, signal),
    skip: (journalEnd) => index.skip(journalEnd, signal),
    lists: async ({ collection, hash, filename }) => {
      const listed = await index.read("blob", { collection, hash }, signal);
      return listed !== undefined && listed.reason === undefined && listed.filename === filename;
    },
    exists: (hash) => blobs.locations.has(hash),
    report,
  };
}
