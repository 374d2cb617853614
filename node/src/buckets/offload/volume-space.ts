/** Compares the free space of the volume with the share that `objectStore.freePercent` keeps free. */
import { statfs } from "node:fs/promises";
import type { ObjectStoreConfig } from "../../contract/config/config-schema.ts";

const FREE_PERCENT = 20;
/** Extra space to free, so that the files are not listed again for every new file. */
const LEEWAY_PERCENT = 2;

export interface VolumeSpace {
  /** The share that should stay free. */
  readonly keptFreeBytes: number;
  /** Free beyond that share; negative when less is free. */
  readonly spareBytes: number;
  /** To be evicted; 0 when enough is free. */
  readonly bytesToEvict: number;
}

export async function volumeSpace(
  dataDir: string,
  { freePercent = FREE_PERCENT }: Pick<ObjectStoreConfig, "freePercent">,
): Promise<VolumeSpace> {
  const { blocks, bavail, bsize } = await statfs(dataDir);
  const share = (percent: number): number => (blocks * bsize * percent) / 100;
  const spareBytes = bavail * bsize - share(freePercent);
  const bytesToEvict = spareBytes < 0 ? share(LEEWAY_PERCENT) - spareBytes : 0;
  return { keptFreeBytes: share(freePercent), spareBytes, bytesToEvict };
}
