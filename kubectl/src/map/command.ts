/** `kubectl archive map`: the archives of several contexts, their routes and their copies. */
import { GROUP } from "@archivestream/crds";
import { parseDurationMs } from "@archivestream/node/contract";
import { Cluster, UserError } from "../cluster.ts";
import { listAll, operatorLeases } from "../listing.ts";
import { DEFAULT_WIDTH } from "../status/overview.ts";
import { jsonText, print } from "../terminal.ts";
import type { Reading } from "./archives.ts";
import type { FederationMap } from "./federation-map.ts";
import { mapOf } from "./model.ts";
import { svgOf } from "./svg.ts";
import { textOf } from "./text.ts";

interface MapOptions {
  readonly isAllNamespaces: boolean;
  /** Absent: text. */
  readonly output: string | undefined;
  /** A duration, for each context. */
  readonly timeout: string | undefined;
  readonly failsOnProblems: boolean;
}

const RESOURCES = ["archivenodes", "federationpeers", "syncpolicies"].map((plural) => `${plural}.${GROUP}`);
const CONTEXT = "--context=";
const DEFAULT_TIMEOUT = "10s";
const MAX_TIMEOUT_MS = 3_600_000;
const USAGE = { code: "BAD_USAGE", exitCode: 2 } as const;
const RENDERERS = new Map<string | undefined, (map: FederationMap) => string>([
  [undefined, (map) => textOf(map, process.stdout.columns || DEFAULT_WIDTH)],
  ["json", jsonText],
  ["svg", svgOf],
]);

/** @returns the exit code @throws {UserError} for invalid options, or if there is no context */
export async function map(cluster: Cluster, options: MapOptions): Promise<number> {
  const { output, timeout = DEFAULT_TIMEOUT } = options;
  const render = RENDERERS.get(output);
  if (render === undefined) throw new UserError("--output: expected json or svg", USAGE);
  const timeoutMs = parseDurationMs(timeout) ?? 0;
  if (timeoutMs <= 0 || timeoutMs > MAX_TIMEOUT_MS)
    throw new UserError("--timeout: expected a duration of up to 1h, such as 30s", USAGE);
  const { given = [], common = [] } = Object.groupBy(cluster.options, (one) =>
    one.startsWith(CONTEXT) ? "given" : "common",
  );
  const names = given.map((one) => one.slice(CONTEXT.length));
  if (names.length === 0) names.push((await cluster.run("config", "current-context")).trim());
  const scope = options.isAllNamespaces ? ["--all-namespaces"] : [];
  const read = async (name: string): Promise<Reading> => {
    const signal = AbortSignal.timeout(timeoutMs);
    const reading = await readContext(name, new Cluster([...common, CONTEXT + name], undefined, signal), scope);
    const isLate = reading.unknown !== undefined && signal.aborted;
    return isLate ? { ...reading, unknown: `no answer within ${timeout}` } : reading;
  };
  const federation = mapOf(await Promise.all([...new Set(names)].map(read)), Date.now());
  print(render(federation));
  const isBlind = federation.contexts.every(({ unknown }) => unknown !== undefined);
  return isBlind || (options.failsOnProblems && !federation.ok) ? 1 : 0;
}

/** A part of the objects would look like a healthy whole, so a context is read completely or not at all. */
async function readContext(name: string, cluster: Cluster, scope: readonly string[]): Promise<Reading> {
  const [listing, leases] = await Promise.all([listAll(cluster, RESOURCES, ...scope), operatorLeases(cluster)]);
  const failure = listing.unread[0] ?? leases.unread.find(({ reason }) => reason === "Failed");
  // kubectl logs each attempt before its conclusion.
  if (failure !== undefined)
    return { name, unknown: failure.message.split("\n").at(-1) || "failed", objects: [], leases: undefined };
  return { name, objects: listing.objects, leases: leases.unread.length > 0 ? undefined : leases.objects };
}
