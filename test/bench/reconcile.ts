/** Bench `reconcile`: two collections of a million files compared, for several numbers of differences: messages, bytes, and processor time of each side. */
import { randomFillSync } from "node:crypto";
import { ItemSet, type Items } from "../../node/src/federation/sync/reconcile/item-set.ts";
import { answer, firstMessage, processReply } from "../../node/src/federation/sync/reconcile/reconcile.ts";
import { ID_BYTES, RECONCILE_LIMITS } from "../../node/src/protocol/reconcile-message.ts";
import { table } from "./table.ts";

const SIZE = Number(process.env["BENCH_ITEMS"] ?? 1_000_000);
/** One every ten seconds. */
const STEP_S = 10;
const FIRST_S = 1_400_000_000;

function items(size: number, timeOf: (at: number) => number): Items {
  return {
    times: Float64Array.from({ length: size }, (_, at) => timeOf(at)),
    ids: randomFillSync(new Uint8Array(size * ID_BYTES)),
  };
}

const anywhere = (): number => FIRST_S + Math.floor(Math.random() * SIZE) * STEP_S;
const latest = (at: number): number => FIRST_S + (SIZE + at) * STEP_S;

function cpuMsSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

function compare(requester: ItemSet, responder: ItemSet) {
  let messages = 0;
  let bytes = 0;
  let requesterMs = 0;
  let responderMs = 0;
  let found = 0;
  const timed = <T>(work: () => T): readonly [T, number] => {
    const before = process.cpuUsage();
    const result = work();
    return [result, cpuMsSince(before)];
  };
  const [first, firstMs] = timed(() => firstMessage(requester));
  requesterMs += firstMs;
  for (let message: Uint8Array | undefined = first; message !== undefined; messages += 1) {
    const sent: Uint8Array = message;
    const [response, responseMs] = timed(() => answer(responder, sent, RECONCILE_LIMITS.messageBytes));
    const [result, resultMs] = timed(() => processReply(requester, response, RECONCILE_LIMITS.messageBytes));
    bytes += sent.length + response.length;
    found += result.theirs.length;
    responderMs += responseMs;
    requesterMs += resultMs;
    message = result.reply;
  }
  return { messages, bytes, requesterMs, responderMs, found };
}

export async function run(): Promise<void> {
  const before = process.cpuUsage();
  const common = items(SIZE, (at) => FIRST_S + at * STEP_S);
  const base = ItemSet.of(common);
  base.fingerprint(0, SIZE);
  const buildMs = cpuMsSince(before);
  const rows: (string | number)[][] = [];
  for (const [size, where, timeOf] of [
    [0, "nowhere", latest],
    [1, "anywhere", anywhere],
    [100, "anywhere", anywhere],
    [100, "the latest", latest],
    [10_000, "anywhere", anywhere],
    [10_000, "the latest", latest],
  ] as const) {
    const other = ItemSet.of(common);
    other.add(items(size, timeOf));
    // Warms up the JIT compiler.
    compare(base, other);
    const { messages, bytes, requesterMs, responderMs, found } = compare(base, other);
    if (found !== size) throw new Error(`${found} of ${size} differences were found`);
    rows.push([size, where, messages, bytes, size === 0 ? "" : bytes / size, requesterMs, responderMs]);
  }
  const head = ["differences", "where", "round trips", "bytes", "bytes each", "requester CPU ms", "responder CPU ms"];
  console.log(table(head, rows));
  console.log(`\nBuilding the set of ${SIZE} files took ${Math.round(buildMs)} ms of processor time.`);
}
