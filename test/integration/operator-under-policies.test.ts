/** The operator does its work while the chart's admission policies bind it, as they do where the chart is installed. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { type ApiUser, apiUser } from "../testkit/api-user.ts";
import { applyPolicies, renderPolicies } from "../testkit/chart-policies.ts";
import { pathOf } from "../testkit/kinds-in-cluster.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator-env.ts";
import { put } from "../testkit/operator-installation.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** The operator's account, used by hand. */
let account: ApiUser;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("archives"), ...DEADLINE }));
  const person = cleanUp.use(await apiUser(world.server.kubeconfigPath));
  const { user, namespace } = world.installation;
  const values = [`admissionPolicies.otherOperators={${user}}`, `watchNamespaces={${world.namespace}}`];
  await applyPolicies(person, await renderPolicies(namespace, values));
  account = cleanUp.use(await apiUser(await world.server.userKubeconfig(user, [])));
  await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const isReady = async () => {
  const ready = await world.condition("bound", "Ready");
  return ready?.status === "True" && ready.observedGeneration === (await world.node("bound"))?.metadata.generation;
};

it("makes a node ready, grows its volume, and may still not touch its spec", async () => {
  const growing = { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "growing" } };
  const storageClass = { ...growing, provisioner: "example.test/none", allowVolumeExpansion: true };
  await put(world.admin, storageClass, world.signal);
  await world.create("bound", { storage: { size: "1Gi", className: "growing" } });
  await waitUntil("the node to be ready", isReady, DEADLINE);

  const path = `${pathOf("ArchiveNode", world.namespace, "bound")}?dryRun=All`;
  const refused = await waitUntil(
    "the policies to refuse a changed spec",
    async () => {
      const answer = await account.ask({ method: "PATCH", path, body: { spec: { suspend: true } } });
      return answer.status === 403 ? answer : undefined;
    },
    DEADLINE,
  );
  expect(refused.body.message).toContain("spec belongs to the user who wrote it");

  await world.edit("ArchiveNode", "bound", { spec: { storage: { size: "2Gi" } } });
  await waitUntil(
    "the volume to have grown",
    async () => (await world.node("bound"))?.status?.storage?.capacity === "2Gi" && isReady(),
    DEADLINE,
  );
  expect((await world.node("bound"))?.metadata.annotations).toBeUndefined();
});
