/** Runs a command on a data folder: through the running node if there is one, otherwise in this process. */
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { isLockedByOtherProcess } from "../archive/storage/data-lock.ts";
import { StartError } from "../platform/config/errors.ts";
import type { CommandName, CommandParams, CommandResults } from "../start/control/commands.ts";
import { callRunningNode } from "../start/control/control-client.ts";

/** How long to wait for a node that is starting or stopping: it has the lock, but no socket. */
const BUSY_MS = 20_000;
const BUSY_PAUSE_MS = 250;

/** @throws {StartError} `BAD_USAGE` */
export function dataFolderOf(data: string | undefined): string {
  if (data === undefined) throw new StartError("BAD_USAGE", { reason: "--data DIR is missing" });
  return resolve(data);
}

/** @throws {ControlError} @throws {IdentityError} @throws {StartError} `DATA_UNUSABLE` */
export function commandOn<C extends CommandName>(
  dataDir: string,
  name: C,
  params: CommandParams<C>,
): Promise<CommandResults[C]> {
  return onNodeOrLocally(
    () => callRunningNode(dataDir, name, params),
    async () => {
      // Loaded lazily, because loading it takes several times as long as a request to a running node.
      const { runOnStoppedNode } = await import("./stopped-node.ts");
      return runOnStoppedNode(dataDir, name, params);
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
