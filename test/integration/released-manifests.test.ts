/**
 * Manifests that were written for released versions are applied as `kubectl apply` does it, and take effect.
 *
 * @module-tag system
 */

import { generateKeyPairSync } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { KindName } from "@archivestream/crds";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { RELEASES } from "../../tools/cluster/releases.mjs";
import { type ApiUser, apiUser } from "../testkit/api-server/api-user.ts";
import { pathOf } from "../testkit/api-server/kinds-in-cluster.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 90_000 };
const SAMPLES = RELEASES.map((commit) => `samples-${commit}.yaml`);
const VALUES = "values-of-99d930e.yaml";
/** Their samples need permissions or further archives. */
const NEED_MORE: readonly KindName[] = ["Crawl", "ArchiveCollection", "FederationGroup"];

interface Manifest {
  readonly kind: KindName;
  readonly metadata: { readonly name: string; readonly annotations?: { readonly accepted?: string } };
  readonly spec?: {
    readonly join?: object;
    readonly identity?: { readonly secretRef?: { readonly name: string } };
    readonly endpoint?: { readonly gateway?: object };
  };
}

const cleanUp = new AsyncDisposableStack();
const places = new Map<string, ArchiveNamespace>();
let world: OperatorEnv;
let user: ApiUser;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: freshName("released"), ...WAIT }));
  user = cleanUp.use(await apiUser(world.server.kubeconfigPath));
  for (const file of [...SAMPLES, VALUES]) places.set(file, await world.beside(freshName("released")));
  await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

/** A sample that names a Secret for its key tells the user to create it first. */
async function createIdentity(namespace: string, name: string): Promise<void> {
  const pem = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" });
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { namespace, name },
    stringData: { "identity.key": pem },
  };
  await world.admin.create(RESOURCES.Secret, secret, world.signal);
}

async function applyAll(file: string): Promise<{ place: ArchiveNamespace; objects: readonly Manifest[] }> {
  const place = places.get(file);
  if (place === undefined) throw new Error(`no namespace for ${file}`);
  const text = await readFile(new URL(`../../crds/released/${file}`, import.meta.url), "utf8");
  const objects = parseAllDocuments(text).map((document) => document.toJS() as Manifest);
  for (const object of objects) {
    // The sample that joins a group is written for another namespace than the one that founds it.
    const { namespace } = object.spec?.join === undefined ? place : await world.beside(freshName("joining"));
    const identity = object.spec?.identity?.secretRef?.name;
    if (identity !== undefined) await createIdentity(namespace, identity);
    const { status, body } = await user.ask({
      method: "PATCH",
      path: `${pathOf(object.kind, namespace, object.metadata.name)}?fieldManager=kubectl&fieldValidation=Strict`,
      contentType: "application/apply-patch+yaml",
      body: object,
    });
    expect([object.metadata.name, status, body.message]).toEqual([object.metadata.name, 201, undefined]);
  }
  return { place, objects };
}

async function acceptedOf({ namespace }: ArchiveNamespace, { kind, metadata }: Manifest) {
  const { body } = await user.ask({ method: "GET", path: pathOf(kind, namespace, metadata.name) });
  const { conditions = [] } = (body["status"] ?? {}) as {
    conditions?: Record<"type" | "reason" | "message", string>[];
  };
  return conditions.find(({ type }) => type === "Accepted");
}

test.each(SAMPLES)("%s: every object is accepted, and the archives become ready", async (file) => {
  const { place, objects } = await applyAll(file);
  expect(objects.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(["ArchiveNode", "FederationPeer", "SyncPolicy"]),
  );
  for (const object of objects.filter(({ kind }) => !NEED_MORE.includes(kind))) {
    const accepted = await waitUntil(`${object.metadata.name} to be accepted`, () => acceptedOf(place, object), WAIT);
    // This cluster lacks the Gateway API.
    const reason = object.spec?.endpoint?.gateway === undefined ? "Accepted" : "GatewayIncomplete";
    expect(accepted).toMatchObject({ status: "True", reason });
  }
  // The larger sample asks for a load balancer, which this cluster lacks.
  await place.until("my-archive", "Ready", "True");
  await place.until("library", "Available", "True");

  // The sample crawl needs more than the sample archive has. The campaign names further archives, and is only stored.
  const crawl = objects.find(({ metadata }) => metadata.name === "town-hall");
  if (crawl === undefined) return;
  const { collections = [] } = (await place.node("library"))?.spec ?? {};
  await place.edit("ArchiveNode", "library", {
    spec: {
      allowInCrawls: { collections: ["news"] },
      collections: [...collections, { name: "news", access: "Public" }],
    },
  });
  await expect.poll(() => acceptedOf(place, crawl), { timeout: WAIT.deadlineMs }).toMatchObject({ reason: "Accepted" });

  const later = objects.filter(
    ({ kind, spec }) => kind === "ArchiveCollection" || (kind === "FederationGroup" && spec?.join === undefined),
  );
  if (later.length === 0) return;
  await place.edit("ArchiveNode", "library", {
    spec: { allowInCollections: { names: ["local-news"], maxQuota: "500Gi" } },
  });
  for (const object of later)
    await expect
      .poll(() => acceptedOf(place, object), { timeout: WAIT.deadlineMs })
      .toMatchObject({ reason: "Accepted" });
});

test("fields and values that had no effect or were refused later are accepted, with their present effect", async () => {
  const { place, objects } = await applyAll(VALUES);
  for (const object of objects) {
    const { reason, message } = await waitUntil(
      `${object.metadata.name} to be judged`,
      () => acceptedOf(place, object),
      WAIT,
    );
    const [expected = "", ...notes] = (object.metadata.annotations?.accepted ?? "").split(/: (?=\S)|; /);
    expect(reason).toBe(expected);
    for (const note of notes) expect(message).toContain(note);
  }
  await place.until("several-pods", "Available", "True");
  expect((await place.node("several-pods"))?.status?.readyReplicas).toBe(1);
  // Such an object can be changed.
  await place.edit("ArchiveNode", "several-pods", { spec: { logLevel: "debug" } });
  const writes = await world.quiet();
  await place.nudge("several-pods");
  expect(await world.quiet()).toBe(writes);
});
