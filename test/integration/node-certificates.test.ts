/**
 * User-provided certificates, against a real API server.
 *
 * @module-tag system
 */

import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freshName, type OperatorEnv, operatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
/** Shorter than any recheck of the operator, which is a minute: only a watch is as quick. */
const AT_ONCE = { deadlineMs: 40_000 };
const NAMESPACE = freshName("certified");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;

beforeAll(async () => {
  world = cleanUp.use(await operatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  await world.startOperator();
  await world.create("alpha", { tls: { secretRef: { name: "mine" } } });
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

type Data = Readonly<Record<string, string>>;
type Secret = KubeObject & { readonly data?: Data };

/** As `kubectl create secret tls` makes it, with a new key. */
async function give(name: string): Promise<Data> {
  const pair = await (await testAuthority()).issue({ commonName: "archive.example.org", usage: "serverAuth" });
  const encode = (text: string) => Buffer.from(text).toString("base64");
  const data = { "tls.crt": encode(pair.cert), "tls.key": encode(pair.key) };
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    type: "kubernetes.io/tls",
    metadata: { namespace: NAMESPACE, name },
  };
  await put(world.admin, { ...secret, data } as KubeObject, world.signal);
  return data;
}

const keys = async () => (await world.get<Secret>("Secret", "alpha-keys"))?.data ?? {};
const served = (pair: Data) =>
  waitUntil("the pair to be handed to the pods", async () => (await keys())["tls.crt"] === pair["tls.crt"], AT_ONCE);
const template = async () =>
  JSON.stringify((await world.get<KubeObject & { spec: { template: object } }>("StatefulSet", "alpha"))?.spec.template);

test("a missing Secret is reported; once it exists, its certificate and each renewal are served immediately", async () => {
  await world.reason("alpha", "CertificateValid", "SecretNotFound");
  expect((await world.condition("alpha", "CertificateValid"))?.message).toContain(
    "create it with type kubernetes.io/tls",
  );
  await served(await give("mine"));
  await world.until("alpha", "Ready", "True");
  const pods = await template();
  const before = await keys();
  const next = await give("mine");
  await served(next);
  expect((await keys())["service.key"]).toBe(before["service.key"]);
  expect(await template()).toBe(pods);
  const serial = async () => (await world.node("alpha"))?.status?.certificate?.serial;
  const told = await serial();
  await served(await give("mine"));
  await waitUntil("the status to follow", async () => (await serial()) !== told, DEADLINE);
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});
