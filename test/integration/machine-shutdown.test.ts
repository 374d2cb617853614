/**
 * A primary gets SIGTERM while its pod stays, with real node processes and a real API server. The test acts as the kubelet. The
 * tests build on each other.
 *
 * @module-tag system
 * @module-tag full
 */
import { randomInt } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import type { ArchiveNodeProcess } from "../testkit/nodes/archive-node-process.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { setPodStatus, startRealPod } from "../testkit/operator/real-pod.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("shutdown");
const NAME = "duo";
const PODS = ["duo-0", "duo-1"];
const NETWORK = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
const cleanUp = new AsyncDisposableStack();
const running = new Map<string, { readonly process: ArchiveNodeProcess; readonly at: NodeArchive }>();
const acknowledged: string[] = [];
let world: OperatorEnv;
let operator: RunningOperator;
let folder: string;

const addressOf = (pod: string): string => `${NETWORK}.${PODS.indexOf(pod) + 1}`;
const primary = async () => (await world.node(NAME))?.status?.primary;
const untilSuccessor = (pod: string) =>
  waitUntil(`the successor ${pod}`, async () => (await primary())?.successor === pod, WAIT);

const setStatus = (name: string, phase: string, ready: "True" | "False") =>
  setPodStatus(world, { name, address: addressOf(name) }, phase, ready);

async function startPod(pod: string): Promise<void> {
  const addresses = Object.fromEntries(PODS.map((one) => [one, addressOf(one)]));
  const process = await startRealPod(world, { archive: NAME, pod, addresses, folder, adminPort: operator.adminPort });
  cleanUp.defer(() => process.kill());
  const client = nodeClient(process.url, { ca: process.caPem, servername: NAME });
  running.set(pod, { process, at: cleanUp.use(new NodeArchive({ token: process.token, client })) });
  await setStatus(pod, "Running", "True");
}

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("shutdown")).path;
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator();
  for (const pod of PODS) operator.standIn.held.add(`${NAMESPACE}/${pod}`);
  await world.create(NAME, {
    replicas: 2,
    collections: [{ name: "default", access: "Public" }],
    failover: { delay: "1h" },
  });
  for (const name of PODS) {
    await waitUntil(`pod ${name}`, () => world.get("Pod", name), WAIT);
    const body = { apiVersion: "v1", kind: "Binding", metadata: { name }, target: { name: `machine-of-${name}` } };
    const path = `/api/v1/namespaces/${NAMESPACE}/pods/${name}/binding`;
    await world.admin.request({ method: "POST", path, body }, world.signal);
    await startPod(name);
  }
});
afterAll(() => cleanUp.disposeAsync());

async function upload(pod: string): Promise<void> {
  const { bytes, sha256 } = sampleFile({ name: `file-${acknowledged.length}`, pages: 2 });
  const send = async () => {
    const response = await running.get(pod)?.at.upload(bytes);
    if (response?.status !== 201) throw new Error(response?.text);
    return true;
  };
  await waitUntil(`an upload at ${pod}`, send, WAIT);
  acknowledged.push(sha256);
}

async function expectSwitchover(from: string, to: string): Promise<void> {
  await upload(from);
  const sinceMs = performance.now();
  const timed = <T>(what: string, work: Promise<T> | undefined) =>
    work?.finally(() => process.stdout.write(`${what} ${Math.round(performance.now() - sinceMs)} ms after SIGTERM\n`));
  const [exitCode] = await Promise.all([timed("Exit", running.get(from)?.process.stop()), timed("Upload", upload(to))]);
  expect(exitCode).toBe(0);
  await waitUntil(`the primary ${to}`, async () => (await primary())?.pod === to, WAIT);
  await world.reason(NAME, "Promoted", "Switchover");
  expect((await world.condition(NAME, "Promoted"))?.message).toBe(`pod ${to} is the primary; nothing was lost`);
  expect((await running.get(to)?.at.hashes())?.toSorted()).toEqual(acknowledged.toSorted());
}

test("a primary whose container is restarted, as after a failed liveness probe, hands over and returns as a replica", async () => {
  await untilSuccessor("duo-1");
  await expectSwitchover("duo-0", "duo-1");
  await startPod("duo-0");
  await untilSuccessor("duo-0");
});

test("a primary whose machine shuts down hands over, and its ended pod keeps no upload waiting", async () => {
  await setStatus("duo-1", "Running", "False");
  await expectSwitchover("duo-1", "duo-0");
  await setStatus("duo-1", "Succeeded", "False");
  await upload("duo-0");
  expect(await primary()).toMatchObject({ pod: "duo-0", term: 2 });
});
