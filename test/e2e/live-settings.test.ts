/**
 * Under steady reads and uploads, a new collection, exclusion, crawl and bucket source take effect with no restart and
 * no failed request. The times are printed; the target is 5 s.
 */
import { spawn } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { type NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { startBucketInCluster } from "../testkit/cluster/bucket-in-cluster.ts";
import {
  CLUSTER_WAIT,
  COLLECTION,
  DeliveredArchives,
  kindName,
  NAMESPACE,
} from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import { freePort } from "../testkit/free-port.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const CLOSELY = { ...CLUSTER_WAIT, everyMs: 100 };
const UPLOAD_EVERY_MS = 300;
const SITE = `require("node:http").createServer((_, response) => response.setHeader("content-type", "text/html").end("<p>spleenwort</p>")).listen(8080)`;

const cluster = e2eCluster();
const clusterName = kindName(cluster) ?? "";
const archives = new DeliveredArchives(cluster);
const cleanUp = new AsyncDisposableStack();
const read = sampleFile({ name: "read", pages: 2 });
const stored = sampleFile({ name: "stored", pages: 1 });
const image = `${cluster.images?.node.repository}:${cluster.images?.node.tag}`;
const named = (name: string) => ({ namespace: NAMESPACE, name });
let bucket: Awaited<ReturnType<typeof startBucketInCluster>>;
let site: string;
let apiProxy: string;

/** The response of a pod to an anonymous reader. A process for each request would slow down what is measured. */
async function responseOf(pod: string, path: string): Promise<string> {
  return (await fetch(`${apiProxy}/api/v1/namespaces/${NAMESPACE}/pods/${pod}:8080/proxy${path}`)).text();
}

const shows = async (pod: string, path: string, text: string) => (await responseOf(pod, path)).includes(text);
const lists = (pod: string, collection: string, url: string) =>
  shows(pod, `/${collection}/cdx?url=${encodeURIComponent(url)}`, `"${url}"`);

function keepUploading(archive: NodeArchive, name: string): () => Promise<readonly unknown[]> {
  const results: unknown[] = [];
  const stopped = new AbortController();
  const running = (async () => {
    while (!stopped.signal.aborted) {
      const { bytes } = sampleFile({ name: `${name}${results.length}`, pages: 1 });
      results.push(await archive.upload(bytes, COLLECTION).then(({ status }) => status, String));
      await pause(UPLOAD_EVERY_MS);
    }
  })();
  return async () => {
    stopped.abort();
    await running;
    return results;
  };
}

async function startApiProxy(): Promise<string> {
  const port = await freePort();
  const args = ["proxy", "--address=127.0.0.1", `--port=${port}`];
  const proxy = spawn("kubectl", args, { env: { ...process.env, ...cluster.env }, stdio: "ignore" });
  cleanUp.defer(() => void proxy.kill());
  return `http://127.0.0.1:${port}`;
}

async function startSite(): Promise<string> {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 1 };
  const spec = {
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [{ name: "site", image, command: ["node", "-e", SITE], readinessProbe, securityContext }],
  };
  await applyObjects(cluster, { apiVersion: "v1", kind: "Pod", metadata: named("site"), spec });
  await archives.ready("pod/site");
  return `http://${await archives.field("pod/site", "{.status.podIP}")}:8080`;
}

describe.runIf(clusterName !== "" && S3_PROGRAM !== undefined)("changed settings", () => {
  beforeAll(async () => {
    await provideRestrictedNamespace(cluster, NAMESPACE);
    bucket = cleanUp.use(await startBucketInCluster(cluster, clusterName));
    cleanUp.defer(async () => void (await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"])));
    await bucket.put("stored.warc.gz", stored.bytes);
    apiProxy = await startApiProxy();
    site = await startSite();
    const stringData = { "access-key-id": bucket.key, "secret-access-key": bucket.secret };
    await applyObjects(
      cluster,
      { apiVersion: "v1", kind: "Secret", metadata: named("keys"), stringData },
      { apiVersion: "v1", kind: "ConfigMap", metadata: named("sites"), data: { seeds: `${site}/listed` } },
    );
  });
  afterAll(() => cleanUp.disposeAsync());

  test.each([
    { name: "single", replicas: 1 },
    { name: "triple", replicas: 3 },
  ])("take effect in $replicas pods with no restart and no failed request", async ({ name, replicas }) => {
    const pods = Array.from({ length: replicas }, (_, ordinal) => `${name}-${ordinal}`);
    const containers = () => archives.kubectl("get", "pod", ...pods, "-o", "jsonpath={..containerID}");
    await archives.applyArchive(name, { replicas });
    await archives.ready(`archivenode/${name}`);
    await archives.upload(name, read);
    for (const pod of pods) await archives.untilHeld(pod, read);
    const before = await containers();
    const url = `http://${name}-read.${NAMESPACE}.svc:8080/${COLLECTION}/2030id_/${read.urls[0]}`;
    const reader = await readInCluster(cluster, { namespace: NAMESPACE, image, url, name: `reader-${name}` });
    await using archive = await archives.connect(name);
    const stopUploads = keepUploading(archive, name);

    const apply = async (what: string, spec: object, hasEffect: (pod: string) => Promise<boolean>) => {
      const startedMs = performance.now();
      await archives.patch(name, spec);
      await Promise.all(pods.map((pod) => waitUntil(`${what} at ${pod}`, () => hasEffect(pod), CLOSELY)));
      process.stdout.write(`${replicas} pods, ${what}: ${((performance.now() - startedMs) / 1_000).toFixed(1)} s\n`);
    };
    const [manuals, added] = [COLLECTION, "added"].map((one) => ({ name: one, access: "Public" }));
    const hidden = read.urls[1] ?? "";
    const isHidden = async (pod: string) => {
      const all = await responseOf(pod, `/${COLLECTION}/cdx?url=${new URL(hidden).host}/*`);
      return all.includes(read.urls[0] ?? "") && !all.includes(hidden);
    };
    const crawl = { name: "site", collection: "added", seeds: [`${site}/`], seedsRef: { name: "sites" } };
    const s3 = { endpoint: bucket.endpoint, bucket: bucket.name, credentialsRef: { name: "keys" } };
    try {
      await apply("collection", { collections: [manuals, added] }, (pod) => shows(pod, "/api/v1/collections", "added"));
      expect(await isHidden(`${name}-0`)).toBe(false);
      await apply("exclusion", { collections: [{ ...manuals, exclude: [hidden] }, added] }, isHidden);
      await apply("crawl, until its pages are listed", { crawl: [{ ...crawl, politeness: { delay: "0s" } }] }, (pod) =>
        lists(pod, "added", `${site}/listed`),
      );
      await apply(
        "bucket source, until its file is listed",
        { ingest: [{ name: "bucket", collection: "added", s3 }] },
        (pod) => lists(pod, "added", stored.urls[0] ?? ""),
      );
    } finally {
      expect.soft(new Set(await stopUploads())).toEqual(new Set([201]));
    }
    await archives.ready(`archivenode/${name}`);
    expect(await reader.soFar()).toEqual({
      answered: expect.toSatisfy((count: number) => count > 0) as unknown,
      failures: [],
    });
    expect(await containers()).toBe(before);
    expect(await archives.kubectl("get", "archivenode", name)).toMatch(new RegExp(`PRIMARY.*\\n.* ${name}-0 `));
    await archives.kubectl("delete", `pod/reader-${name}`);
  });

  test("are back in a pod that is replaced while the operator is down", async () => {
    const scale = (replicas: string) =>
      kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "scale", "deployment", RELEASE, `--replicas=${replicas}`]);
    const ofOperator = (...args: readonly string[]) => kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "get", ...args]);
    const replicas = await ofOperator("deployment", RELEASE, "-o", "jsonpath={.spec.replicas}");
    await using down = new AsyncDisposableStack();
    down.defer(async () => void (await scale(replicas)));
    await scale("0");
    await waitUntil("no operator", async () => (await ofOperator("pods", "-o", "name")) === "", CLUSTER_WAIT);
    await archives.kubectl("delete", "pod/single-0");
    await archives.untilHeld("single-0", read);
    const run = (program: string) => archives.kubectl("exec", "single-0", "--", "node", "-p", program);
    expect(await run('fs.readFileSync("/run/archive-node/credentials/keys/secret-access-key", "utf8")')).toContain(
      bucket.secret,
    );
    expect(await run('fs.readdirSync("/var/lib/archive-node/seed-lists").length')).toContain("1");
    expect(await archives.get("single-0", `/${COLLECTION}/2030id_/${read.urls[1]}`)).not.toContain(read.word);
  });
});
