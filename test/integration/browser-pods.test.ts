/** The browser pod of an archive exists only while a crawl needs it, also where pods must be `restricted`. */
import type { ArchiveNodeSpec } from "@archivestream/crds";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { StatefulSetObject } from "../../operator/src/cluster/workload-objects.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator-env.ts";
import { put } from "../testkit/operator-installation.ts";
import type { RunningOperator } from "../testkit/running-operator.ts";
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
