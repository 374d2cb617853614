/**
 * Tests delete things: they use a cluster of their own or, where that does no harm, the one of ARCHIVE_TEST_KUBECONFIG,
 * never that of KUBECONFIG.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ApiServer } from "../testkit/api-server/api-server-handle.ts";
import { writeKubeconfig } from "../testkit/api-server/kubeconfig.ts";
import { proxiedNamespace } from "../testkit/api-server/proxied-namespace.ts";
import { sharedApiServer } from "../testkit/api-server/shared-api-server.ts";
import { type E2eCluster, givenCluster, helm, kubectl } from "../testkit/cluster/e2e-cluster.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";

let folder: TempDir;
/** Stands in for a developer's own cluster. */
let server: ApiServer;

beforeEach(async () => {
  folder = await tempDir("given-kubeconfig");
  // The developer's kubeconfig points to an address where nothing listens.
  const own = join(folder.path, "own");
  vi.stubEnv("KUBECONFIG", own);
  server = await sharedApiServer();
  const { caPem, admin } = server;
  await writeKubeconfig(own, { url: "https://127.0.0.1:9", caPem, user: admin });
  vi.stubEnv("HELM_KUBEAPISERVER", "https://127.0.0.1:9");
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await folder.remove();
});

test("KUBECONFIG is not read, ARCHIVE_TEST_KUBECONFIG is", async () => {
  vi.stubEnv("ARCHIVE_TEST_KUBECONFIG", server.kubeconfigPath);
  vi.stubEnv("ARCHIVE_TEST_IMAGES", "registry:5000/node:1,registry:5000/operator:2");
  const cluster = givenCluster() as E2eCluster;
  expect(cluster.images?.operator).toEqual({ repository: "registry:5000/operator", tag: "2" });
  expect(await kubectl(cluster, ["get", "--raw", "/readyz"])).toBe("ok");
  expect(await helm(cluster, ["list", "--short", "--all-namespaces"])).toBe("");
  // It does lead elsewhere when it is read.
  const own = { ...cluster, env: { ...cluster.env, KUBECONFIG: String(process.env["KUBECONFIG"]) } };
  await expect(kubectl(own, ["get", "--raw", "/readyz"])).rejects.toThrow("127.0.0.1:9");
});

test("only tests that keep to namespaces of their own use the given cluster's API server", async () => {
  vi.stubEnv("ARCHIVE_TEST_KUBECONFIG", server.kubeconfigPath);
  const given = await sharedApiServer({ mayBeGiven: true });
  expect(given.url).toBe(server.url);
  expect(() => given.pause()).toThrow("not ours to break");
  await given.stop();
  const ours = await sharedApiServer();
  expect(() => ours.pause()).toThrow("other tests use this API server");
  expect(await readFile(ours.auditLogPath ?? "", "utf8")).toContain("/readyz");
});

test("a namespace that a test created in a given cluster is deleted after the test", async () => {
  vi.stubEnv("ARCHIVE_TEST_KUBECONFIG", server.kubeconfigPath);
  const { namespace } = await (async () => {
    await using world = await proxiedNamespace(server);
    return world;
  })();
  const shown = ["get", "namespace", namespace, "--ignore-not-found", "-o", "jsonpath={.status.phase}"];
  expect(["Terminating", ""]).toContain(await kubectl(givenCluster() as E2eCluster, shown));
});
