/** Looks for archive files in a data folder. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { SampleFile } from "../clients/uploads.ts";

export const isOnVolume = (dataDir: string, { sha256 }: Pick<SampleFile, "sha256">): boolean =>
  existsSync(join(dataDir, "blobs/sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256));
