/**
 * GitOps tools adopt, prune and delete in an order of their own. No order leaves a namespace or a CRD terminating.
 *
 * @module-tag system
 */
import { API_VERSION, FINALIZERS } from "@archivestream/crds";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { envFor } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { KINDS } from "../testkit/cluster/e2e-cluster.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { reportHealthy } from "../testkit/operator/healthy-federation.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";

const TIMEOUT = "--timeout=120s";
const TRACKED = "kustomize.toolkit.fluxcd.io/name";
const ANNOUNCING = { deletion: { announce: "1m" } };
const DELETING = { storage: { retention: "Delete" } };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

const kubectl = (args: readonly string[], input?: string) =>
  output("kubectl", [...args], { env: envFor(world.server.kubeconfigPath), input });

function manifests(namespace: string, archive: object, labels: object = {}): string {
  const specs = {
    ArchiveNode: archive,
    FederationPeer: { nodeID: "a".repeat(64) },
    SyncPolicy: { nodeSelector: {}, peerSelector: {}, interval: "10m" },
  };
  const metadata = { namespace, name: "main", labels };
  const items = Object.entries(specs).map(([kind, spec]) => ({ apiVersion: API_VERSION, kind, metadata, spec }));
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

/** A namespace with a ready archive, a peer and a policy. */
async function populated(name: string, archive: object): Promise<ArchiveNamespace> {
  const namespace = await world.beside(name);
  await kubectl(["apply", "-f", "-"], manifests(name, archive));
  await namespace.until("main", "Ready", "True");
  return namespace;
}

/** No kubelet confirms the end of pods here once the operator's stand-in has stopped. */
async function deleteNamespace(name: string): Promise<void> {
  await kubectl(["delete", "namespace", name, "--wait=false"]);
  await kubectl(["-n", name, "delete", "pod", "--all", "--force", "--grace-period=0"]);
  await kubectl(["wait", "--for=delete", `namespace/${name}`, TIMEOUT]);
}

async function startOperator(): Promise<void> {
  operator = await world.startOperator();
  reportHealthy(operator.standIn);
}

describe("in any order", { tags: "full" }, () => {
  beforeAll(async () => {
    world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "gitops" }));
    await startOperator();
  });
  afterAll(() => cleanUp.disposeAsync());

  test("adoption keeps the pod and marks no child; pruning keeps the volume", async () => {
    const namespace = await populated("adopted", ANNOUNCING);
    const pod = await namespace.get("Pod", "main-0");
    const adopt = ["apply", "--server-side", "--force-conflicts", "--field-manager=kustomize-controller", "-f", "-"];
    await kubectl(adopt, manifests("adopted", ANNOUNCING, { [TRACKED]: "archives" }));
    await world.quiet();
    expect((await namespace.get("Pod", "main-0"))?.metadata.uid).toBe(pod?.metadata.uid);
    const children = "all,configmap,secret,pvc,serviceaccount,networkpolicy,pdb";
    expect(await kubectl(["-n", "adopted", "get", children, "-l", TRACKED, "-o", "name"])).toBe("");

    // Argo CD prunes in the foreground.
    await kubectl(["-n", "adopted", "delete", KINDS.join(), "-l", TRACKED, "--cascade=foreground", TIMEOUT]);
    expect(await namespace.node("main")).toBeUndefined();
    expect(await namespace.get("PersistentVolumeClaim", "data-main-0")).toBeDefined();
    await kubectl(["delete", "namespace", "adopted", TIMEOUT]);
  });

  test("namespace first", async () => {
    const namespace = await populated("namespace-first", { ...ANNOUNCING, ...DELETING });
    expect((await namespace.node("main"))?.metadata.finalizers).toEqual([FINALIZERS.announceDeparture]);
    await kubectl(["delete", "namespace", "namespace-first", TIMEOUT]);
  });

  test("operator first", async () => {
    const namespace = await populated("operator-first", { ...ANNOUNCING, ...DELETING });
    await operator[Symbol.asyncDispose]();
    await deleteNamespace("operator-first");
    expect(await namespace.node("main")).toBeUndefined();
    await startOperator();
  });

  test("CRDs first", async () => {
    const namespace = await populated("crds-first", ANNOUNCING);
    await kubectl(["delete", "crd", ...KINDS, TIMEOUT]);
    expect(await namespace.get("PersistentVolumeClaim", "data-main-0")).toBeDefined();
    await kubectl(["delete", "namespace", "crds-first", TIMEOUT]);
  });
});
