/** Detects that no thread of this process has work left, so that only a timer or another process can cause more. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";

const THREADS = "/proc/self/task";
const DEADLINE_MS = 120_000;
const POLL_MS = 10;
/** Without `/proc`, the process counts as idle if it uses this little processor time. A busy machine can mislead that. */
const QUIET = { forMs: 100, microseconds: 2_000 };
const PENDING = /^(?:Immediate|FSReq|CloseReq)/;

/** @throws {Error} if the process is still busy after two minutes */
export async function untilProcessIdle(): Promise<void> {
  const deadline = AbortSignal.timeout(DEADLINE_MS);
  while (!(await isIdle())) {
    if (deadline.aborted) throw new Error(`the nodes were still busy after ${DEADLINE_MS} ms`);
    await delay(POLL_MS);
  }
}

async function isIdle(): Promise<boolean> {
  const events = () => performance.nodeTiming.uvMetricsInfo.events;
  const before = events();
  const areThreadsIdle = await (existsSync(THREADS) ? threadsSleep() : usesNoProcessor());
  return areThreadsIdle && events() === before && !process.getActiveResourcesInfo().some((kind) => PENDING.test(kind));
}

/** A thread that has work is runnable even while it gets no processor, so the load of the machine does not matter. */
async function threadsSleep(): Promise<boolean> {
  const before = sleepingThreads();
  // Two turns include a poll for I/O, which receives what was sent on loopback.
  await nextTurn();
  await nextTurn();
  return before !== undefined && before === sleepingThreads();
}

/** How often each other thread has gone to sleep; `undefined` if one is awake or has just ended. */
function sleepingThreads(): string | undefined {
  let counts = "";
  for (const id of readdirSync(THREADS)) {
    if (Number(id) === process.pid) continue;
    const status = statusOf(id);
    if (!status.includes("\nState:\tS")) return undefined;
    counts += `${id}:${/^voluntary_ctxt_switches:\t(\d+)/m.exec(status)?.[1]} `;
  }
  return counts;
}

function statusOf(thread: string): string {
  try {
    return readFileSync(`${THREADS}/${thread}/status`, "utf8");
  } catch {
    return "";
  }
}

async function usesNoProcessor(): Promise<boolean> {
  const before = process.cpuUsage();
  await delay(QUIET.forMs);
  const { user, system } = process.cpuUsage(before);
  return user + system < QUIET.microseconds;
}
