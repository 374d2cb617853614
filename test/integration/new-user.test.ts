/**
 * Typical mistakes of a new user, on a real API server: every refusal and every condition names the next step.
 *
 * @module-tag system
 */
import type { ArchiveNodeSpec } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, it } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { setQuota } from "../testkit/api-server/quota.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { newNode } from "../testkit/operator/operator-installation.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
/** Has a quota that admits neither pods nor volumes. */
let full: ArchiveNamespace;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("free"), ...DEADLINE }));
  full = await world.beside(freshName("full"));
  const hard = { pods: "0", "requests.storage": "1Gi" };
  await setQuota(world.admin, { namespace: full.namespace, name: "team", hard }, world.signal);
  const operator = await world.startOperator();
  operator.standIn.held.add(`${world.namespace}/late-0`);
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

it.each<[why: string, name: string, spec: ArchiveNodeSpec, answer: RegExp]>([
  ["no address", "nowhere", { endpoint: { advertised: "https://" } }, /advertised must consist of https:\/\/, a host/],
  [
    "no port",
    "beyond",
    { endpoint: { advertised: "https://archive.example:99999" } },
    /advertised must consist of https:\/\/, a host/,
  ],
  ["a name that pods cannot carry", "n".repeat(41), {}, /metadata\.name must have at most 40 characters/],
])("%s is refused at once", async (_why, name, spec, answer) => {
  const node = newNode(world.namespace, name, spec) as ReturnType<typeof newNode> & KubeObject;
  await expect(world.admin.create(RESOURCES.ArchiveNode, node, world.signal)).rejects.toThrow(answer);
});

it.each<[why: string, name: string, spec: ArchiveNodeSpec, where: "free" | "full", message: RegExp]>([
  [
    "a volume that is too small",
    "tiny",
    { storage: { size: "50Mi" } },
    "free",
    /set spec\.storage\.size to 512Mi or more/,
  ],
  ["a volume of a fraction", "crumb", { storage: { size: "1500m" } }, "free", /set spec\.storage\.size to 512Mi/],
  ["a negative volume size", "minus", { storage: { size: -5 } }, "free", /size is -5,.* set spec\.storage\.size/],
  ["a missing identity", "lone", { identity: { secretRef: { name: "mine" } } }, "free", /Secret mine, .* create it/],
  ["a suspended node", "asleep", { suspend: true }, "free", /spec\.suspend is true: set it to false/],
  ["a pod that does not start", "late", {}, "free", /0 of 1 pods ready; pod late-0: .*kubectl describe pod late-0/],
  ["a full quota", "much", {}, "full", /ResourceQuota team is exceeded by .+; raise that quota/],
])("%s is not ready, and says what to do", async (_why, name, spec, where, message) => {
  const namespace = where === "full" ? full : world;
  await namespace.create(name, spec);
  const isSaid = async () => {
    const ready = await namespace.condition(name, "Ready");
    return ready?.status !== "True" && message.test(ready?.message ?? "");
  };
  await waitUntil(`${name} to say ${message}`, isSaid, DEADLINE);
});

it("a size is accepted in any form that the API allows", async () => {
  await world.create("odd", { storage: { size: "1.5Gi" } });
  await world.ready("odd");
  expect((await world.node("odd"))?.status?.storage).toMatchObject({ capacity: "1536Mi", resizing: false });
});

it("a volume that is too small is not created", async () => {
  const { admin, namespace, signal } = world;
  const claims = await admin.list(RESOURCES.PersistentVolumeClaim, { namespace }, signal);
  expect(claims.items.map(({ metadata }) => metadata.name)).not.toContain("data-tiny-0");
});
