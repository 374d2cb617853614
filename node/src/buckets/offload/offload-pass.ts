/** One pass over the bucket: it sends and deletes what has changed, and then frees space on the volume. */
import type { ArchiveServices } from "../../archive/archive.ts";
import { isFolderFull } from "../../archive/bucket/errors.ts";
import { openBucket } from "../../archive/bucket/open-bucket.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { BucketCopies } from "./bucket-copies.ts";
import type { BucketProgress } from "./bucket-progress.ts";
import type { Postponements } from "./follow-commits.ts";
import type { OffloadMetrics } from "./metrics.ts";
import type { RunningDeletions } from "./running-deletions.ts";
import { noteFolder } from "./take-over-bucket.ts";
import type { UnsentFiles } from "./unsent-files.ts";
import { volumeSpace } from "./volume-space.ts";

/** The time limit for uploading, and for freeing space, in one pass. */
const LIMIT_MS = 60_000;

export interface PassParts {
  readonly config: NodeConfig;
  readonly place: ObjectStoreConfig;
  readonly services: Pick<ArchiveServices, "stored" | "holdings" | "offloads" | "history">;
  readonly postponements?: Postponements;
  readonly deletions: RunningDeletions;
  readonly unsent: UnsentFiles;
  readonly sink: OffloadMetrics;
  readonly logger: Logger;
}

/** Runs one pass. @returns whether more can be done soon */
export type OffloadPass = (signal: AbortSignal) => Promise<boolean>;

export async function createPass(parts: PassParts, state: BucketProgress, lifetime: AbortSignal): Promise<OffloadPass> {
  const { config, place, services, sink, postponements, deletions: running } = parts;
  // A full volume must not keep the pass from freeing it. The next start writes the note.
  await noteFolder(config.dataDir, state.stored.folder).catch((err: unknown) =>
    parts.logger.warn({ err }, "cannot note the folder of the bucket for read replicas"),
  );
  await running.expectEarlier(lifetime);
  const { waiting, remember } = state;
  // Loaded lazily: most nodes have no bucket.
  const [{ findLost }, { deleteReturned, followCommits }, { evictFiles: makeRoom }, { sendCopied }] = await Promise.all(
    [import("./find-lost.ts"), import("./follow-commits.ts"), import("./evict-files.ts"), import("./send-copied.ts")],
  );
  return async (signal) => {
    await using opened = await openCopies(parts, state.stored.folder);
    const { copies } = opened;
    const isMoreLost = await findLost({ ...services, copies, isTimeUp: clock() }, signal);
    const listing = await state.beginPass(opened.bucket, signal);
    const isTimeUp = clock();
    const { sent, deleted } = state.stored;
    const evict = async (): Promise<boolean> => {
      const lacking = (await volumeSpace(config.dataDir, place)).bytesToEvict;
      if (lacking <= 0) return false;
      const atRisk = [await running.hashes(signal), await waiting.filesAtRisk(signal)];
      const staying = { has: (hash: string) => atRisk.some((hashes) => hashes.has(hash)) };
      return makeRoom({ ...services, copies, staying, freed: sink.freed, isTimeUp: clock() }, lacking, signal);
    };
    const deps = { ...services, copies, postponements, waiting, running, listing, remember, isTimeUp };
    const following = followCommits(deps, state.stored, signal);
    const progress = await following.catch(async (error: unknown) => {
      // The files that a full folder has already can still make room for uploads.
      if (isFolderFull(error)) await evict();
      throw error;
    });
    await state.settle((after, upTo) => deleteReturned(deps, after, upTo, signal));
    await state.endPass(!isTimeUp());
    if (progress.sent === sent && progress.deleted === deleted) await copies.probe(signal);
    await parts.unsent.sendRepaired({ ...services, copies, isTimeUp }, signal);
    const isMore = (await sendCopied({ ...services, copies, isTimeUp }, signal)) || isTimeUp() || isMoreLost;
    return (await evict()) || isMore || state.isAwaitingSuccessor;
  };
}

export interface OpenCopies extends AsyncDisposable {
  readonly bucket: Awaited<ReturnType<typeof openBucket>>;
  readonly copies: BucketCopies;
}

export async function openCopies(
  { place, services, logger, sink, unsent }: PassParts,
  folder: string,
): Promise<OpenCopies> {
  const { BucketCopies } = await import("./bucket-copies.ts");
  const bucket = await openBucket(place, services.offloads.access);
  return {
    bucket,
    copies: new BucketCopies({ bucket, folder, stored: services.stored, sent: sink.sent, unsent: unsent.note, logger }),
    [Symbol.asyncDispose]: () => bucket[Symbol.asyncDispose](),
  };
}

/** Starts a timer. The result reports whether the pass is out of time. */
function clock(): () => boolean {
  const end = AbortSignal.timeout(LIMIT_MS);
  return () => end.aborted;
}
