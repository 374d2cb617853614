/** Steps of the tests that erase pages. */
import { expect } from "vitest";
import type { OperationInput } from "../../../node/src/features/operations.ts";
import type { ErasureStatus } from "../../../node/src/model/takedowns/page-erasure.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

interface Archive {
  readonly place: Pick<SyncNode, "ask">;
}

export const erase = ({ place }: Archive, address = "", more: Partial<OperationInput<"erase-page">> = {}) =>
  place.ask("erase-page", { collection: "default", address, reason: "court order", ...more });

/** Waits until the erasure has this state, and exactly these kinds of obstacles. */
export function untilErasure(
  { place }: Archive,
  { collection, id }: Pick<ErasureStatus, "collection" | "id">,
  state: ErasureStatus["state"],
  ...kinds: readonly string[]
): Promise<ErasureStatus> {
  const look = async () => {
    const status = await place.ask("erasure-show", { collection, id });
    const found = [status.state, ...status.obstacles.map(({ kind }) => kind).sort()];
    expect(found, JSON.stringify(status)).toEqual([state, ...kinds]);
    return status;
  };
  return waitUntil(`the erasure to be ${state}`, look, { deadlineMs: 180_000, everyMs: 500 });
}
