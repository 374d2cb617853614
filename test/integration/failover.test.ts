/**
 * The failover from a primary that does not serve, against a real API server. The tests build on each other.
 *
 * @module-tag system
 */
import { ANNOTATIONS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { FederationDocument } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("failover");
const NAME = "trio";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator();
  operator.standIn.supportsFencing = true;
  await world.create(NAME, { replicas: 3, failover: { delay: "1h" } });
  await world.ready(NAME);
  for (const name of ["trio-0", "trio-1", "trio-2"]) await bind(name);
});
afterAll(() => cleanUp.disposeAsync());

async function bind(name: string): Promise<void> {
  const body = { apiVersion: "v1", kind: "Binding", metadata: { name }, target: { name: `machine-of-${name}` } };
  const path = `/api/v1/namespaces/${NAMESPACE}/pods/${name}/binding`;
  await world.admin.request({ method: "POST", path, body }, world.signal);
}

const primary = async () => (await world.node(NAME))?.status?.primary;
const untilSuccessor = (pod: string | undefined) =>
  waitUntil(`the successor ${pod}`, async () => (await primary())?.successor === pod, WAIT);

const record = async () => (await world.node(NAME))?.metadata.annotations?.[ANNOTATIONS.primary];
const putRecord = (text: string | null) =>
  world.edit("ArchiveNode", NAME, { metadata: { annotations: { [ANNOTATIONS.primary]: text } } });

async function document(): Promise<FederationDocument> {
  const stored = await world.get<KubeObject & { data: Record<string, string> }>("ConfigMap", `${NAME}-federation`);
  return JSON.parse(stored?.data["federation.json"] ?? "{}") as FederationDocument;
}

async function eventReasons(): Promise<readonly string[]> {
  const list = await world.admin.request(
    { method: "GET", path: `/api/v1/namespaces/${NAMESPACE}/events` },
    world.signal,
  );
  return (list as { items: { reason: string }[] }).items.map(({ reason }) => reason);
}

test("the operator names a successor, and confirms the primary without writing to the API", async () => {
  await untilSuccessor("trio-1");
  await world.ready(NAME);
  const writes = await world.quiet();
  const { standIn } = operator;
  const before = standIn.confirmations;
  await waitUntil("confirmations", () => standIn.confirmations >= before + 2, WAIT);
  expect(await world.quiet()).toBe(writes);
});

test("suspending switches fencing off, and delivers nothing else", async () => {
  const { primary: _assignment, sequence, digest: _digest, issuedAt: _time, ...content } = await document();
  await world.edit("ArchiveNode", NAME, { spec: { suspend: true } });
  await untilSuccessor(undefined);
  expect(await document()).toMatchObject({ ...content, sequence: sequence + 1 });
  expect((await document()).primary).toBeUndefined();
  await world.edit("ArchiveNode", NAME, { spec: { suspend: false } });
  await untilSuccessor("trio-1");
});

test("a silent primary is replaced after an announcement, also across a lost record and a restart of the operator, and keeps its pod", async () => {
  const pod = await world.get("Pod", "trio-0");
  operator.standIn.silent.add(`${NAMESPACE}/trio-0`);
  await world.reason(NAME, "Promoted", "FailoverPending");
  const due = new Date(Date.parse((await primary())?.silentSince ?? "") + 3_600_000).toISOString().slice(0, 19);
  expect((await world.condition(NAME, "Promoted"))?.message).toContain(`to pod trio-1 begins at ${due}`);

  const announced = await record();
  await putRecord(null);
  await waitUntil("the record", async () => (await record()) === announced, WAIT);

  await world.edit("ArchiveNode", NAME, { spec: { failover: { delay: "1s" } } });
  await world.reason(NAME, "Promoted", "FailingOver");
  await operator.restart({ className: "other" });
  await putRecord(announced ?? null);
  await operator.restart({ className: "" });
  await waitUntil("the revocation", async () => (await record())?.includes("isRevoked") === true, WAIT);
  expect((await document()).primary).toMatchObject({ term: 0, state: "Released", fencing: { isRevoked: true } });
  await untilSuccessor("trio-2");
  expect(await primary()).toEqual({ pod: "trio-1", term: 1, successor: "trio-2", unmerged: ["trio-0"] });
  expect((await world.condition(NAME, "Promoted"))?.message).toMatch(/takedowns may be missing.*may still serve pages/);
  expect(await eventReasons()).toEqual(expect.arrayContaining(["FailoverPending", "TakedownsMayBeMissing"]));
  expect(await world.get("Pod", "trio-0")).toEqual(pod);
});

test("once the machine is known to be down, the status names it, and a new operator writes nothing", async () => {
  const resource = { group: "", version: "v1", kind: "Pod", plural: "pods", namespaced: true };
  const options = {
    subresource: "status",
    contentType: "application/merge-patch+json",
    fieldManager: "kubelet",
  } as const;
  const markReady = (status: string) => {
    const conditions = [
      { type: "Ready", status },
      { type: "ContainersReady", status: "True" },
    ];
    return world.admin.patch(
      { resource, key: { namespace: NAMESPACE, name: "trio-0" } },
      { status: { conditions } },
      options,
      world.signal,
    );
  };
  await markReady("False");
  for (const type of ["TrustSynced", "ConfigSynced", "Ready"] as const) {
    const said = async () => (await world.condition(NAME, type))?.message;
    await expect.poll(said, { timeout: WAIT.deadlineMs }).toMatch(/pod trio-0 .*is down or cut off/);
  }
  const writes = await world.quiet();
  const { status } = (await world.node(NAME)) ?? {};
  await operator.restart();
  const before = operator.standIn.confirmations;
  await waitUntil("confirmations", () => operator.standIn.confirmations >= before + 2, WAIT);
  expect((await world.node(NAME))?.status).toEqual(status);
  expect(await world.quiet()).toBe(writes);
  await markReady("True");
});

test("settings reach the other pods meanwhile, and the warning ends when the former primary follows", async () => {
  await world.edit("ArchiveNode", NAME, { spec: { collections: [{ name: "later", access: "Public" }] } });
  const hasIt = (pod: string) => JSON.stringify(operator.standIn.settingsOf(`${NAMESPACE}/${pod}`)).includes("later");
  await waitUntil("the settings", () => ["trio-1", "trio-2"].every(hasIt), WAIT);
  operator.standIn.silent.clear();
  await waitUntil("the merge", async () => (await primary())?.unmerged === undefined, WAIT);
  expect((await world.condition(NAME, "Promoted"))?.message).not.toContain("takedowns");
});

test("a new pod that waits for its disk is deleted, and does not cancel the failover", async () => {
  const { standIn } = operator;
  const uid = async () => (await world.get("Pod", "trio-1"))?.metadata.uid;
  await world.edit("ArchiveNode", NAME, { spec: { failover: { delay: "1h" } } });
  standIn.silent.add(`${NAMESPACE}/trio-1`);
  await world.reason(NAME, "Promoted", "FailoverPending");
  const [first, announcement] = [await uid(), (await world.condition(NAME, "Promoted"))?.message];

  standIn.held.add(`${NAMESPACE}/trio-1`);
  const body = { apiVersion: "v1", kind: "DeleteOptions", gracePeriodSeconds: 0 };
  await world.admin.request(
    { method: "DELETE", path: `/api/v1/namespaces/${NAMESPACE}/pods/trio-1`, body },
    world.signal,
  );
  await waitUntil("a new pod", async () => ![undefined, first].includes(await uid()), WAIT);
  const second = await uid();
  await bind("trio-1");
  await world.quiet();
  expect((await world.condition(NAME, "Promoted"))?.message).toBe(announcement);

  await world.edit("ArchiveNode", NAME, { spec: { failover: { delay: "1s" } } });
  await waitUntil("the failover", async () => (await primary())?.pod === "trio-2", WAIT);
  expect(await uid()).not.toBe(second);
  await untilSuccessor("trio-0");
});

test("an archive that was suspended while no operator ran loses its successor too", async () => {
  await operator.restart({ className: "other" });
  await world.edit("ArchiveNode", NAME, { spec: { suspend: true } });
  await operator.restart({ className: "" });
  await untilSuccessor(undefined);
  expect((await document()).primary).toEqual({
    term: 2,
    state: "Active",
    name: "trio-2",
    url: expect.any(String) as unknown,
  });
  expect((await world.node(NAME))?.metadata.annotations?.[ANNOTATIONS.primary]).not.toContain("fencing");
});
