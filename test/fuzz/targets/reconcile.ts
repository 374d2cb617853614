/** Set reconciliation messages: rejected, or answered by either side within the size limit. */
import { hash } from "node:crypto";
import { ItemSet } from "../../../node/src/federation/sync/reconcile/item-set.ts";
import { answer, firstMessage, processReply } from "../../../node/src/federation/sync/reconcile/reconcile.ts";
import { ReconcileError } from "../../../node/src/protocol/errors.ts";
import { type FuzzTarget, mustHold, plainSeeds, unlessRefused } from "../target.ts";

const MAX_BYTES = 4_096;
const setOf = (name: string, size: number): ItemSet =>
  ItemSet.of({
    times: Float64Array.from({ length: size }, (_, at) => Math.floor(at / 3) * 2 ** 20),
    ids: new Uint8Array(Buffer.concat(Array.from({ length: size }, (_, at) => hash("sha256", name + at, "buffer")))),
  });
const own = setOf("own", 700);
const other = setOf("other", 500);
const few = setOf("few", 20);

export const reconcile: FuzzTarget = {
  watched: /\/node\/src\//,
  seeds: () => {
    const first = [own, other, few, setOf("", 0)].map(firstMessage);
    return plainSeeds([...first, ...first.map((message) => answer(own, message, MAX_BYTES))]);
  },
  words: [
    Uint8Array.of(0x61),
    Uint8Array.of(0, 0, 1),
    Uint8Array.of(0, 0, 2),
    Uint8Array.of(0xff, 0xff, 0x7f),
    "\u0000",
  ],
  maxCpuMs: 1_000,
  exercise: (bytes) => {
    for (const set of [own, few]) {
      const told = unlessRefused(ReconcileError, () => answer(set, bytes, MAX_BYTES));
      mustHold(told === undefined || told.length <= MAX_BYTES, "an answer that is too long");
      const heard = unlessRefused(ReconcileError, () => processReply(set, bytes, MAX_BYTES));
      mustHold((heard?.reply?.length ?? 0) <= MAX_BYTES, "a request that is too long");
      mustHold((heard?.ours ?? 0) <= set.size, "more files than there are");
    }
  },
};
