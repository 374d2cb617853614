/** The reconciliation thread. For a million files it needs one second to prepare, and 42 MB. */

import { threadMain } from "../../../platform/threads/this-thread.ts";
import { handleCalls } from "../../../platform/threads/worker-calls.ts";
import { ReconcileError } from "../../../protocol/errors.ts";
import { RECONCILE_LIMITS } from "../../../protocol/reconcile-message.ts";
import type { InventoryCalls } from "./inventories.ts";
import { ItemSet } from "./item-set.ts";
import { answer, firstMessage, processReply } from "./reconcile.ts";

function unlessInvalid<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof ReconcileError) return undefined;
    throw error;
  }
}

export const main = await threadMain(() => {
  const { messageBytes } = RECONCILE_LIMITS;
  const sets = new Map<string, ItemSet>();

  /** @throws in a thread that has replaced a lost one, which must not report the collection as empty */
  function setOf(collection: string): ItemSet {
    const set = sets.get(collection);
    if (set === undefined) throw new Error(`the list of files of ${collection} was lost: try again`);
    return set;
  }

  const calls: InventoryCalls = {
    update: ({ collection, isFresh, added, removed }) => {
      if (isFresh && !sets.has(collection)) sets.set(collection, new ItemSet());
      const set = setOf(collection);
      if (isFresh) set.clear();
      set.remove(new Set(removed));
      set.add(added);
    },
    size: (collection) => setOf(collection).size,
    first: (collection) => firstMessage(setOf(collection)),
    answer: ({ collection, message }) =>
      unlessInvalid(() => {
        const before = process.threadCpuUsage();
        const reply = answer(setOf(collection), message, messageBytes);
        const { user, system } = process.threadCpuUsage(before);
        return { message: reply, cpuMs: (user + system) / 1_000 };
      }),
    processReply: ({ collection, message }) =>
      unlessInvalid(() => processReply(setOf(collection), message, messageBytes)),
  };

  handleCalls(() => calls, { name: "reconciliation" });
});
