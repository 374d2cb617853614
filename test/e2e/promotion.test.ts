/**
 * Promotions in a real cluster: one on request, a failover, and scaling down. The tests build on each other. They cordon the machine.
 */
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { output } from "../../tools/scripts/command.mjs";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../testkit/clients/uploads.ts";
import { e2eCluster, kubectl, machineAddress, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { type ClusterReader, readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = "archive-e2e-promotion";
const NAME = "duo";
const PLUGIN = join(import.meta.dirname, "../../kubectl/src/main.ts");
const SOON = { deadlineMs: 240_000, everyMs: 1_000 };

const cluster = e2eCluster();
const stored: SampleFile[] = [];
let archive: NodeArchive;

const inNamespace = (...args: string[]) => kubectl(cluster, ["-n", NAMESPACE, ...args]);
const field = (object: string, path: string) => inNamespace("get", ...object.split(" "), "-o", `jsonpath=${path}`);
const patch = (spec: object) =>
  inNamespace("patch", "archivenode", NAME, "--type=merge", "-p", JSON.stringify({ spec }));
const promotedBy = (reason: string) => {
  const path = '{.status.conditions[?(@.type=="Promoted")].reason}';
  return waitUntil(`promotion: ${reason}`, async () => (await field(`archivenode ${NAME}`, path)) === reason, SOON);
};

/** Uploads through the Service of the primary, and waits until these pods have every file so far. */
async function expectUploadAt(name: string, ...ordinals: readonly number[]): Promise<void> {
  const file = sampleFile({ name, pages: 1 });
  stored.push(file);
  await waitUntil(`${name} to be stored`, async () => (await archive.upload(file.bytes)).status < 300, SOON);
  for (const ordinal of ordinals) {
    const path = `/api/v1/namespaces/${NAMESPACE}/pods/${NAME}-${ordinal}:8080/proxy/api/v1/collections/default/warcs`;
    const hasAll = async () => {
      const list = await kubectl(cluster, ["get", "--raw", path]);
      return stored.every(({ sha256 }) => list.includes(sha256));
    };
    await waitUntil(`pod ${ordinal} to have every file`, hasAll, SOON);
  }
}

/** Waits until each reader has had further responses, and expects that none of its reads has failed so far. */
async function expectMoreReads(readers: readonly ClusterReader[]): Promise<void> {
  for (const reader of readers) {
    const { answered } = await reader.soFar();
    await waitUntil("further reads", async () => (await reader.soFar()).answered > answered, SOON);
    expect((await reader.soFar()).failures).toEqual([]);
  }
}

describe("an archive with two pods", () => {
  beforeAll(async () => {
    await provideRestrictedNamespace(cluster, NAMESPACE);
    await applyObjects(cluster, {
      apiVersion: "archivestream.io/v1alpha1",
      kind: "ArchiveNode",
      metadata: { namespace: NAMESPACE, name: NAME },
      spec: {
        replicas: 2,
        storage: { size: "1Gi" },
        endpoint: { service: { type: "NodePort" } },
        failover: { delay: "5s" },
      },
    });
    await inNamespace("wait", `archivenode/${NAME}`, "--for=condition=Ready", "--timeout=300s");
    const port = await field(`service ${NAME}`, `{.spec.ports[?(@.name=="web")].nodePort}`);
    const token = Buffer.from(await field(`secret ${NAME}-access`, "{.data.token}"), "base64").toString();
    archive = new NodeArchive({ token, client: nodeClient(`http://${await machineAddress(cluster)}:${port}`) });
  }, 400_000);

  test("kubectl archive promote moves the role without restarting a container or refusing a read", async () => {
    await expectUploadAt("first", 0);
    const image = await field(`pod ${NAME}-0`, "{.spec.containers[0].image}");
    const readers = await Promise.all(
      [NAME, `${NAME}-read`].map((service) => {
        const url = `http://${service}:8080/api/v1/collections/default/warcs`;
        return readInCluster(cluster, { namespace: NAMESPACE, image, url, name: `reader-of-${service}` });
      }),
    );
    await expectMoreReads(readers);
    const containers = () => field("pods", "{.items[*].status.containerStatuses[*].containerID}");
    const before = await containers();
    const printed = await output(process.execPath, [PLUGIN, "promote", NAME, "-n", NAMESPACE], { env: cluster.env });
    expect(printed).toContain(`pod ${NAME}-1 is the primary; nothing was lost`);
    await expectUploadAt("second", 0, 1);
    expect(await containers()).toBe(before);
    await expectMoreReads(readers);
    await inNamespace("delete", "pod", `reader-of-${NAME}`, `reader-of-${NAME}-read`);
  });

  test("a replica takes over while the primary cannot be scheduled, and that one returns as a replica", async () => {
    const machine = await field(`pod ${NAME}-1`, "{.spec.nodeName}");
    await kubectl(cluster, ["cordon", machine]);
    try {
      await inNamespace("delete", "pod", `${NAME}-1`);
      await promotedBy("Failover");
      await expectUploadAt("third", 0);
    } finally {
      await kubectl(cluster, ["uncordon", machine]);
    }
    await expectUploadAt("fourth", 0, 1);
  });

  test("scaling down to the first pod keeps what a promoted one stored", async () => {
    await inNamespace("wait", `archivenode/${NAME}`, "--for=condition=Ready", "--timeout=300s");
    await output(process.execPath, [PLUGIN, "promote", NAME, "-n", NAMESPACE], { env: cluster.env });
    await expectUploadAt("fifth", 1);
    await patch({ replicas: 1 });
    await promotedBy("ScaleDown");
    await inNamespace("wait", `pod/${NAME}-1`, "--for=delete", "--timeout=120s");
    await expectUploadAt("sixth", 0);
  });
});
