/** `kubectl archive sync`: asks the operator for a run of a SyncPolicy, and waits for its result. */
import { setTimeout as delay } from "node:timers/promises";
import { ANNOTATIONS, type SyncPolicyStatus } from "@archivestream/crds";
import { parseDurationMs } from "@archivestream/node/contract";
import { type Cluster, type KubeObject, UserError } from "./cluster.ts";
import { CHECK_OPERATOR } from "./conditions.ts";
import { jsonText, print } from "./terminal.ts";

type Run = NonNullable<SyncPolicyStatus["requestedRun"]>;

interface SyncOptions {
  /** A duration. */
  readonly timeout: string | undefined;
  readonly isJson: boolean;
}

const KIND = "syncpolicy";
const POLL_MS = 1_000;
const DEFAULT_TIMEOUT = "5m";

const FAILURES = {
  Failed: { code: "SYNC_FAILED", text: "has failed" },
  Deferred: { code: "SYNC_DEFERRED", text: "copies the remaining files later" },
  Refused: { code: "SYNC_REFUSED", text: "cannot run now" },
} as const;

const requestIn = ({ metadata }: KubeObject) => metadata.annotations?.[ANNOTATIONS.syncRequest];

/** @throws {UserError} unless the run has left no file to copy */
export async function sync(cluster: Cluster, named: string, options: SyncOptions): Promise<number> {
  const { timeout = DEFAULT_TIMEOUT, isJson } = options;
  const timeoutMs = parseDurationMs(timeout);
  if (timeoutMs === undefined)
    throw new UserError("--timeout: expected a duration, such as 30m", { code: "BAD_USAGE", exitCode: 2 });
  const name = named.replace(/^syncpolicy[^/]*\//, "");
  const policy = await cluster.get(KIND, name);
  // The request would start a run when the policy is resumed.
  if (policy.spec?.["suspend"] === true) throw failure(name, "Refused", "it is suspended; set spec.suspend to false");
  await cluster.run("annotate", "--overwrite", KIND, name, `${ANNOTATIONS.syncRequest}=${new Date().toISOString()}`);
  const run = await waitForRun(() => cluster.get(KIND, name), { earlier: requestIn(policy), timeoutMs, isJson });
  if (run === undefined || run.result === "Running") throw timedOut(run, timeout);
  if (run.result !== "Succeeded") throw failure(name, run.result, run.message);
  print(isJson ? jsonText(run) : `${KIND}/${name} has succeeded: ${run.message}`);
  return 0;
}

interface Wait {
  /** The request before ours. */
  readonly earlier: string | undefined;
  readonly timeoutMs: number;
  readonly isJson: boolean;
}

/** @returns the run when it has ended or the time is up; undefined if the operator has not taken it */
async function waitForRun(read: () => Promise<KubeObject>, wait: Wait): Promise<Run | undefined> {
  let run: Run | undefined;
  for (const deadline = Date.now() + wait.timeoutMs; Date.now() < deadline;) {
    await delay(POLL_MS);
    const before = run;
    run = runIn(await read(), wait.earlier);
    if (run === undefined) continue;
    if (run.result !== "Running") break;
    if (!wait.isJson && run.message !== before?.message) print(`Waiting for ${run.message}`);
  }
  return run;
}

function timedOut(run: Run | undefined, timeout: string): UserError {
  const message =
    run === undefined
      ? `no operator has accepted the request within ${timeout}, and those of earlier releases ignore it. ${CHECK_OPERATOR}`
      : `timed out after ${timeout} waiting for ${run.message}. It goes on, and status.requestedRun will have its result`;
  return new UserError(message, { code: "SYNC_TIMEOUT" });
}

/** A request that somebody made after ours replaces our run, and its result counts for both. */
function runIn(policy: KubeObject, earlier: string | undefined): Run | undefined {
  const request = requestIn(policy);
  if (request === undefined || request === earlier)
    throw new UserError(`another program has reverted the annotation ${ANNOTATIONS.syncRequest}; remove it from Git`);
  const run = (policy.status as SyncPolicyStatus | undefined)?.requestedRun;
  return run?.request === request ? run : undefined;
}

function failure(name: string, result: keyof typeof FAILURES, message: string): UserError {
  const { code, text } = FAILURES[result];
  return new UserError(`${KIND}/${name} ${text}: ${message}`, { code });
}
