/** Runs commands on the folder of a stopped node, while holding the folder's lock. */
import { lockDataFolder } from "../../archive/storage/data-lock.ts";
import type { OperationInput, OperationName, OperationResult } from "../../features/operations.ts";
import { OPERATIONS } from "../../features/operations.ts";
import { invokeOnStopped } from "./stopped-parts.ts";

/** @throws {OperationError} @throws {IdentityError} @throws {StartError} `DATA_UNUSABLE` */
export async function runOnStoppedNode<N extends OperationName>(
  dataDir: string,
  name: N,
  input: OperationInput<N>,
): Promise<OperationResult<N>> {
  using _lock = lockDataFolder(dataDir);
  await using opened = new AsyncDisposableStack();
  return (await invokeOnStopped(OPERATIONS[name], dataDir, input, opened)) as OperationResult<N>;
}
