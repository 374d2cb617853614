/**
 * Two operators in one cluster: each has the ArchiveNodes of its class, and leaves the pods of the other alone. Of two of one
 * class, one works, unless one of them is limited to some namespaces: it keeps these.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { createOperatorNamespace, newNode, put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

type Secret = KubeObject & { readonly data?: Readonly<Record<string, string>> };

const CLASS = "special";
const OTHER_NAMESPACE = "archive-special";
const DEADLINE = { deadlineMs: 60_000 };
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let plain: RunningOperator;
let special: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "classes" }));
  await createOperatorNamespace(world.admin, OTHER_NAMESPACE, world.signal);
  plain = await world.startOperator();
  const config = { className: CLASS, namespace: OTHER_NAMESPACE };
  special = await world.startOperator({ config });
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test("nodes of both classes become ready, and no pod is dialled by the operator of the other class", async () => {
  await world.create("alpha");
  await world.create("beta", { className: CLASS });
  await world.ready("alpha", "beta");
  // An operator that polls the pods of these nodes also polls the earlier ones.
  await world.create("alpha-later");
  await world.create("beta-later", { className: CLASS });
  await world.ready("alpha-later", "beta-later");
  const server = (name: string) => `${name}-0.${name}-headless.classes.svc`;
  expect(plain.standIn.dialled).toEqual(new Set([server("alpha"), server("alpha-later")]));
  expect(special.standIn.dialled).toEqual(new Set([server("beta"), server("beta-later")]));
});

test("a second installation of one class stands by, is not ready and says why; the first one keeps working", async () => {
  const config = { className: "twice", leaderElection: true };
  await using first = await world.startOperator({ config });
  await world.create("gamma", { className: "twice" });
  await world.ready("gamma");
  await using second = await world.startOperator({ config: { ...config, namespace: OTHER_NAMESPACE } });
  const ask = async (path: string) => {
    const answer = await fetch(`http://127.0.0.1:${second.healthPort()}${path}`);
    return { status: answer.status, text: await answer.text() };
  };
  const standsBy = async () => (await ask("/readyz")).text.includes("leads from namespace archive-system");
  await waitUntil("the second to name the first", standsBy, { deadlineMs: 60_000 });
  expect((await ask("/readyz")).status).toBe(503);
  expect((await ask("/metrics")).text).toContain("archivestream_rival_operators 1");
  await world.create("gamma-later", { className: "twice" });
  await world.ready("gamma-later");
  expect(first.standIn.dialled.size).toBe(2);
  expect(second.standIn.dialled.size).toBe(0);
});

test("one that is limited to a namespace keeps it, and one of the same class for all namespaces leads everywhere else", async () => {
  const config = { className: "shared", leaderElection: true };
  const limitedTo = { namespace: OTHER_NAMESPACE, watchNamespaces: [OTHER_NAMESPACE] };
  await using limited = await world.startOperator({ config: { ...config, ...limitedTo } });
  const createThere = (name: string) =>
    put(world.admin, newNode(OTHER_NAMESPACE, name, { className: "shared" }) as KubeObject, world.signal);
  const dials = (name: string) => () => [...limited.standIn.dialled].some((server) => server.startsWith(`${name}-0.`));
  await createThere("delta");
  await waitUntil("the limited operator to lead", dials("delta"), { deadlineMs: 60_000 });
  await using everywhere = await world.startOperator({ config });
  await world.create("epsilon", { className: "shared" });
  await world.ready("epsilon");
  const metrics = await (await fetch(`http://127.0.0.1:${everywhere.healthPort()}/metrics`)).text();
  expect(metrics).toContain("archivestream_namespaces_left_to_others 1");
  expect(metrics).toContain("archivestream_rival_operators 0");
  await createThere("delta-later");
  await waitUntil("it to go on", dials("delta-later"), { deadlineMs: 60_000 });
  expect([...everywhere.standIn.dialled]).toEqual(["epsilon-0.epsilon-headless.classes.svc"]);
});

test.each([
  { sees: "each other's Lease", hasClusterRights: true },
  { sees: "nothing of each other", hasClusterRights: false },
])("of two that are limited to one further namespace and see $sees, the second leaves it", async (given) => {
  const className = `limited-${given.hasClusterRights}`;
  const one = `${className}-one`;
  const two = `${className}-two`;
  for (const home of [one, two]) await createOperatorNamespace(world.admin, home, world.signal);
  const config = {
    className,
    leaderElection: true,
    watchNamespaces: ["classes"],
    hasClusterRights: given.hasClusterRights,
  };
  await using first = await world.startOperator({ config: { ...config, namespace: one } });
  const name = `${className}-node`;
  await world.create(name, { className });
  await world.ready(name);
  const authority = async () => (await world.get<Secret>("Secret", `${name}-admin-tls`))?.data?.["ca.crt"];
  const before = await authority();

  await using second = await world.startOperator({ config: { ...config, namespace: two } });
  const metrics = async () => (await fetch(`http://127.0.0.1:${second.healthPort()}/metrics`)).text();
  const hasLeft = async () => (await metrics()).includes("archivestream_namespaces_left_to_others 1");
  await waitUntil("the second to leave the namespace", hasLeft, DEADLINE);
  const replaced = async () =>
    (await world.writes()).filter(({ objectRef }) => objectRef?.name === `${name}-admin-tls`).length;
  await waitUntil("the first to have put its CA back", async () => (await authority()) === before, DEADLINE);
  await Promise.all([first.idle(), second.idle()]);
  const writes = await replaced();
  expect(writes).toBeLessThan(10);
  await world.create(`${name}-later`, { className });
  await world.ready(`${name}-later`);
  await Promise.all([first.idle(), second.idle()]);
  expect(await replaced()).toBe(writes);
  expect(await authority()).toBe(before);
  expect(first.standIn.dialled.size).toBe(2);
});
