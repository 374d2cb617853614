/**
 * `kubectl archive why`: follows the chain from an object that is not ready, or a file that was not copied, to the
 * cause, and says what to do. The remedies are those of the reference pages.
 */
import { isMachineDown, LABELS, onDownMachine } from "@archivestream/crds";
import { MISSING_REASONS, type MissingReason, parseHash } from "@archivestream/node/contract";
import { outputOf } from "./archive-command.ts";
import { type Cluster, type Condition, isOutOfReach, type KubeObject, UserError } from "./cluster.ts";
import { CHECK_OPERATOR, isOutdated, isUnhealthy, otherProblems, remedyOf } from "./conditions.ts";
import { archiveOf, operatorLeases } from "./listing.ts";
import { peerChecks } from "./peer-check.ts";
import { archiveFacts, factText } from "./status/archive-facts.ts";
import { readPods } from "./status/archive-pods.ts";
import type { Surroundings } from "./status/assessment.ts";
import { machineOf } from "./status/pod-issues.ts";

/** The findings about one object, and their causes. */
export interface Finding {
  /** Such as `pod/library-0`. */
  readonly object: string;
  readonly facts: readonly string[];
  readonly causes: readonly Finding[];
}

interface Kind {
  readonly resource: string;
  readonly causes: (cluster: Cluster, object: KubeObject) => Promise<readonly Finding[]>;
}

const KINDS: Readonly<Record<string, Kind>> = {
  archivenode: { resource: "archivenode", causes: podFindings },
  archivecollection: { resource: "archivecollection", causes: archiveFindings },
  federationpeer: { resource: "federationpeer", causes: connectionFindings },
  syncpolicy: { resource: "syncpolicy", causes: targetFindings },
  crawl: { resource: "crawl", causes: archiveFindings },
  federationgroup: { resource: "federationgroup", causes: archiveFindings },
};
const SHORT_NAMES: Readonly<Record<string, string>> = {
  acol: "archivecollection",
  collection: "archivecollection",
  an: "archivenode",
  anode: "archivenode",
  archive: "archivenode",
  fgroup: "federationgroup",
  group: "federationgroup",
  fpeer: "federationpeer",
  peer: "federationpeer",
  policy: "syncpolicy",
  spol: "syncpolicy",
};

/** @param subject - `KIND/NAME`, the name of an ArchiveNode, or the SHA-256 of a file */
export async function why(cluster: Cluster, subject: string): Promise<readonly Finding[]> {
  const hash = parseHash(subject);
  if (hash !== undefined) return fileFindings(cluster, hash);
  const [first = "", second] = subject.split("/");
  const word = second === undefined ? "archivenode" : first.toLowerCase().replace(/s$/, "");
  const kind = KINDS[SHORT_NAMES[word] ?? word];
  if (kind === undefined)
    throw new UserError(
      `${first}: expected archivenode, archivecollection, federationpeer, syncpolicy, crawl or federationgroup`,
    );
  return [await explain(cluster, kind, await cluster.get(kind.resource, second ?? first))];
}

async function explain(cluster: Cluster, kind: Kind, object: KubeObject): Promise<Finding> {
  const conditions = object.status?.conditions ?? [];
  const name = `${kind.resource}/${object.metadata.name}`;
  if (conditions.length === 0) {
    const facts = [
      "has no status: no operator manages it. Check that one is running and watches this namespace and spec.className",
    ];
    return { object: name, facts, causes: [] };
  }
  const facts =
    object.kind === "ArchiveNode" ? archiveFacts(object, await surroundingsOf(cluster, object)) : factsOf(object);
  if (facts.length === 0) return { object: name, facts: ["is ready"], causes: [] };
  return { object: name, facts, causes: await kind.causes(cluster, object) };
}

async function surroundingsOf(cluster: Cluster, archive: KubeObject): Promise<Surroundings> {
  const [{ objects, unread }, podsOf] = await Promise.all([operatorLeases(cluster), readPods(cluster, [archive])]);
  return { leases: unread.length === 0 ? objects : undefined, podsOf, nowMs: Date.now() };
}

function factsOf(object: KubeObject): readonly string[] {
  const unhealthy = (object.status?.conditions ?? []).filter((condition) => isUnhealthy(object, condition));
  // It only summarises the other conditions.
  const specific = unhealthy.filter(({ type }) => type !== "Ready");
  return [
    ...(isOutdated(object) ? [`its status describes an earlier spec\n→ ${CHECK_OPERATOR}`] : []),
    ...(specific.length > 0 ? specific : unhealthy).map((condition) => factOf(object, condition)),
    ...otherProblems(object).map(({ code, message }) => `${code}: ${message}`),
  ];
}

function factOf(object: KubeObject, condition: Condition): string {
  const { type, reason = "", message = "" } = condition;
  return factText({ condition: type, reason, message, remedy: remedyOf(object, condition) });
}

interface ContainerStatus {
  readonly name: string;
  readonly ready: boolean;
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly terminated?: { readonly reason?: string; readonly exitCode: number };
  };
  readonly lastState?: { readonly terminated?: { readonly reason?: string; readonly exitCode: number } };
}

async function podFindings(cluster: Cluster, { metadata }: KubeObject): Promise<readonly Finding[]> {
  const selector = `--selector=${LABELS.node}=${metadata.name}`;
  const children = await cluster.list("pods,persistentvolumeclaims", selector).catch((error: unknown) => {
    if (!isOutOfReach(error)) throw error;
    return [];
  });
  const findings = await Promise.all(
    children.map(async (child) => {
      const facts = child.kind === "Pod" ? podFacts(child) : claimFacts(child);
      if (facts.length === 0) return [];
      const object = `${child.kind === "Pod" ? "pod" : "pvc"}/${child.metadata.name}`;
      return [{ object, facts: [...facts, ...(await warningsOf(cluster, child))], causes: [] }];
    }),
  );
  return findings.flat();
}

/** Empty when it is ready. */
function podFacts(pod: KubeObject): readonly string[] {
  const { status = {} } = pod;
  const conditions = status.conditions ?? [];
  if (isMachineDown(conditions)) return [onDownMachine(String(machineOf(pod)))];
  if (conditions.some(({ type, status: isReady }) => type === "Ready" && isReady === "True")) return [];
  const scheduled = conditions.find(({ type, status: isTrue }) => type === "PodScheduled" && isTrue === "False");
  const containers = ["initContainerStatuses", "containerStatuses"].flatMap(
    (list) => (status[list] ?? []) as readonly ContainerStatus[],
  );
  const facts = containers.filter(({ ready }) => !ready).map(containerFact);
  if (scheduled !== undefined) facts.unshift(`cannot be scheduled: ${scheduled.message ?? scheduled.reason}`);
  const { phase = "Unknown" } = status as { readonly phase?: string };
  return facts.length > 0 ? facts : [`is ${phase.toLowerCase()}, and not ready`];
}

function containerFact({ name, state, lastState }: ContainerStatus): string {
  const { reason = "not ready", message = "" } = state?.waiting ?? {};
  const ended = state?.terminated ?? lastState?.terminated;
  const before = ended === undefined ? "" : `; it exited with code ${ended.exitCode} (${ended.reason ?? "no reason"})`;
  return `container ${name}: ${reason}${message === "" ? "" : `, ${message}`}${before}`;
}

function claimFacts({ status = {} }: KubeObject): readonly string[] {
  const { phase = "Unknown" } = status as { readonly phase?: string };
  return phase === "Bound" ? [] : [`is ${phase.toLowerCase()}: no volume is bound to it`];
}

interface Event {
  readonly reason: string;
  readonly message: string;
}

/** The last warning for each reason. */
async function warningsOf(cluster: Cluster, { metadata }: KubeObject): Promise<readonly string[]> {
  const fields = `--field-selector=type=Warning,involvedObject.name=${metadata.name}`;
  const events = (await cluster.list("events", fields, "--sort-by=.lastTimestamp")) as unknown as readonly Event[];
  return [...new Map(events.map(({ reason, message }) => [reason, `event ${reason}: ${message}`])).values()];
}

interface Target {
  readonly node: string;
  readonly state?: string;
  readonly reason?: MissingReason;
}

/** Reasons whose cause is at the other archive. */
const PEER_REASONS: ReadonlySet<string> = new Set(["holder-offline", "no-holder", "refused", "banned"]);

async function targetFindings(cluster: Cluster, policy: KubeObject): Promise<readonly Finding[]> {
  const targets = ((policy.status?.["targets"] ?? []) as readonly Target[]).filter(
    ({ state }) => state === "Failed" || state === "Incomplete",
  );
  return Promise.all(
    targets.map(async ({ node, reason }) => {
      const facts = [reason === undefined ? "files are missing" : `files are missing: ${MISSING_REASONS[reason]}`];
      const causes = reason !== undefined && PEER_REASONS.has(reason) ? await peerFindings(cluster) : [];
      return { object: `archivenode/${node}`, facts, causes };
    }),
  );
}

/** The object's archive, if the user may see it and it is not ready. */
async function archiveFindings(cluster: Cluster, object: KubeObject): Promise<readonly Finding[]> {
  const name = archiveOf(object);
  if (name === undefined) return [];
  const archive = await cluster.find("archivenode", name).catch((error: unknown) => {
    if (!isOutOfReach(error)) throw error;
    return undefined;
  });
  const isReady = archive?.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True");
  return archive === undefined || isReady ? [] : [await explain(cluster, KINDS["archivenode"] as Kind, archive)];
}

async function connectionFindings(cluster: Cluster, peer: KubeObject): Promise<readonly Finding[]> {
  const checks = await peerChecks(cluster, (...args) => outputOf(cluster, ...args), peer);
  return checks.map(({ archive, report }) => ({ object: `archivenode/${archive}`, facts: [report], causes: [] }));
}

/** Peers that are not ready. Their connections are not tested, because each test takes up to half a minute. */
async function peerFindings(cluster: Cluster): Promise<readonly Finding[]> {
  const kind: Kind = { ...(KINDS["federationpeer"] as Kind), causes: async () => [] };
  const peers = await Promise.all((await cluster.list(kind.resource)).map((peer) => explain(cluster, kind, peer)));
  return peers.filter(({ facts }) => !facts.includes("is ready"));
}

interface PolicyRow {
  readonly name: string;
  readonly peer: string;
  /** Absent for a policy with all peers. */
  readonly peer_name?: string;
  readonly collection: string;
  readonly missing: readonly { readonly hash: string; readonly reason: MissingReason }[];
}

/** Asks each archive why it lacks the file. */
async function fileFindings(cluster: Cluster, hash: string): Promise<readonly Finding[]> {
  const archives = await cluster.list("archivenodes");
  const findings = await Promise.all(archives.map((archive) => missingFileFindings(cluster, archive, hash)));
  if (findings.flat().length > 0) return findings.flat();
  return [
    { object: `file ${hash.slice(0, 12)}`, facts: ["no policy in this namespace reports it as missing"], causes: [] },
  ];
}

async function missingFileFindings(cluster: Cluster, archive: KubeObject, hash: string): Promise<readonly Finding[]> {
  const object = `archivenode/${archive.metadata.name}`;
  const listed = await outputOf(cluster, archive, "policy", "list", "--json").catch((error: Error) => error);
  if (listed instanceof Error) {
    const facts = [`its policies cannot be read: ${listed.message}`];
    return [{ object, facts, causes: await podFindings(cluster, archive) }];
  }
  const findings: Finding[] = [];
  for (const row of JSON.parse(listed) as readonly PolicyRow[]) {
    const file = row.missing.find((one) => one.hash === hash);
    if (file === undefined) continue;
    const from = `policy ${row.name}, collection ${row.collection} of peer ${row.peer_name ?? row.peer.slice(0, 12)}`;
    const causes = PEER_REASONS.has(file.reason) ? await peerFindings(cluster) : [];
    findings.push({ object, facts: [`${from}: ${MISSING_REASONS[file.reason]}`], causes });
  }
  return findings;
}

/** The findings as an indented list. */
export function linesOf(findings: readonly Finding[], depth = 0): readonly string[] {
  const indent = "  ".repeat(depth);
  return findings.flatMap(({ object, facts, causes }) => [
    `${indent}${object}`,
    ...facts.flatMap((fact) => fact.split("\n").map((line) => `${indent}  ${line}`)),
    ...linesOf(causes, depth + 1),
  ]);
}
