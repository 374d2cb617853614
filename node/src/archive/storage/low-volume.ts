/** Reports a nearly full volume in the admin status, so that the operator can grow it. */
import { statfsSync } from "node:fs";
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";

/** Less than the fifth that an archive with a bucket keeps free by itself. */
const LOW_SHARE = 0.15;
/** The default of `objectStore.freePercent`, which the operator does not change. */
const KEPT_FREE_SHARE = 0.2;

export function lowVolume({ dataDir, limits, objectStore }: NodeConfig): Pick<AdminStatus, "lowVolumeBytes"> {
  try {
    const { bavail, bfree, blocks, bsize } = statfsSync(dataDir);
    const sizeBytes = blocks * bsize;
    // As in `df`, blocks that the file system reserves count neither as used nor as free.
    const usableBytes = (blocks - bfree + bavail) * bsize;
    const thresholdBytes = lowBelowBytes(usableBytes, limits.reserveBytes, objectStore !== undefined);
    return bavail * bsize < thresholdBytes ? { lowVolumeBytes: sizeBytes } : {};
  } catch {
    return {};
  }
}

/**
 * A cache fills the volume up to the share that it keeps free, and that share includes the reserve. If the reserve is
 * larger, uploads are refused before anything is evicted, so the volume has to grow like one without a bucket.
 */
export function lowBelowBytes(sizeBytes: number, reserveBytes: number, hasObjectStore: boolean): number {
  const lowBytes = LOW_SHARE * sizeBytes;
  const isKeptFree = hasObjectStore && reserveBytes < KEPT_FREE_SHARE * sizeBytes;
  return isKeptFree ? Math.max(lowBytes, reserveBytes) : lowBytes + reserveBytes;
}
