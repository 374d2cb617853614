/** The component that keeps the archive's files in a bucket, and on the volume as many of them as fit. */

import type { StoredFiles } from "../../archive/archive.ts";
import type { AdminObjectStore } from "../../contract/admin/admin-api.ts";
import type { ObjectStoreConfig } from "../../contract/config/config-schema.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { ArchiveFile } from "./bucket-copies.ts";
import { BucketProbe } from "./bucket-probe.ts";
import { BucketProgress, type BucketProgressParts, leftoversOf } from "./bucket-progress.ts";
import { reasonOf } from "./errors.ts";
import type { OffloadMetrics } from "./metrics.ts";
import { checkObject } from "./object-check.ts";
import { createPass, type OffloadPass, type OpenCopies, openCopies, type PassParts } from "./offload-pass.ts";
import { type OffloadStateParts, readOffloadState } from "./offload-state.ts";
import { UnsentFiles } from "./unsent-files.ts";

export interface OffloadingParts
  extends OffloadStateParts,
    Pick<BucketProgressParts, "members" | "beforeComparison">,
    Pick<PassParts, "services" | "postponements" | "deletions" | "logger"> {
  /** Called only when there is a bucket. */
  readonly metrics: () => OffloadMetrics;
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
  /** See `BucketProgress.mayFormerDelete`. */
  readonly mayFormerDelete: () => boolean;
  readonly refusalProblem: () => string | undefined;
  /** See `leftoversOf`. It does not ask the bucket. */
  readonly leftovers: (signal: AbortSignal) => ReturnType<typeof leftoversOf>;
}

/** Interval between passes when no file arrives: files may have been withdrawn, and other programs use the volume too. */
const INTERVAL_MS = 60_000;
/** Interval while files that should be evicted are being indexed. */
const SOON_MS = 2_000;
/** Retry delay after a failure. */
const AGAIN_MS = 15_000;
const NAME = "object store";

export function createOffloading(parts: OffloadingParts): Offloading {
  const { objectStore } = parts.config;
  if (objectStore !== undefined) return offloadingTo(objectStore, parts);
  return {
    name: NAME,
    status: () => undefined,
    recover: async () => false,
    has: async () => false,
    check: (hash, signal, isComplete) => parts.services.stored.check(hash, signal, isComplete),
    isUnmerged: () => false,
    mayFormerDelete: () => false,
    refusalProblem: () => undefined,
    leftovers: async () => undefined,
    start: async () => undefined,
    stop: async () => undefined,
  };
}

function offloadingTo(objectStore: ObjectStoreConfig, parts: OffloadingParts): Offloading {
  const { logger } = parts;
  const metrics = parts.metrics();
  const passParts = { ...parts, place: objectStore, sink: metrics, unsent: new UnsentFiles(logger) };
  const lifetime = new AbortController();
  const { signal } = lifetime;
  let status: AdminObjectStore = {};
  let following: Promise<void> = Promise.resolve();
  const changing = new Semaphore();
  let progress: BucketProgress | undefined;
  /** Stays open, because the fixity pass asks for each file. */
  let ofChecks: Promise<OpenCopies> | undefined;

  // A pass can wait for a slow service for minutes before it fails.
  const probe = new BucketProbe({
    objectStore,
    ...parts,
    nextChange: () => parts.services.holdings.nextChange(),
    changed: () => measure(),
  });
  const current = (): AdminObjectStore => (probe.status.isWell === false ? probe.status : status);
  const measure = (): void => metrics.checked(current().isWell === true);

  const reportResult = (error: unknown): void => {
    const message = error === undefined ? undefined : reasonOf(error);
    if (message !== undefined && message !== status.message) {
      logger.error(
        { err: error },
        "the bucket of the object store cannot be used; files stay on the volume until it can",
      );
    }
    status = message === undefined ? { isWell: true } : { isWell: false, message };
    measure();
  };
  const follow = async (): Promise<void> => {
    let runPass: OffloadPass | undefined;
    while (!signal.aborted) {
      const next = parts.services.holdings.nextChange();
      let pauseMs = AGAIN_MS;
      let fileChange = new Promise<void>(() => undefined);
      try {
        progress ??= new BucketProgress(parts, await readOffloadState(parts));
        runPass ??= await createPass(passParts, progress, signal);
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
    name: NAME,
    status: current,
    recover: async (file, requested) => {
      const { folder } = await readOffloadState(parts);
      await using opened = await openCopies(passParts, folder);
      const mark = await opened.copies.checked(file, anySignal([signal, requested]));
      return mark !== undefined && (await parts.services.offloads.offload(file.hash, mark));
    },
    has: async (hash, requested) => {
      const { folder } = await readOffloadState(parts);
      await using opened = await openCopies(passParts, folder);
      return (await opened.copies.find(hash, anySignal([signal, requested]))) !== undefined;
    },
    check: async (hash, requested, isComplete) => {
      if (!(await parts.services.stored.check(hash, requested, isComplete))) return false;
      const state = progress?.stored ?? (await readOffloadState(parts));
      const within = anySignal([signal, requested]);
      const copies = async () => {
        ofChecks ??= openCopies(passParts, state.folder).catch((error: unknown) => {
          ofChecks = undefined;
          throw error;
        });
        return (await ofChecks).copies;
      };
      const turn = () => changing.acquire("", within);
      return checkObject({ ...parts, progress: state, copies, turn, isComplete: isComplete === true }, hash, within);
    },
    isUnmerged: () => progress?.isUnmerged === true,
    mayFormerDelete: () => progress?.mayFormerDelete === true,
    refusalProblem: () => progress?.waiting.refusalProblem,
    leftovers: async (requested) => leftoversOf(parts, await readOffloadState(parts), requested),
    start: async () => {
      following = follow();
      await probe.start();
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await following;
      await (await ofChecks?.catch(() => undefined))?.[Symbol.asyncDispose]();
      await probe.stop();
    },
  };
}
