/**
 * Deletion of an ArchiveNode: its data follows the last spec, however late that was written, and peers are notified.
 *
 * @module-tag system
 */

import { FINALIZERS } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = freshName("departures");
const WAIT = { deadlineMs: 90_000 };
/** Deletions immediately after the patch; with a race, some of them would lose data. */
const TIMES = process.env["ARCHIVE_TEST_FULL"] === "1" ? 20 : 6;
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, deadlineMs: WAIT.deadlineMs }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

const claim = (node: string) => world.get("PersistentVolumeClaim", `data-${node}-0`);
const identity = (node: string) => world.get("Secret", `${node}-identity`);
const isGone = (what: string, get: () => Promise<KubeObject | undefined>) =>
  waitUntil(`${what} to be gone`, async () => (await get()) === undefined, WAIT);
const retention = (wanted: "Retain" | "Delete") => ({ spec: { storage: { retention: wanted } } });

async function made(name: string, wanted: "Retain" | "Delete") {
  await world.create(name, retention(wanted).spec);
  await world.until(name, "Ready", "True");
  return { claim: (await claim(name))?.metadata.uid, identity: (await identity(name))?.metadata.uid };
}

/** Waits until the StatefulSet and the pods are deleted, with everything that they own. */
async function cleared(name: string) {
  await isGone(`StatefulSet ${name}`, () => world.get("StatefulSet", name));
  await isGone(`pod ${name}-0`, () => world.get("Pod", `${name}-0`));
}

test(`Retain that is set right before the deletion keeps volume and identity, ${TIMES} times`, async () => {
  const names = Array.from({ length: TIMES }, (_, index) => `kept-${index}`);
  const before = await Promise.all(names.map((name) => made(name, "Delete")));
  for (const name of names) {
    await world.edit("ArchiveNode", name, retention("Retain"));
    await world.remove("ArchiveNode", name);
  }
  await Promise.all(names.map(cleared));
  const after = await Promise.all(names.map(async (name) => [await claim(name), await identity(name)]));
  expect(after.map((kept) => kept.map((one) => one?.metadata.uid))).toEqual(
    before.map((one) => [one.claim, one.identity]),
  );
  expect(after.flat().map((one) => one?.metadata.deletionTimestamp)).toEqual(after.flat().map(() => undefined));
});

test("Delete that is set right before the deletion deletes volume and identity", async () => {
  await made("late", "Retain");
  await world.edit("ArchiveNode", "late", retention("Delete"));
  await world.remove("ArchiveNode", "late");
  await isGone("the claim", () => claim("late"));
  await isGone("the identity", () => identity("late"));
});

test("a node that is recreated immediately gets a new volume and identity, and its edits are not throttled", async () => {
  const uids: (string | undefined)[] = [];
  for (let round = 0; round < 3; round += 1) {
    const one = await made("anew", "Delete");
    uids.push(one.claim, one.identity);
    await world.remove("ArchiveNode", "anew");
  }
  expect(new Set(uids).size).toBe(6);
  const last = await made("anew", "Delete");
  await world.edit("ArchiveNode", "anew", retention("Retain"));
  await world.remove("ArchiveNode", "anew");
  await cleared("anew");
  expect((await claim("anew"))?.metadata).toMatchObject({ uid: last.claim });
  expect((await claim("anew"))?.metadata.deletionTimestamp).toBeUndefined();
});

test("a node that announces its departure stays until its peers are notified or the timeout expires", async () => {
  const { standIn } = operator;
  const deletion = (announce: string) => ({ deletion: { announce } });
  const asked = () => standIn.calls.get(`POST ${ADMIN_PATHS.departure}`) ?? 0;
  const held = async (name: string) =>
    (await world.node(name))?.metadata.finalizers?.includes(FINALIZERS.announceDeparture) ?? false;
  standIn.departure = { peers: 2, told: 1 };
  await world.create("polite", deletion("10m"));
  await world.create("hasty", deletion("5s"));
  await world.create("silent", deletion("10m"));
  for (const name of ["polite", "hasty", "silent"]) await world.until(name, "Ready", "True");
  await world.edit("ArchiveNode", "silent", { spec: { deletion: null } });
  await waitUntil("the finalizer to go", async () => !(await held("silent")), WAIT);
  for (const name of ["polite", "hasty", "silent"]) await world.remove("ArchiveNode", name);
  for (const name of ["silent", "hasty"]) await isGone(name, () => world.node(name));
  const before = asked();
  await waitUntil("the pod to be asked again", () => asked() > before, WAIT);
  expect([await held("polite"), (await world.get("Pod", "polite-0"))?.metadata.deletionTimestamp]).toEqual([
    true,
    undefined,
  ]);
  standIn.departure = { peers: 2, told: 2 };
  await isGone("polite", () => world.node("polite"));
});

const API_VERSIONS = {
  StatefulSet: "apps/v1",
  NetworkPolicy: "networking.k8s.io/v1",
  Service: "v1",
  ConfigMap: "v1",
  Secret: "v1",
  ServiceAccount: "v1",
} as const;
const CHILDREN = Object.keys(API_VERSIONS) as readonly (keyof typeof API_VERSIONS)[];
const childrenOf = async (name: string) => {
  const labelSelector = `archivestream.io/node=${name}`;
  const lists = CHILDREN.map(async (kind) => {
    const { items } = await world.admin.list(RESOURCES[kind], { namespace: NAMESPACE, labelSelector }, world.signal);
    return items.map((object) => ({ kind, object }));
  });
  return (await Promise.all(lists)).flat();
};

/** As Velero restores: same names, labels and content, no owner, no status, new UIDs. */
function restored({ metadata, ...object }: KubeObject): KubeObject {
  const { name, namespace, labels, annotations } = metadata;
  const { status: _status, ...content } = object as Record<string, unknown>;
  const spec = content["spec"] as Record<string, unknown> | undefined;
  const { clusterIP, clusterIPs: _ips, ...others } = spec ?? {};
  const kept = clusterIP === "None" ? { ...others, clusterIP } : others;
  const own = { name, namespace, labels, annotations } as KubeObject["metadata"];
  return { ...(content as unknown as KubeObject), metadata: own, ...(spec === undefined ? {} : { spec: kept }) };
}

test("children that a backup tool restores are adopted immediately, and deleted with their owner", async () => {
  await made("saved", "Retain");
  const saved = await childrenOf("saved");
  await world.remove("ArchiveNode", "saved");
  await cleared("saved");
  for (const { kind, object } of saved.filter(({ object: { metadata } }) =>
    /-(identity|recovery)$/.test(metadata.name),
  ))
    await world.remove(kind, object.metadata.name);
  await waitUntil("all children to be gone", async () => (await childrenOf("saved")).length === 0, WAIT);
  for (const { kind, object } of saved) {
    const apiVersion = API_VERSIONS[kind];
    await world.admin.create(RESOURCES[kind], restored({ ...object, kind, apiVersion }), world.signal);
  }
  await world.create("saved", retention("Retain").spec);
  await world.until("saved", "Ready", "True");
  const uid = (await world.node("saved"))?.metadata.uid;
  const kept = ["saved-identity", "saved-recovery"];
  const owners = async () =>
    (await childrenOf("saved"))
      .filter(({ object: { metadata } }) => !kept.includes(metadata.name))
      .flatMap(({ object: { metadata } }) =>
        metadata.ownerReferences?.some((owner) => owner.uid === uid) === true ? [] : [metadata.name],
      );
  await waitUntil("every child to have its owner", async () => (await owners()).length === 0, WAIT);
  await world.remove("ArchiveNode", "saved");
  await waitUntil(
    "all but the identity to leave",
    async () => (await childrenOf("saved")).every(({ object }) => kept.includes(object.metadata.name)),
    WAIT,
  );
});

test("a finalizer that the uninstall of another operator removed is restored at once", async () => {
  const hasFinalizer = async () => (await world.get("ArchiveNode", "shared"))?.metadata.finalizers?.length === 1;
  await world.create("shared", { deletion: { announce: "1s" } });
  await world.until("shared", "Ready", "True");
  await world.edit("ArchiveNode", "shared", { metadata: { finalizers: null } });
  await waitUntil("the finalizer", hasFinalizer, { deadlineMs: 20_000 });
  expect(await hasFinalizer()).toBe(true);
});

test("an operator that stops leaves no finalizer behind, and the next one sets them again", async () => {
  const finalizers = async (name: string) => (await world.node(name))?.metadata.finalizers ?? [];
  operator.standIn.departure = { peers: 2, told: 1 };
  for (const name of ["staying", "leaving"]) await world.create(name, { deletion: { announce: "10m" } });
  for (const name of ["staying", "leaving"]) await world.until(name, "Ready", "True");
  await world.remove("ArchiveNode", "leaving");
  expect(await finalizers("leaving")).toEqual([FINALIZERS.announceDeparture]);

  await operator[Symbol.asyncDispose]();
  expect(await world.node("leaving")).toBeUndefined();
  expect(await finalizers("staying")).toEqual([]);

  operator = await world.startOperator();
  await waitUntil("the finalizer", async () => (await finalizers("staying")).length === 1, WAIT);
});
