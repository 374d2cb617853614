/** The component that keeps the archive's files in a bucket, and on the volume as many of them as fit. */

import type { ArchiveServices, StoredFiles } from "../../archive/archive.ts";
import { isFolderFull } from "../../archive/bucket/errors.ts";
import { openBucket } from "../../archive/bucket/open-bucket.ts";
import type { AdminObjectStore } from "../../contract/admin/admin-api.ts";
import type { NodeConfig, ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists } from "../../platform/files/durable-file.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { ArchiveFile } from "./bucket-copies.ts";
import { BucketProbe } from "./bucket-probe.ts";
import { BucketProgress, type BucketProgressParts, leftoversOf } from "./bucket-progress.ts";
import { reasonOf } from "./errors.ts";
import type { Postponements } from "./follow-commits.ts";
import type { OffloadMetrics } from "./metrics.ts";
import { checkObject } from "./object-check.ts";
import { type Identity, inOwnFolder, type OffloadState } from "./own-folder.ts";
import type { RunningDeletions } from "./running-deletions.ts";
import { noteFolder } from "./take-over-bucket.ts";
import { UnsentFiles } from "./unsent-files.ts";
import { volumeSpace } from "./volume-space.ts";

export interface OffloadingParts extends Pick<BucketProgressParts, "members" | "beforeComparison"> {
  readonly config: NodeConfig;
  readonly services: Pick<ArchiveServices, "stored" | "holdings" | "offloads" | "history">;
  readonly identity: () => Identity;
  readonly postponements?: Postponements;
  readonly deletions: RunningDeletions;
  /** Called only when there is a bucket. */
  readonly metrics: () => OffloadMetrics;
  readonly logger: Logger;
}

export interface Offloading extends Component {
  /** `undefined` when all files are on the volume. */
  readonly status: () => AdminObjectStore | undefined;
  /**
   * Switches a file to being read from the bucket, if its local copy is damaged or its object was replaced with the
   * same bytes.
   *
   * @returns false when the bucket does not have its bytes, or there is none
   * @throws what the bucket, the index and the volume throw
   */
  readonly recover: (file: ArchiveFile, signal: AbortSignal) => Promise<boolean>;
  /** Whether the bucket has the object of a file. @throws what the bucket throws */
  readonly has: (hash: string, signal: AbortSignal) => Promise<boolean>;
  /** Like `StoredFiles.check`, but a file that is read from the volume must have its object too. See `checkObject`. */
  readonly check: StoredFiles["check"];
  /** Whether deletions wait for a former primary. False until the first pass has begun. */
  readonly isUnmerged: () => boolean;
  /** See `leftoversOf`. It does not ask the bucket. */
  readonly leftovers: (signal: AbortSignal) => ReturnType<typeof leftoversOf>;
}

/**
 * Interval between passes when no file arrives: files may have been withdrawn, and other programs use the volume too.
 * Also the time limit for uploading, and for freeing space, in one pass.
 */
const INTERVAL_MS = 60_000;
/** Interval while files that should be evicted are being indexed. */
const SOON_MS = 2_000;
/** Retry delay after a failure. */
const AGAIN_MS = 15_000;

export function createOffloading(parts: OffloadingParts): Offloading {
  const { config, logger } = parts;
  const { objectStore } = config;
  const metrics = objectStore === undefined ? undefined : parts.metrics();
  const lifetime = new AbortController();
  const { signal } = lifetime;
  let status: AdminObjectStore | undefined = objectStore && {};
  let following: Promise<void> = Promise.resolve();
  const unsent = new UnsentFiles(logger);
  const changing = new Semaphore();
  let progress: BucketProgress | undefined;
  /** Stays open, because the fixity pass asks for each file. */
  let ofChecks: ReturnType<typeof openCopies> | undefined;

  // A pass can wait for a slow service for minutes before it fails.
  const probe =
    objectStore &&
    new BucketProbe({
      objectStore,
      ...parts,
      nextChange: () => parts.services.holdings.nextChange(),
      changed: () => measure(),
    });
  const current = (): AdminObjectStore | undefined => (probe?.status.isWell === false ? probe.status : status);
  const measure = (): void => metrics?.checked(current()?.isWell === true);

  const reportResult = (error: unknown): void => {
    const message = error === undefined ? undefined : reasonOf(error);
    if (message !== undefined && message !== status?.message) {
      logger.error(
        { err: error },
        "the bucket of the object store cannot be used; files stay on the volume until it can",
      );
    }
    status = message === undefined ? { isWell: true } : { isWell: false, message };
    measure();
  };
  const follow = async (place: ObjectStoreConfig, sink: OffloadMetrics): Promise<void> => {
    let runPass: OffloadPass | undefined;
    while (!signal.aborted) {
      const next = parts.services.holdings.nextChange();
      let pauseMs = AGAIN_MS;
      let fileChange = new Promise<void>(() => undefined);
      try {
        progress ??= new BucketProgress(parts, await readOffloadState(parts));
        runPass ??= await createPass(place, { ...parts, sink, unsent }, progress, signal);
        using _turn = await changing.acquire();
        pauseMs = (await runPass(signal)) ? SOON_MS : INTERVAL_MS;
        fileChange = next;
        reportResult(undefined);
      } catch (error) {
        if (!signal.aborted) reportResult(error);
      }
      await unlessAborted(fileChange, anySignal([signal, AbortSignal.timeout(pauseMs)])).catch(() => undefined);
    }
  };
  return {
    name: "object store",
    status: current,
    recover: async (file, requested) => {
      if (objectStore === undefined || metrics === undefined) return false;
      const { folder } = await readOffloadState(parts);
      await using opened = await openCopies(objectStore, { ...parts, sink: metrics, unsent }, folder);
      const mark = await opened.copies.checked(file, anySignal([signal, requested]));
      return mark !== undefined && (await parts.services.offloads.offload(file.hash, mark));
    },
    has: async (hash, requested) => {
      if (objectStore === undefined || metrics === undefined) return false;
      const { folder } = await readOffloadState(parts);
      await using opened = await openCopies(objectStore, { ...parts, sink: metrics, unsent }, folder);
      return (await opened.copies.find(hash, anySignal([signal, requested]))) !== undefined;
    },
    check: async (hash, requested, isComplete) => {
      const isIntact = await parts.services.stored.check(hash, requested, isComplete);
      if (!isIntact || objectStore === undefined || metrics === undefined) return isIntact;
      const state = progress?.stored ?? (await readOffloadState(parts));
      const within = anySignal([signal, requested]);
      const copies = async () => {
        ofChecks ??= openCopies(objectStore, { ...parts, sink: metrics, unsent }, state.folder).catch(
          (error: unknown) => {
            ofChecks = undefined;
            throw error;
          },
        );
        return (await ofChecks).copies;
      };
      const turn = () => changing.acquire("", within);
      return checkObject({ ...parts, progress: state, copies, turn }, hash, within);
    },
    isUnmerged: () => progress?.isUnmerged === true,
    leftovers: async (requested) => objectStore && leftoversOf(parts, await readOffloadState(parts), requested),
    start: async () => {
      if (objectStore !== undefined && metrics !== undefined) following = follow(objectStore, metrics);
      await probe?.start();
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await following;
      await (await ofChecks?.catch(() => undefined))?.[Symbol.asyncDispose]();
      await probe?.stop();
    },
  };
}

/** Runs one pass. @returns whether more can be done soon */
type OffloadPass = (signal: AbortSignal) => Promise<boolean>;

type PartsWithSink = OffloadingParts & { readonly sink: OffloadMetrics; readonly unsent: UnsentFiles };

async function createPass(
  place: ObjectStoreConfig,
  parts: PartsWithSink,
  state: BucketProgress,
  lifetime: AbortSignal,
): Promise<OffloadPass> {
  const { config, services, sink, postponements, deletions: running } = parts;
  // A full volume must not keep the pass from freeing it. The next start writes the note.
  await noteFolder(config.dataDir, state.stored.folder).catch((err: unknown) =>
    parts.logger.warn({ err }, "cannot note the folder of the bucket for read replicas"),
  );
  await running.expectEarlier(lifetime);
  const { waiting, remember } = state;
  // Loaded lazily: most nodes have no bucket.
  const [{ findLost }, { followCommits }, { evictFiles: makeRoom }, { sendCopied }] = await Promise.all([
    import("./find-lost.ts"),
    import("./follow-commits.ts"),
    import("./evict-files.ts"),
    import("./send-copied.ts"),
  ]);
  return async (signal) => {
    await using opened = await openCopies(place, parts, state.stored.folder);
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
    await state.endPass(!isTimeUp());
    if (progress.sent === sent && progress.deleted === deleted) await copies.probe(signal);
    await parts.unsent.sendRepaired({ ...services, copies, isTimeUp }, signal);
    const isMore = (await sendCopied({ ...services, copies, isTimeUp }, signal)) || isTimeUp() || isMoreLost;
    return (await evict()) || isMore || state.isAwaitingSuccessor;
  };
}

export async function readOffloadState({
  config,
  identity,
}: Pick<OffloadingParts, "config" | "identity">): Promise<OffloadState> {
  const text = await readIfExists(dataFiles(config.dataDir).objectStore);
  return inOwnFolder(text === undefined ? undefined : (JSON.parse(text) as OffloadState), identity());
}

async function openCopies(place: ObjectStoreConfig, { services, logger, sink, unsent }: PartsWithSink, folder: string) {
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
  const end = AbortSignal.timeout(INTERVAL_MS);
  return () => end.aborted;
}
