/** Runs a command on a data folder: through the running node if there is one, otherwise in this process. */
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isLockedByOtherProcess } from "../archive/storage/data-lock.ts";
import type { CallOptions } from "../client/client.ts";
import type { OperationInput, OperationName, OperationResult } from "../features/operations.ts";
import { commandVariables } from "../platform/config/env.ts";
import { badUsage } from "../platform/config/errors.ts";
import { callStrictly } from "../start/control/control-client.ts";

/** How long to wait for a node that is starting or stopping: it has the lock, but no socket. */
const BUSY_MS = 20_000;
const BUSY_PAUSE_MS = 250;

/** For commands that cannot use a server. @throws {StartError} `BAD_USAGE` */
export function dataFolderOf(option: string | undefined): string {
  const { data, server } = commandVariables();
  const folder = option ?? data;
  if (folder !== undefined) return resolve(folder);
  const note = server === undefined ? "" : ": this command works on the data folder, and cannot use ARCHIVE_SERVER";
  throw badUsage(`--data DIR is missing${note}`);
}

/** @throws {OperationError} @throws {IdentityError} @throws {StartError} `DATA_UNUSABLE` */
export function commandOn<C extends OperationName>(
  dataDir: string,
  name: C,
  params: OperationInput<C>,
  { onRemovedCopies, onLackingReplicas }: CallOptions = {},
): Promise<OperationResult<C>> {
  return onNodeOrLocally(
    async () => {
      const response = await callStrictly(dataDir, name, params);
      if (response?.removedCopies !== undefined) onRemovedCopies?.(response.removedCopies);
      if (response?.lackingReplicas !== undefined) onLackingReplicas?.(response.lackingReplicas);
      return response;
    },
    async () => {
      // Loaded lazily, because loading it takes several times as long as a request to a running node.
      const { runOnStoppedNode } = await import("./stopped/stopped-parts.ts");
      return (await runOnStoppedNode(dataDir, name, params)) as OperationResult<C>;
    },
  );
}

/**
 * Sends a request to the node that runs on a folder, or does the work directly if none is running.
 *
 * @param ask - returns `undefined` when no node responds
 * @param locally - takes the folder's lock
 */
export async function onNodeOrLocally<T>(
  ask: () => Promise<{ readonly result: T } | undefined>,
  locally: () => Promise<T>,
): Promise<T> {
  const deadline = Date.now() + BUSY_MS;
  for (;;) {
    const response = await ask();
    if (response !== undefined) return response.result;
    try {
      return await locally();
    } catch (error) {
      if (!isLockedByOtherProcess(error) || Date.now() > deadline) throw error;
    }
    await delay(BUSY_PAUSE_MS);
  }
}
