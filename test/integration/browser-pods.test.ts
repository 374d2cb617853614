/**
 * The browser pods of an archive exist only while crawls need them, also where pods must be `restricted`.
 *
 * @module-tag system
 */
import type { ArchiveNodeSpec } from "@archivestream/crds";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { StatefulSetObject } from "../../operator/src/cluster/workload-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const KINDS = ["ServiceAccount", "Service", "NetworkPolicy", "StatefulSet", "Pod"] as const;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  const name = freshName("browsers");
  world = cleanUp.use(await operatorEnv({ namespace: name, ...WAIT }));
  const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
  await put(world.admin, { apiVersion: "v1", kind: "Namespace", metadata: { name, labels } }, world.signal);
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

/** Kinds of which the browser pod of the archive has an object. */
async function present() {
  const found = await Promise.all(
    KINDS.map((kind) => world.get(kind, kind === "Pod" ? "alpha-browser-0" : "alpha-browser")),
  );
  return KINDS.filter((_, place) => found[place] !== undefined);
}

test("the browser pod exists while a crawl has `browser`", async () => {
  const crawlWith = (browser: boolean): ArchiveNodeSpec => ({
    crawl: [{ name: "app", seeds: ["https://app.example/"], browser }],
  });
  await world.create("alpha", crawlWith(true));
  await world.until("alpha", "Ready", "True");
  await waitUntil("all of the browser pod", async () => (await present()).length === KINDS.length, WAIT);
  await world.edit("ArchiveNode", "alpha", { spec: crawlWith(false) });
  await waitUntil("nothing of the browser pod", async () => (await present()).length === 0, WAIT);
  expect((await world.until("alpha", "Ready", "True")).status).toBe("True");
});

test("pods follow the demand up to the maximum, and one that is in use stays", async () => {
  const specWith = (crawls: number): ArchiveNodeSpec => ({
    browser: { maxPods: 3, crawlsPerPod: 1 },
    crawl: Array.from({ length: crawls }, (_, n) => ({
      name: `app-${n}`,
      seeds: ["https://app.example/"],
      browser: true,
    })),
  });
  const offered = () => operator.standIn.settingsOf(`${world.namespace}/alpha-0`)?.browserPods?.addresses;
  const pods = async () => (await world.get<StatefulSetObject>("StatefulSet", "alpha-browser"))?.spec.replicas;
  await world.edit("ArchiveNode", "alpha", { spec: specWith(4) });
  await waitUntil("three pods on offer", () => offered()?.length === 3, WAIT);
  expect(offered()?.[2]).toBe(`alpha-browser-2.${world.namespace}.svc:9222`);
  expect(await pods()).toBe(3);
  expect(await world.get("Service", "alpha-browser-2")).toBeDefined();

  // The second pod still has a browser.
  operator.standIn.overrides.set("alpha-0", () => ({ browsers: { wanted: 0, held: 2 } }));
  await world.edit("ArchiveNode", "alpha", { spec: specWith(0) });
  await waitUntil("the idle pod to be removed", async () => (await pods()) === 2, WAIT);
  await waitUntil("the offer to be withdrawn", () => offered()?.length === 0, WAIT);
  await world.quiet();
  expect([await pods(), await world.get("Service", "alpha-browser-2")]).toEqual([2, undefined]);

  operator.standIn.overrides.delete("alpha-0");
  // A new document makes the operator poll at once.
  await world.edit("ArchiveNode", "alpha", { spec: { logLevel: "debug" } });
  await waitUntil("no browser pod", async () => (await present()).length === 0, WAIT);
});

test("`Never` removes a pod at once, although the archive still holds it", async () => {
  await world.edit("ArchiveNode", "alpha", { spec: { browser: { mode: "Always" } } });
  await waitUntil("all of the browser pod", async () => (await present()).length === KINDS.length, WAIT);
  operator.standIn.overrides.set("alpha-0", () => ({ browsers: { wanted: 1, held: 1 } }));
  await world.edit("ArchiveNode", "alpha", {
    spec: { browser: { mode: "Never", maxPods: null, crawlsPerPod: null } },
  } as never);
  await waitUntil("no browser pod", async () => (await present()).length === 0, WAIT);
  operator.standIn.overrides.delete("alpha-0");
});

test("a missing image breaks only one browser pod, and its archive reports it", async () => {
  const names = ["beta", "gamma", "delta"];
  const podOf = async (name: string) => (await world.get("Pod", `${name}-browser-0`))?.metadata.uid;
  const serves = async (name: string) => {
    const set = await world.get<StatefulSetObject>("StatefulSet", `${name}-browser`);
    const { readyReplicas, updatedReplicas, observedGeneration } = set?.status ?? {};
    return readyReplicas === 1 && updatedReplicas === 1 && observedGeneration === set?.metadata.generation;
  };
  const availableOf = async (name: string) => (await world.condition(name, "Available"))?.message ?? "";
  for (const name of names) await world.create(name, { browser: { mode: "Always" } });
  for (const name of names) await waitUntil(`the browser of ${name}`, () => serves(name), WAIT);
  await world.quiet();
  const before = new Map(await Promise.all(names.map(async (name) => [name, await podOf(name)] as const)));

  const missing = "example.test/archive-browser:0.2.O";
  operator.standIn.missingImages.add(missing);
  await operator.restart({ browserImage: missing });
  const findBroken = async () => {
    const messages = await Promise.all(names.map(availableOf));
    return names.find((_name, place) => messages[place]?.includes(`image ${missing} cannot be pulled`));
  };
  const broken = await waitUntil("an archive to name the image", findBroken, WAIT);
  expect(await world.condition(broken, "Ready")).toMatchObject({ status: "True" });
  await operator.restart();
  await world.quiet();
  for (const name of names.filter((one) => one !== broken)) expect(await podOf(name)).toBe(before.get(name));

  await operator.restart({ browserImage: "example.test/archive-browser:0.2.0" });
  const isReplaced = async (name: string) => (await podOf(name)) !== before.get(name) && (await serves(name));
  for (const name of names) await waitUntil(`the new browser of ${name}`, () => isReplaced(name), WAIT);
  await waitUntil("nothing to be said", async () => !(await availableOf(broken)).includes("browser"), WAIT);
});
