/** The cache for downloads and build results. Runs before `npm install`. */
import { homedir } from "node:os";
import { join } from "node:path";

/** `ARCHIVE_CACHE`, or ~/.cache/archive-operator. */
export const CACHE = process.env.ARCHIVE_CACHE ?? join(homedir(), ".cache", "archive-operator");

/** Programs of the cluster: binaries, and links to `kube`. */
export const BIN = join(CACHE, "bin");
