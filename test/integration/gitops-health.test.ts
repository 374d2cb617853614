/**
 * The health that Argo CD and Flux compute for objects of all kinds, with the status that the operator wrote.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { API_VERSION, type KindName } from "@archivestream/crds";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { compiledProgram } from "../../tools/cluster/go-programs.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { type ArgoHealth, startArgoHealth } from "../testkit/api-server/argo-health.ts";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { groupEntriesOf, healthyGroup } from "../testkit/operator/simulated-groups.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 90_000 };
const COMPILE_MS = 15 * 60_000;
const ENDPOINTS = [{ name: "main", url: "https://archive.example.org" }];
const KINDS: readonly KindName[] = ["ArchiveNode", "FederationPeer", "SyncPolicy", "FederationGroup"];
/** Objects are named after their state. */
const STATES = [
  { name: "unseen", argo: "Progressing", flux: "InProgress" },
  { name: "ready", argo: "Healthy", flux: "Current" },
  { name: "progressing", argo: "Progressing", flux: "InProgress" },
  { name: "failed", argo: "Degraded", flux: "Failed" },
] as const;
const CRAWL_STATES = [
  { name: "unseen", argo: "Progressing", flux: "InProgress" },
  { name: "running", argo: "Progressing", flux: "Current" },
  { name: "complete", argo: "Healthy", flux: "Current" },
  { name: "failed", argo: "Degraded", flux: "Failed" },
  { name: "refused", argo: "Degraded", flux: "Failed" },
] as const;
const CASES = [
  ...KINDS.flatMap((kind) => STATES.map((state) => ({ kind, ...state }))),
  ...CRAWL_STATES.map((state) => ({ kind: "Crawl", ...state })),
  { kind: "FederationPeer", name: "unreachable", argo: "Healthy", flux: "InProgress" },
];
/** What the pod reports of each Crawl, and the condition that results. */
const CRAWL_REPORTS = [
  ["running", { phase: "Running", pages: 3 }, "Ready"],
  ["complete", { phase: "Complete", result: "Finished", pages: 7 }, "Complete"],
  ["failed", { phase: "Failed", result: "NothingCaptured", pages: 0 }, "Failed"],
] as const;

/** The reasons of `Ready` and of `Reachable` or the targets, and whether a sync goes on. */
const NOT_READY = [
  ["FederationPeer", "NotReachable", ["NotAdmitted"], true],
  ["FederationPeer", "NotReachable", ["RequestFailed"], true],
  ["FederationPeer", "NotReachable", ["IdentityMismatch"], false],
  ["FederationPeer", "NotReachable", ["NoMatchingNode"], false],
  ["FederationPeer", "NotTrusted", ["DialFailed"], false],
  ["FederationPeer", "Blocked", [], true],
  ["FederationPeer", "BlockPending", [], false],
  ["SyncPolicy", "OwnerUnreachable", [], true],
  ["SyncPolicy", "Refused", [], false],
  ["SyncPolicy", "RunsFail", ["holder-offline"], true],
  ["SyncPolicy", "RunsFail", ["holder-offline", "refused"], false],
] as const;

function notReady(kind: string, ready: string, reasons: readonly string[]): object {
  const failed = (type: string, reason: string) => ({ type, status: "False", reason, message: "" });
  const details =
    kind === "SyncPolicy"
      ? { conditions: [failed("Ready", ready)], targets: reasons.map((reason) => ({ reason })) }
      : { conditions: [failed("Ready", ready), ...reasons.map((reason) => failed("Reachable", reason))] };
  return { apiVersion: API_VERSION, kind, metadata: { generation: 1 }, status: { observedGeneration: 1, ...details } };
}

const cleanUp = new AsyncDisposableStack();
const objects = new Map<string, object>();
let world: OperatorEnv;

/** Keeps the object as it is when its Ready condition has this reason. */
async function record(kind: KindName, name: string, reason: RegExp): Promise<void> {
  const reached = async () => {
    const object = await world.get(kind, name);
    const { status } = object as { status?: { conditions?: readonly { type: string; reason: string }[] } };
    const ready = status?.conditions?.find(({ type }) => type === "Ready");
    if (!reason.test(ready?.reason ?? "")) throw new Error(JSON.stringify(ready));
    return object;
  };
  objects.set(`${kind}/${name}`, await waitUntil(`${kind} ${name}`, reached, DEADLINE));
}

async function createCrawl(name: string, collection: string): Promise<void> {
  const spec = { nodes: [{ name: "ready" }], collection, seeds: ["https://example.org/"] };
  const crawl = { apiVersion: API_VERSION, kind: "Crawl", metadata: { namespace: world.namespace, name }, spec };
  await put(world.admin, crawl, world.signal);
}

/** Keeps the Crawl as it is when this condition is true. */
async function recordCrawl(name: string, type: string): Promise<void> {
  const reached = async () => {
    const object = await world.get("Crawl", name);
    const { status } = object as { status?: { conditions?: readonly { type: string; status: string }[] } };
    if (status?.conditions?.find((one) => one.type === type)?.status !== "True")
      throw new Error(JSON.stringify(status));
    return object;
  };
  objects.set(`Crawl/${name}`, await waitUntil(`Crawl ${name}`, reached, DEADLINE));
}

async function recordCrawls(standIn: RunningOperator["standIn"]): Promise<void> {
  standIn.crawls = ({ crawlVersions = {} }) => ({
    crawls: Object.entries(crawlVersions).map(([name, version]) => {
      const [, report] = CRAWL_REPORTS.find(([state]) => name.includes(state)) ?? CRAWL_REPORTS[0];
      return { name, version, bytes: 0, failures: 0, ...report };
    }),
  });
  for (const [name] of CRAWL_REPORTS) await createCrawl(name, "news");
  await createCrawl("refused", "maps");
  for (const [name, , type] of CRAWL_REPORTS) await recordCrawl(name, type);
  await recordCrawl("refused", "Stalled");
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("health"), ...DEADLINE }));
  const federation = federationObjects(world);
  const everywhere = { nodeSelector: {}, peerSelector: {}, interval: "10m" };
  await world.create("ready", { allowInCrawls: { collections: ["news"] } });
  await federation.peer("ready", { nodeID: "a".repeat(64), endpoints: ENDPOINTS });
  await federation.policy("ready", everywhere);
  const offer = { nodeRef: { name: "ready" }, space: "1Gi" };
  await federation.group("ready", offer);
  for (const kind of KINDS) objects.set(`${kind}/unseen`, (await world.get(kind, "ready")) ?? {});
  await createCrawl("unseen", "news");
  objects.set("Crawl/unseen", (await world.get("Crawl", "unseen")) ?? {});

  const { standIn } = await world.startOperator();
  reportHealthy(standIn);
  standIn.groups = (document) => ({ groups: groupEntriesOf(document).map(healthyGroup) });
  for (const kind of KINDS) await record(kind, "ready", /^(Ready|Member)$/);
  await recordCrawls(standIn);

  const nodeID = "b".repeat(64);
  const failure = { reason: "DialFailed", message: "no answer" } as const;
  standIn.reports.set(ADMIN_PATHS.peers, {
    peers: [{ nodeID, state: "dead", trust: "proven", failure }],
    addresses: [],
  });
  await federation.peer("unreachable", { nodeID, endpoints: ENDPOINTS });
  await record("FederationPeer", "unreachable", /^NotReachable$/);

  standIn.held.add(`${world.namespace}/progressing-0`);
  await world.create("progressing");
  await federation.peer("progressing", { nodeRef: { name: "applied-later" } });
  await federation.policy("progressing", { ...everywhere, peerSelector: { matchLabels: { applied: "later" } } });
  await federation.group("progressing", { ...offer, nodeRef: { name: "applied-later" } });
  await federation.group("failed", { ...offer, leave: { collections: "HandOver", to: { nodeRef: { name: "none" } } } });
  await world.create("failed", { storage: { size: "50Mi" } });
  await federation.peer("failed", { admission: "Pending", endpoints: ENDPOINTS });
  await federation.policy("failed", { ...everywhere, collections: { include: ["maps"], exclude: ["maps"] } });
  for (const kind of KINDS) for (const name of ["progressing", "failed"]) await record(kind, name, /./);
});
afterAll(() => cleanUp.disposeAsync());

describe("Argo CD", () => {
  let check: ArgoHealth;
  beforeAll(async () => {
    check = cleanUp.use(await startArgoHealth());
  });

  test.each(CASES)("$kind, $name: $argo", async ({ kind, name, argo }) => {
    expect(await check.health(objects.get(`${kind}/${name}`) ?? {})).toBe(argo);
  });

  test.each(NOT_READY)("%s, %s, %j: healthy is %s", async (kind, ready, reasons, isHealthy) => {
    expect(await check.health(notReady(kind, ready, reasons))).toBe(isHealthy ? "Healthy" : "Progressing");
  });

  test.each([
    [{}, ["Reconciling"], "Progressing"],
    [{ suspend: true }, ["Ready", "Suspended"], "Suspended"],
    [{ schedule: "@daily" }, ["Ready"], "Healthy"],
    [{ join: { campaign: "news" } }, ["Ready"], "Healthy"],
  ])("a Crawl with %j and the conditions %j: %s", async (spec, types, argo) => {
    const status = { observedGeneration: 1, conditions: types.map((type) => ({ type, status: "True", message: "" })) };
    expect(await check.health({ kind: "Crawl", metadata: { generation: 1 }, spec, status })).toBe(argo);
  });
});

describe("Flux", { tags: "full" }, () => {
  let kstatus: string;
  beforeAll(async () => {
    kstatus = await compiledProgram("kstatus");
  }, COMPILE_MS);

  test.each(CASES)("$kind, $name: $flux", async ({ kind, name, flux }) => {
    const printed = await output(kstatus, [], { input: JSON.stringify(objects.get(`${kind}/${name}`)) });
    expect(JSON.parse(printed)).toMatchObject({ status: flux });
  });

  async function withExpressions(kind: string, object: object | undefined): Promise<string> {
    const guide = await readFile(new URL("../../docs/operate/gitops.md", import.meta.url), "utf8");
    const expressions = guide
      .split(/```\w*/)
      .filter((part) => part.includes("healthCheckExprs:"))
      .flatMap((block) => (parse(block) as { spec: { healthCheckExprs: { kind: string }[] } }).spec.healthCheckExprs);
    const args = expressions.filter((one) => one.kind === kind).map((one) => JSON.stringify(one));
    return (JSON.parse(await output(kstatus, args, { input: JSON.stringify(object) })) as { status: string }).status;
  }

  test.each(CASES)("with the guide's expressions, $kind, $name: as in Argo CD", async ({ kind, name, argo }) => {
    const { flux } = STATES.find((state) => state.argo === argo) ?? {};
    expect(await withExpressions(kind, objects.get(`${kind}/${name}`))).toBe(flux);
  });

  test.each(NOT_READY)("%s, %s, %j: current is %s", async (kind, ready, reasons, isCurrent) => {
    expect(await withExpressions(kind, notReady(kind, ready, reasons))).toBe(isCurrent ? "Current" : "InProgress");
  });
});
