/** Creates the service by which the members of an archive share its journal. */

import { markedRange } from "../../archive/catalog/journal-page.ts";
import { type IngestLinesDeps, ingestLines, ingestMissing } from "../../archive/ingest/ingest-lines.ts";
import { recover } from "../../archive/ingest/recovery.ts";
import { type RecoveryParts, recoveryDeps } from "../../archive/ingest/recovery-deps.ts";
import type { VolumeWatch } from "../../archive/ingest/volume-watch.ts";
import { damageError } from "../../archive/journal-fixity/damaged-lines.ts";
import type { JournalFixity } from "../../archive/journal-fixity/journal-fixity.ts";
import type { JournalService } from "../../archive/services/journal-service.ts";
import type { FileEvents } from "../../archive/storage/file-events.ts";
import type { WithdrawalCounts } from "../../archive/withdrawals/withdrawal-counts.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { FullText } from "./full-text.ts";

/** A few hundred lines. */
const PAGE_BYTES = 64 * 1024;

interface SharedJournalParts extends Omit<RecoveryParts, "report"> {
  readonly fullText: Pick<FullText, "withdrew">;
  readonly fileEvents: Pick<FileEvents, "notify">;
  readonly withdrawalCounts: Pick<WithdrawalCounts, "add">;
  readonly volume: Pick<VolumeWatch, "watch">;
  readonly journalFixity: Pick<JournalFixity, "repairRange">;
  readonly logger: Pick<Logger, "error">;
}

export function sharedJournal(parts: SharedJournalParts): JournalService {
  const { index, volume, journalFixity } = parts;
  return {
    place: async (signal) => {
      // Left by a `take` that failed before reaching the catalog. New lines can only be appended at the end of the
      // journal.
      const isUnfinished = (await index.unread(1, signal)).length > 0;
      if (isUnfinished) await volume.watch(() => recover(takingParts(parts, signal), signal));
      const { bytes } = await index.read("journalPlace", undefined as never, signal);
      // With a wrong mark, other members would take this journal for another one.
      await journalFixity.repairRange(markedRange(bytes), signal);
      return index.read("journalPlace", undefined as never, signal);
    },
    page: async (after, signal) => {
      const range = { start: markedRange(after.bytes).start, end: after.bytes + PAGE_BYTES };
      const damaged = await journalFixity.repairRange(range, signal);
      const page = await index.read("journalPage", { after, maxBytes: PAGE_BYTES }, signal);
      if (page === undefined) {
        if (damaged.some(({ start }) => start < after.bytes)) throw damageError(damaged);
        return undefined;
      }
      // Only lines that begin within the range have been checked.
      const checked = page.lines.subarray(0, page.lines.indexOf(10, PAGE_BYTES - 1) + 1 || undefined);
      const first = damaged.find(({ end }) => end > after.bytes);
      if (first !== undefined && first.start <= after.bytes) throw damageError(damaged);
      return { ...page, lines: checked.subarray(0, first && first.start - after.bytes) };
    },
    take: (lines, fetch, signal) => volume.watch(() => ingestLines(takingParts(parts, signal), lines, fetch, signal)),
    ingestMissing: async (entry, fetch, signal) => {
      const { bytes: journalEnd } = await index.read("journalPlace", undefined as never, signal);
      await volume.watch(() => ingestMissing(takingParts(parts, signal), { entry, journalEnd }, fetch, signal));
    },
  };
}

function takingParts(parts: SharedJournalParts, signal: AbortSignal): IngestLinesDeps {
  const { blobs, index, fullText, logger } = parts;
  const report: RecoveryParts["report"] = (event) => {
    if (event.kind === "lost") logger.error(event, "a file of the primary cannot be read here");
  };
  const recovering = recoveryDeps({ ...parts, report }, signal);
  return {
    ...recovering,
    blobs,
    follow: (lines) => index.follow(lines),
    edit: async (edits, journalEnd) => {
      await recovering.edit(edits, journalEnd);
      parts.fileEvents.notify();
    },
    skip: async (journalEnd) => {
      await recovering.skip(journalEnd);
      parts.fileEvents.notify();
    },
    restore: (files) => recovering.restore(files).finally(() => parts.fileEvents.notify()),
    withdraw: async (withdrawal, journalEnd) => {
      await recovering.withdraw(withdrawal, journalEnd);
      parts.withdrawalCounts.add(withdrawal.collection, "files");
      fullText.withdrew();
      parts.fileEvents.notify();
    },
  };
}
