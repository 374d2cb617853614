/** What the operator's benches share: the operator process, its use of resources, and its requests. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ArchiveNode } from "@archivestream/crds";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { createReflector } from "@archivestream/kube-runtime/runtime/reflector.ts";
import { bundle } from "../../../build/bundle.mjs";
import { type KnownKind, RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { freePort } from "../../testkit/free-port.ts";
import { OPERATOR_USER } from "../../testkit/operator/operator-installation.ts";
import { type OperatorProcess, startOperatorProcess } from "../../testkit/operator/operator-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { table } from "../table.ts";
import { isRead, isWrite, type RequestCount, total } from "./audit.ts";
import type { Bench } from "./cluster.ts";

/** Flags of Node for the operator, such as `--cpu-prof`. */
const FLAGS = (process.env["BENCH_OPERATOR_FLAGS"] ?? "").split(" ").filter((flag) => flag !== "");
/** After this time without a request, the operator has reconciled everything. */
export const QUIET_MS = 10_000;
export const DEADLINE_MS = 60 * 60_000;
const MEBIBYTE = 2 ** 20;

export type StartOperator = (adminPort: number) => Promise<OperatorProcess>;

/** The operator is bundled as in its image: loading TypeScript sources would cost memory that users do not pay. */
export async function bundleOperator({ server, serviceAccountFolder }: Bench): Promise<StartOperator> {
  const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
  const out = join(serviceAccountFolder, "dist");
  const entries = { main: pathOf("../../testkit/operator/operator-process.worker.ts") };
  await bundle({ entries, sources: pathOf("../../../operator/src"), out });
  return async (adminPort) =>
    startOperatorProcess({
      server: server.url,
      serviceAccountFolder,
      adminPort,
      metricsPort: await freePort(),
      nodeFlags: FLAGS,
      entry: join(out, "main.js"),
    });
}

export async function showUse(operator: OperatorProcess): Promise<void> {
  // A scrape resets the delays, so they are read first.
  const delays = await operator.quantiles("nodejs_eventloop_delay_seconds", ["0.5", "0.99", "1"]);
  show(
    ["CPU s since start", "RSS MB", "heap MB", "event loop p50 ms", "p99 ms", "max ms"],
    [
      await operator.metric("process_cpu_seconds_total"),
      await residentMegabytes(operator),
      (await operator.metric("nodejs_heap_size_used_bytes")) / MEBIBYTE,
      ...delays.map((seconds) => seconds * 1_000),
    ],
  );
}

export async function residentMegabytes(operator: OperatorProcess): Promise<number> {
  return (await operator.metric("process_resident_memory_bytes")) / MEBIBYTE;
}

/** Waits until the operator has made no request for a while. */
export async function quiet({ audit, signal }: Bench): Promise<void> {
  let last = -1;
  let since = performance.now();
  const isQuiet = async () => {
    const now = total(await audit.counts(), (one) => ours(one) && (isWrite(one) || isRead(one)));
    if (now !== last) since = performance.now();
    last = now;
    return performance.now() - since > QUIET_MS;
  };
  await waitUntil("the operator to stop making requests", isQuiet, { deadlineMs: DEADLINE_MS, signal, everyMs: 1_000 });
}

/** Watches a kind until the bench ends. @returns by name, when each object first met the condition */
export function watchUntil<T extends KubeObject>(
  { admin, signal }: Bench,
  { kind, namespace }: { readonly kind: KnownKind; readonly namespace: string },
  wanted: (object: T) => boolean | undefined,
): ReadonlyMap<string, number> {
  const seen = new Map<string, number>();
  const reflector = createReflector<T>({
    client: admin,
    resource: RESOURCES[kind],
    clock: systemClock,
    log: SILENT,
    namespace,
  });
  reflector.cache.onChange(({ object }) => {
    const { name } = object.metadata;
    if (!seen.has(name) && wanted(object)) seen.set(name, performance.now());
  });
  void reflector.run(signal); // never rejects
  return seen;
}

export function isReady({ status }: Pick<ArchiveNode, "status">): boolean {
  return status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? false;
}

/** The operator's requests since `before`. */
export async function requestsSince(
  { audit }: Bench,
  before: readonly RequestCount[],
): Promise<readonly RequestCount[]> {
  return [...(await audit.counts()), ...before.map((one) => ({ ...one, count: -one.count }))].filter(ours);
}

export function ours({ user }: RequestCount): boolean {
  return user === OPERATOR_USER;
}

export function show(head: readonly string[], row: readonly number[]): void {
  console.log(table(head, [row]), "\n");
}
