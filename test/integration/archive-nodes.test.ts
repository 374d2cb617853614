/** An ArchiveNode gets its children and keeps them, against a real API server with its controllers. */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 120_000 };
const NAMESPACE = freshName("archives");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  await world.startOperator();
});
afterAll(() => cleanUp.disposeAsync());

test("an ArchiveNode gets all of its children and becomes ready", async () => {
  await world.ready("alpha");
  const names = async (kind: keyof typeof RESOURCES) =>
    (
      await world.admin.list(
        RESOURCES[kind],
        { namespace: NAMESPACE, labelSelector: "archivestream.io/node=alpha" },
        world.signal,
      )
    ).items
      .map((item) => item.metadata.name)
      .sort();
  expect(await names("Secret")).toEqual(
    ["access", "admin-tls", "identity", "keys", "recovery", "settings", "trust"].map((one) => `alpha-${one}`),
  );
  expect(await names("ConfigMap")).toEqual(["alpha-config", "alpha-federation"]);
  expect(await names("Service")).toEqual(["alpha", "alpha-headless", "alpha-read"]);
  expect(await names("StatefulSet")).toEqual(["alpha"]);
  expect(await names("NetworkPolicy")).toEqual(["alpha"]);
  expect(await names("ServiceAccount")).toEqual(["alpha"]);
  expect((await world.node("alpha"))?.status).toMatchObject({
    observedGeneration: 1,
    readyReplicas: 1,
    trust: { sequence: 1, observedSequence: 1 },
    federation: { configSequence: 1, observedConfigSequence: 1 },
  });
});

test("edited children are repaired, also those whose contents are not cached", async () => {
  await world.edit("Service", "alpha", { spec: { ports: [{ name: "web", port: 1, protocol: "TCP" }] } });
  await world.edit("ConfigMap", "alpha-config", { data: { "config.json": "{}" } });
  await world.edit("StatefulSet", "alpha", { spec: { replicas: 0 } });
  await world.edit("Secret", "alpha-admin-tls", { data: { "tls.crt": "" } });
  await waitUntil(
    "the edits to be undone",
    async () => {
      const service = await world.get<KubeObject & { spec: { ports: { port: number }[] } }>("Service", "alpha");
      const config = await world.get<KubeObject & { data: Record<string, string> }>("ConfigMap", "alpha-config");
      const set = await world.get<KubeObject & { spec: { replicas: number } }>("StatefulSet", "alpha");
      const tls = await world.get<KubeObject & { data: Record<string, string> }>("Secret", "alpha-admin-tls");
      return (
        service?.spec.ports.some((one) => one.port === 8443) === true &&
        config?.data["config.json"] !== "{}" &&
        set?.spec.replicas === 1 &&
        tls?.data["tls.crt"] !== ""
      );
    },
    DEADLINE,
  );
  await world.ready("alpha");
});

test("no request of the operator was denied", async () => {
  const refused = (await world.requests()).filter((one) => one.responseStatus?.code === 403);
  expect(refused.map((one) => `${one.verb} ${one.requestURI}`)).toEqual([]);
});
