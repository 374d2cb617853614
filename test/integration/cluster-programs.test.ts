/**
 * Clusters for tests come up from nothing where no image can be pulled, whichever way their programs are provided. Compiling them takes
 * ten minutes, so this is for full runs: `npm run test:full cluster-programs`.
 *
 * @module-tag full
 */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { output } from "../../tools/scripts/command.mjs";
import { tempDir } from "../testkit/temp-dir.ts";

const SCRIPT = fileURLToPath(new URL("../../tools/cluster/kind.mjs", import.meta.url));
const CLUSTER = "archive-other";
const HOUR_MS = 3_600_000;

const CLAIM = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
};

/** Resolves the API server by name, sends it an anonymous request, and writes a file to a volume, not as root. */
const podOf = (version: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "trial" },
  spec: {
    restartPolicy: "Never",
    securityContext: { runAsUser: 65_532 },
    containers: [
      {
        name: "trial",
        image: `localhost/kube/kube-apiserver:${version}`,
        imagePullPolicy: "Never",
        command: ["kubectl", "get", "--raw", "/version", "--profile=heap", "--profile-output=/data/profile"],
        env: [{ name: "KUBERNETES_SERVICE_HOST", value: "kubernetes.default.svc" }], // else its address
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: CLAIM.metadata.name } }],
  },
});

test.each([
  ["oldest", "v1.32.3"],
  ["released", "v1.34.3"],
  ["compiled", "v1.38.0"],
])(
  "%s programs provide a cluster with DNS and volumes",
  async (programs, version) => {
    await using cache = await tempDir(`cluster-${programs}`);
    const env = { ARCHIVE_CACHE: cache.path, ARCHIVE_KUBERNETES: programs };
    const kubeconfig = join(cache.path, "clusters", CLUSTER, "kubeconfig");
    const kubectl = (args: readonly string[], input = "") =>
      output(join(cache.path, "bin/kubectl"), ["--kubeconfig", kubeconfig, ...args], { input });
    try {
      await output("node", [SCRIPT, "up", CLUSTER], { env });
      const items = [CLAIM, podOf(version)];
      await kubectl(["apply", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      await kubectl(["wait", "pod/trial", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=120s"]);
      expect(JSON.parse(await kubectl(["logs", "trial"]))).toMatchObject({ gitVersion: version });
    } finally {
      await output("node", [SCRIPT, "down", CLUSTER], { env });
    }
  },
  HOUR_MS,
);
