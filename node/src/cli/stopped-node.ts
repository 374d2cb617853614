/** Runs commands on the folder of a stopped node, while holding the folder's lock. */
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { OPERATIONS } from "../features/operations.ts";
import type { Name, Params, Result } from "../start/control/operation-types.ts";
import { invokeOnStopped } from "./stopped/stopped-parts.ts";

/** @throws {ControlError} @throws {IdentityError} @throws {StartError} `DATA_UNUSABLE` */
export async function runOnStoppedNode<N extends Name>(dataDir: string, name: N, input: Params<N>): Promise<Result<N>> {
  using _lock = lockDataFolder(dataDir);
  await using opened = new AsyncDisposableStack();
  return (await invokeOnStopped(OPERATIONS[name], dataDir, input, opened)) as Result<N>;
}
