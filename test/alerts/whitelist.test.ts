/**
 * What a platform team sees of a whitelist on real processes: Events, a requested run, and the last success.
 * Runs only with `ARCHIVE_TEST_FULL`.
 */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { SyncPolicy } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { EVENTS } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { expect, test } from "vitest";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { DEADLINE_MS } from "./deadline.ts";
import { startMonitoredCluster } from "./monitored-cluster.ts";
import { scenarioNamespace } from "./scenario-namespace.ts";

const PLUGIN = join(import.meta.dirname, "../../kubectl/src/main.ts");
const NAMES = ["north", "south", "west"];
/** In real time, because a state that lasts for minutes does warn. */
const WAIT = { deadlineMs: DEADLINE_MS, everyMs: 1_000 };

interface StoredEvent extends KubeObject {
  readonly type: string;
  readonly reason: string;
  readonly reportingController?: string;
}

test.skipIf(!canMount())("a whitelist and a policy, without a Warning (needs root)", { timeout: 900_000 }, async () => {
  await using cluster = await startMonitoredCluster();
  await using place = await scenarioNamespace(cluster);
  const { admin, server, signal } = cluster.world;
  const { namespace } = place;
  const statusOf = async (name: string) => (await place.node(name))?.status;
  const spec = { trust: { allowListRefs: [{ name: "whitelist" }] }, discovery: { mode: "Propose" } } as const;
  for (const name of NAMES) await place.create(name, spec);
  const ids = await Promise.all(NAMES.map((name) => waitUntil("id", async () => (await statusOf(name))?.nodeID, WAIT)));
  await place.secret("whitelist", { "node-ids": ids.join("\n") });
  await place.objects.policy("copies", { nodeName: "south", peerSelector: {}, schedule: "0 0 29 2 *" });
  const policy = async () => (await place.get<SyncPolicy & KubeObject>("SyncPolicy", "copies"))?.status;
  for (const name of NAMES)
    await waitUntil("the peers", async () => (await statusOf(name))?.federation?.peers?.ready === 2, WAIT);
  await waitUntil("both pairs", async () => (await policy())?.matched?.pairs === 2, WAIT);

  await place.upload("north", sampleFile({ name: "news", pages: 1 }));
  const args = [PLUGIN, "sync", "copies", "--kubeconfig", server.kubeconfigPath, "-n", namespace];
  await promisify(execFile)(process.execPath, args, { env: { ...process.env, PATH: `${BIN}:${process.env["PATH"]}` } });
  await using south = await place.api("south");
  expect(await south.hashes()).toHaveLength(1);
  expect((await policy())?.peers?.filter(({ lastSuccessTime }) => lastSuccessTime)).toHaveLength(2);

  await place.secret("whitelist", { "node-ids": ids.slice(0, 2).join("\n") });
  const events = async () =>
    (await admin.list<StoredEvent>(EVENTS, { namespace }, signal)).items
      .filter(({ reportingController }) => reportingController?.startsWith("archivestream"))
      .map(({ type, reason }) => `${type} ${reason}`);
  await waitUntil("the removal", async () => (await events()).includes("Normal PeerNoLongerAdmitted"), WAIT);
  expect((await events()).filter((one) => /^Warning|^Normal Peer/.test(one)).sort()).toEqual([
    ...NAMES.map(() => "Normal PeerAdmitted"),
    ...NAMES.map(() => "Normal PeerDiscovered"),
    "Normal PeerNoLongerAdmitted",
  ]);
});
