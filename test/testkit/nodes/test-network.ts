/**
 * Whole nodes in the test's process, with a clock that the test can advance. Deadlines of I/O, worker threads, the checks
 * of TLS certificates and other processes keep the machine's time.
 */

import { addPeer } from "../clients/running-node.ts";
import { NetworkClock } from "../clocks/network-clock.ts";
import { WaitTimeoutError, waitUntil } from "../wait-until.ts";
import { untilProcessIdle } from "./idle-process.ts";
import { startTestNode } from "./node-in-process.ts";
import { nodeProgram } from "./node-program.ts";
import type { TestNode, TestNodeOptions } from "./test-node.ts";

const UNIT_MS = { s: 1_000, m: 60_000 };

type Duration = `${number}${keyof typeof UNIT_MS}`;
type Nodes<N extends number, All extends TestNode[] = []> = All["length"] extends N
  ? All
  : Nodes<N, [...All, TestNode]>;

export interface TestNetwork<N extends number = 0> extends AsyncDisposable {
  readonly nodes: Nodes<N>;
  /** Waits until the nodes have nothing to do but wait for a timer or for another process. */
  readonly idle: () => Promise<void>;
  /** Skips from one timer of background work to the next, and lets the nodes become idle after each. */
  readonly advance: (duration: Duration) => Promise<void>;
  /** For long periods: skips them at once, so that each timer runs only once, and lets the nodes become idle. */
  readonly skipDays: (days: number) => Promise<void>;
  /** Like `waitUntil`, but advances the clock by a second between the checks. Skipped time counts towards the deadline. */
  readonly until: typeof waitUntil;
}

let isInUse = false;

/**
 * Starts nodes that are each other's peers. Nodes that the test starts later with `startTestNode` have the same clock,
 * and must stop before the network does.
 */
export async function testNetwork<N extends number>(
  count: N,
  options: Omit<TestNodeOptions, "dataDir" | "port"> = {},
): Promise<TestNetwork<N>> {
  const { useBackgroundClock } = await nodeProgram();
  if (isInUse) throw new Error("a process has one clock: dispose of the other test network first");
  await using starting = new AsyncDisposableStack();
  isInUse = true;
  starting.defer(() => {
    isInUse = false;
  });
  const clock = starting.use(new NetworkClock());
  starting.use(useBackgroundClock(clock));
  const nodes: TestNode[] = [];
  while (nodes.length < count) nodes.push(starting.use(await startTestNode(options)));
  for (const node of nodes) for (const other of nodes) if (other !== node) await addPeer(node, other);
  const started = starting.move();
  const advance = async (duration: Duration): Promise<void> => {
    await untilProcessIdle();
    const endMs = performance.now() + Number.parseFloat(duration) * (duration.endsWith("m") ? UNIT_MS.m : UNIT_MS.s);
    while (!started.disposed && performance.now() < endMs) {
      clock.skipToNext(endMs);
      await untilProcessIdle();
    }
  };
  return {
    nodes: nodes as Nodes<N>,
    idle: untilProcessIdle,
    advance,
    skipDays: async (days) => {
      await untilProcessIdle();
      clock.skip(days * 86_400_000);
      await untilProcessIdle();
    },
    until: (what, condition, { deadlineMs, signal }) => {
      const endMs = performance.now() + deadlineMs;
      const late = new AbortController();
      let checks = 0;
      const check = async () => {
        if (performance.now() > endMs) late.abort(new WaitTimeoutError(what, deadlineMs, undefined));
        else if (checks++ > 0) await advance("1s");
        return !late.signal.aborted && condition();
      };
      return waitUntil(what, check, {
        deadlineMs,
        everyMs: 1,
        signal: AbortSignal.any([late.signal, signal ?? late.signal]),
      });
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
