/**
 * Finds a path for the control socket. Operating systems allow only about a hundred bytes for it. When the data
 * folder's path is longer, the socket is reached through a symbolic link in the folder for temporary files, which
 * exists only while the socket is bound or connected to.
 */

import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { dataFiles } from "../../platform/config/data-files.ts";

/** The lowest limit of current systems: macOS allows 104 bytes including the terminating zero, Linux 108. */
const MAX_PATH_BYTES = 103;

export function socketFile(dataDir: string): string {
  return dataFiles(dataDir).controlSocket;
}

/** @param use - receives a socket path within the length limit, valid only during the call */
export async function withSocketPath<T>(dataDir: string, use: (path: string) => Promise<T>): Promise<T> {
  const direct = socketFile(dataDir);
  if (Buffer.byteLength(direct) <= MAX_PATH_BYTES) return use(direct);
  const folder = await mkdtemp(join(tmpdir(), "archive-node-"));
  try {
    const link = join(folder, "d");
    await symlink(dataDir, link);
    return await use(socketFile(link));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** The one path of the socket that is not a command. Its result is an {@link ApiAccess}. */
export const API_ACCESS_PATH = "/api-access";

/** How a command on this machine reaches the node's HTTP API, which receives uploads. */
export interface ApiAccess {
  readonly url: string;
  readonly caFile: string;
  readonly tokenFile: string;
}
