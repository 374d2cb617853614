/**
 * Entries of an ArchiveNode reach its pods without a restart. The tests build on each other.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import type { SettingsDocument } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 60_000 };
const NAMESPACE = freshName("live");
const NEWS = { name: "news", access: "Public" } as const;
const CRAWL = {
  name: "site",
  seeds: ["https://example.org/"],
  seedsRef: { name: "sites" },
  collection: "from-browser",
};
const BUCKET = {
  name: "bucket",
  s3: { endpoint: "https://s3.example", bucket: "abc", credentialsRef: { name: "keys" } },
};
const visibilityRules = ["exclude *", "allow example.org"];
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;
let firstPods: readonly (string | undefined)[];

const pods = () =>
  Promise.all([0, 1].map(async (ordinal) => (await world.get("Pod", `alpha-${ordinal}`))?.metadata.uid));
const edit = (spec: object, name = "alpha") => world.edit("ArchiveNode", name, { spec });
const store = (kind: string, name: string, content: object) =>
  put(world.admin, { apiVersion: "v1", kind, metadata: { namespace: NAMESPACE, name }, ...content }, world.signal);
const storeKeys = (secret: string) =>
  store("Secret", "keys", { stringData: { "access-key-id": "id", "secret-access-key": secret, other: "unrelated" } });
const base64 = (text: string) => Buffer.from(text).toString("base64");
const heldBy = (pod: string) => operator.standIn.settingsOf(`${NAMESPACE}/${pod}`);

async function untilHeld(expected: Partial<Record<keyof SettingsDocument, unknown>>): Promise<void> {
  for (const pod of ["alpha-0", "alpha-1"])
    await expect.poll(() => heldBy(pod), { timeout: WAIT.deadlineMs }).toMatchObject(expected);
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  operator = await world.startOperator({ remount: false });
  await world.create("alpha", { replicas: 2, collections: [NEWS] });
  await world.ready("alpha");
  firstPods = await pods();
});
afterAll(() => cleanUp.disposeAsync());

test("entries, credentials and seed lists are pushed, also when only their Secret or ConfigMap changes", async () => {
  await storeKeys("first-secret");
  await store("ConfigMap", "sites", { data: { seeds: "https://a.example/" } });
  await edit({ crawl: [CRAWL], ingest: [BUCKET] });
  const from = { credentials: "/run/archive-node/credentials/keys" };
  await untilHeld({ entries: { crawls: [{ collection: "from-browser" }], sources: [{ from }] } });
  await storeKeys("second-secret");
  await untilHeld({ credentials: { keys: { "secret-access-key": base64("second-secret") } } });
  expect(heldBy("alpha-0")?.credentials["keys"]).not.toHaveProperty("other");
  await store("ConfigMap", "sites", { data: { seeds: "https://b.example/" } });
  const listOfPod = async () => operator.standIn.seedLists.get(heldBy("alpha-0")?.seedLists["sites"] ?? "");
  await waitUntil("the new list", async () => (await listOfPod()) === "https://b.example/", WAIT);
  await world.ready("alpha");
  const visible = await Promise.all([world.get<KubeObject>("ConfigMap", "alpha-config"), world.node("alpha")]);
  expect(JSON.stringify(visible)).not.toMatch(new RegExp(`second-secret|${base64("second-secret")}`));
  expect((await world.node("alpha"))?.status?.effective?.primary).toBe("alpha-0");
});

test("invalid entries keep their last valid value and their restrictions, also in a new operator process", async () => {
  const collections = [
    { ...NEWS, access: "Federation", exclude: ["example.net", "private"] },
    { name: "maps", access: "Public", visibilityRules },
  ];
  await edit({ collections, crawl: [{ ...CRAWL, depth: 1, exclude: ["(?=a)"] }] });
  const entries = {
    collections: [
      { access: "Federation", exclude: ["example.net"] },
      { name: "maps", visibilityRules },
    ],
    crawls: [{}],
  };
  await untilHeld({ entries });
  expect(heldBy("alpha-0")?.entries.crawls[0]).not.toHaveProperty("depth");
  await world.reason("alpha", "ConfigSynced", "EntriesInvalid");
  const { message } = await world.until("alpha", "Accepted", "False");
  expect(message).toMatch(/spec\.collections\[0\]\.exclude\[1\].*spec\.crawl\[0\]\.exclude\[0\]/);
  const writes = await world.quiet();
  const before = heldBy("alpha-0");
  await operator.restart();
  await world.quiet();
  expect((await world.writes()).slice(writes).filter((write) => JSON.stringify(write).includes("alpha"))).toEqual([]);
  expect(heldBy("alpha-0")).toEqual(before);
});

test("problems that only a pod can see are reported", async () => {
  operator.standIn.settingsProblems = ["site in crawls names collection from-browser, which does not exist"];
  await edit({ collections: [NEWS], crawl: [CRAWL] });
  const says = async () => (await world.condition("alpha", "Ready"))?.message.includes("from-browser, which does not");
  await waitUntil("Ready to name the problem", says, WAIT);
  operator.standIn.settingsProblems = [];
});

test("a restriction takes effect although the StatefulSet is rejected, and no pod has restarted", async () => {
  const resources = { requests: { memory: "2Gi" }, limits: { memory: "1Gi" } };
  await edit({ resources, collections: [{ ...NEWS, access: "Private" }] });
  await world.reason("alpha", "Stalled", "InvalidSpec");
  await untilHeld({ entries: { collections: [{ access: "Private" }] } });
  await edit({ resources: null });
  await world.ready("alpha");
  expect(await pods()).toEqual(firstPods);
});

test("the chart's proxy credentials and CAs reach the archives that have none of their own", async () => {
  const folder = await tempDir("chart-files");
  cleanUp.defer(() => folder.remove());
  const mount = (name: string, content: string) => writeFile(join(folder.path, name), content);
  await Promise.all([mount("username", "all"), mount("ca.crt", "CA of all")]);
  const files = { credentialsFolder: folder.path, caFolder: folder.path };
  await operator.restart({ outgoing: { proxyUrl: "http://proxy.example:3128", noProxy: [], ...files } });
  await world.create("beta");
  const untilCredentials = (expected: SettingsDocument["credentials"]) =>
    expect.poll(() => heldBy("beta-0")?.credentials, { timeout: WAIT.deadlineMs }).toEqual(expected);
  const says = async () => JSON.stringify((await world.node("beta"))?.status).includes("credentialsSecret");
  await waitUntil("a condition about the incomplete Secret", says, WAIT);
  await mount("password", "of-all");
  await untilCredentials({
    "operator.-proxy": { username: base64("all"), password: base64("of-all") },
    "additional.-cas": { "ca.crt": base64("CA of all") },
  });

  await store("Secret", "proxy", { stringData: { username: "beta", password: "own" } });
  await store("ConfigMap", "cas", { data: { "bundle.pem": "own CA" } });
  const outgoingProxy = { url: "http://other.example:3128", credentialsRef: { name: "proxy" } };
  await edit({ outgoingProxy, additionalCAs: { name: "cas", key: "bundle.pem" } }, "beta");
  await untilCredentials({
    proxy: { username: base64("beta"), password: base64("own") },
    "additional.-cas": { "ca.crt": base64("own CA") },
  });
  await world.ready("beta");
});
