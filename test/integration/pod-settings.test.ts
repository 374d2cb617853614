/**
 * The example of docs/reference/pods.md on a real API server, in a namespace that enforces Pod Security `restricted`.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

type Fields = Record<string, unknown>;
interface Example {
  podTemplate: Fields;
  endpoint: { service: object };
  storage: { claimMetadata: object };
}
interface Stored {
  metadata: { uid: string; labels: Fields; annotations: Fields };
  spec: { initContainers: unknown; containers: [{ volumeMounts: unknown }]; volumeClaimTemplates: [Stored] };
}

const WAIT = { deadlineMs: 90_000 };
const NAMESPACE = freshName("pods");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;

const kubectl = (args: readonly string[], input = "") =>
  output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, "-n", NAMESPACE, ...args], { input });
const apply = (object: object) => kubectl(["apply", "-f", "-"], JSON.stringify(object));
const archive = (name: string, spec: object) =>
  apply({ apiVersion: "archivestream.io/v1alpha1", kind: "ArchiveNode", metadata: { name }, spec });
const found = (name: string) =>
  waitUntil(
    name,
    async () => JSON.parse((await kubectl(["get", name, "--ignore-not-found", "-o=json"])) || "false") as Stored,
    WAIT,
  );

async function example() {
  const page = await readFile(join(import.meta.dirname, "../../docs/reference/pods.md"), "utf8");
  return (parse(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? "") as { spec: Example }).spec;
}

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...WAIT }));
  await kubectl(["label", "--overwrite", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted"]);
  await apply({ apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", metadata: { name: "gvisor" }, handler: "runsc" });
  await world.startOperator();
  await archive("library", await example());
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test("the pod and the Service have the settings of the example", async () => {
  const { podTemplate, endpoint } = await example();
  const { affinity, dnsConfig, runtimeClassName, supplementalGroups } = podTemplate;
  const { spec } = await found("pod/library-0");
  expect(spec).toMatchObject({ affinity, dnsConfig, runtimeClassName, securityContext: { supplementalGroups } });
  expect(spec.initContainers).toMatchObject([
    {
      name: "scanner",
      restartPolicy: "Always",
      volumeMounts: [
        { name: "data", mountPath: "/archive", readOnly: true },
        { name: "extra-scratch", mountPath: "/tmp" },
      ],
    },
  ]);
  expect(spec.containers[0].volumeMounts).toContainEqual({
    name: "extra-certificates",
    mountPath: "/mnt/certificates",
  });
  expect((await found("service/library")).spec).toMatchObject(endpoint.service);
});

test("changed labels and annotations reach the existing claim and the template, and the pod stays", async () => {
  const spec = await example();
  expect((await found("pvc/data-library-0")).metadata).toMatchObject(spec.storage.claimMetadata);
  const { uid } = (await found("pod/library-0")).metadata;
  const labels = { team: "web", "archivestream.io/node": "other" };
  await archive("library", { ...spec, storage: { claimMetadata: { labels } } });
  const template = async () => (await found("statefulset/library")).spec.volumeClaimTemplates[0].metadata;
  await waitUntil("the new template", async () => (await template()).labels["team"] === "web", WAIT);
  const { metadata } = await found("pvc/data-library-0");
  expect(metadata.labels).toMatchObject({ team: "web", "archivestream.io/node": "library" });
  expect([metadata.labels["cost-centre"], metadata.annotations["example.org/snapshots"]]).toEqual([
    undefined,
    undefined,
  ]);
  expect((await found("pod/library-0")).metadata.uid).toBe(uid);
});

const sidecar = (securityContext: object) => ({ sidecars: [{ name: "s", image: "s:1", securityContext }] });

test.each([
  ["privileged", sidecar({ privileged: true })],
  ["capabilities", sidecar({ capabilities: { add: ["NET_ADMIN"] } })],
  ["runAsUser", sidecar({ runAsUser: 0 })],
  ["hostPath", { volumes: [{ name: "v", hostPath: { path: "/" } }] }],
  ["projected", { volumes: [{ name: "v", projected: { sources: [{ serviceAccountToken: { path: "t" } }] } }] }],
  ["automountServiceAccountToken", { automountServiceAccountToken: true }],
])("%s is rejected", async (field, podTemplate) => {
  await expect(archive("refused", { podTemplate })).rejects.toThrow(field);
});
