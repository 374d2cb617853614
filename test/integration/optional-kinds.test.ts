/**
 * Third-party kinds that may be installed while the operator runs: certificates of cert-manager, and routes of the Gateway API.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { gatewayKinds } from "../../tools/cluster/gateway-kinds.mjs";
import { CERTIFICATE_KIND, installKinds, KIND_CHECK_MS } from "../testkit/api-server/optional-kinds.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { testAuthority } from "../testkit/servers/certificate-authority.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const NAMESPACE = "equipped";
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: NAMESPACE, ...DEADLINE }));
  operator = await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

/** Installs the kinds, and has the operator look for them now. */
async function install(...kinds: readonly KubeObject[]): Promise<void> {
  await installKinds(world.admin, world.signal, ...kinds);
  operator.skip(KIND_CHECK_MS);
}

type Secret = KubeObject & { readonly data?: Readonly<Record<string, string>> };

test("a certificate is requested from cert-manager once it is installed, and is served until spec.tls is removed", async () => {
  const certManager = { issuerRef: { name: "company", kind: "ClusterIssuer" } } as const;
  await world.create("issued", { tls: { certManager }, endpoint: { advertised: "https://archive.example.org" } });
  await world.reason("issued", "CertificateValid", "CertManagerNotFound");
  await install(CERTIFICATE_KIND as KubeObject);
  const found = () => world.get<KubeObject & { readonly spec: object }>("Certificate", "issued-certificate");
  const { spec } = await waitUntil("the Certificate", found, DEADLINE);
  expect(spec).toMatchObject({
    secretName: "issued-certificate",
    issuerRef: { name: "company", kind: "ClusterIssuer", group: "cert-manager.io" },
    dnsNames: ["archive.example.org"],
    usages: ["digital signature", "server auth"],
  });
  await world.reason("issued", "CertificateValid", "SecretNotFound");
  const pair = await (await testAuthority()).issue({ commonName: "archive.example.org", usage: "serverAuth" });
  const encode = (text: string) => Buffer.from(text).toString("base64");
  const data = { "tls.crt": encode(pair.cert), "tls.key": encode(pair.key) };
  const metadata = { namespace: NAMESPACE, name: "issued-certificate" };
  const secret = { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data };
  await put(world.admin, secret as KubeObject, world.signal);
  const served = async () => (await world.get<Secret>("Secret", "issued-keys"))?.data?.["tls.crt"];
  await waitUntil("the pair to be handed to the pods", async () => (await served()) === data["tls.crt"], DEADLINE);
  await world.until("issued", "Ready", "True");

  await world.edit("ArchiveNode", "issued", { spec: { tls: null } });
  await waitUntil("another certificate", async () => (await served()) !== data["tls.crt"], DEADLINE);
  await waitUntil("the Certificate to go", async () => (await found()) === undefined, DEADLINE);
  await world.until("issued", "CertificateValid", "True");
});

type Route = KubeObject & { readonly spec: object };

test("routes are created once the Gateway API is installed", async () => {
  const gateway = { parentRefs: [{ name: "public" }, { name: "inner", sectionName: "web" }] };
  await world.create("routed", { endpoint: { gateway } });
  await world.reason("routed", "Accepted", "GatewayIncomplete");
  const manifests = (await gatewayKinds()).map(async (path) => parse(await readFile(path, "utf8")) as KubeObject);
  await install(...(await Promise.all(manifests)));
  const route = (kind: "HTTPRoute" | "TLSRoute") => world.get<Route>(kind, "routed");
  // Without a host name, a route would match requests for other applications of the same Gateway.
  const lacksName = async () =>
    (await world.condition("routed", "Accepted"))?.message.includes("spec.endpoint.advertised");
  await waitUntil("the status to ask for a name", lacksName, DEADLINE);
  expect([await route("HTTPRoute"), await route("TLSRoute")]).toEqual([undefined, undefined]);
  await world.edit("ArchiveNode", "routed", { spec: { endpoint: { advertised: "https://archive.example.org" } } });
  const { spec } = await waitUntil("the TLSRoute", () => route("TLSRoute"), DEADLINE);
  expect(spec).toMatchObject({
    parentRefs: [
      { name: "public", kind: "Gateway" },
      { name: "inner", sectionName: "web" },
    ],
    hostnames: ["archive.example.org"],
    rules: [{ backendRefs: [{ name: "routed", port: 8443 }] }],
  });
  await world.reason("routed", "Accepted", "Accepted");
  await world.ready("routed");
  // What the API server adds to a route is no reason to write it again.
  const writes = await world.quiet();
  await world.nudge("routed");
  expect(await world.quiet()).toBe(writes);
  expect((await route("HTTPRoute"))?.spec).toMatchObject({ rules: [{ timeouts: { request: "0s" } }] });
});

const hasTimeouts = async () =>
  JSON.stringify((await world.get<Route>("HTTPRoute", "routed"))?.spec ?? {}).includes("timeouts");

test("the HTTPRoute loses its timeouts if a Gateway refuses them, and has them again for other Gateways", async () => {
  const { generation: observedGeneration } = (await world.get<Route>("HTTPRoute", "routed"))?.metadata ?? {};
  const refusal = { type: "Accepted", status: "False", reason: "UnsupportedValue", message: "", observedGeneration };
  const conditions = [{ ...refusal, lastTransitionTime: "2026-01-01T00:00:00Z" }];
  await world.admin.patch(
    { resource: RESOURCES.HTTPRoute, key: { namespace: NAMESPACE, name: "routed" } },
    { status: { parents: [{ parentRef: { name: "public" }, controllerName: "example.org/gateway", conditions }] } },
    { subresource: "status", contentType: "application/merge-patch+json", fieldManager: "test" },
    world.signal,
  );
  await world.reason("routed", "Accepted", "GatewayIncomplete");
  await world.quiet();
  expect(await hasTimeouts()).toBe(false);
  await world.edit("ArchiveNode", "routed", { spec: { endpoint: { gateway: { parentRefs: [{ name: "envoy" }] } } } });
  await waitUntil("the timeouts", hasTimeouts, DEADLINE);
  await world.reason("routed", "Accepted", "Accepted");
});

test("the HTTPRoute has no timeouts if its kind lacks the field; routes are deleted with spec.endpoint.gateway", async () => {
  const route = (kind: "HTTPRoute" | "TLSRoute") => world.get<Route>(kind, "routed");
  const withoutField = (key: string, value: unknown) => (key === "timeouts" ? undefined : value);
  const older = (await gatewayKinds()).map(
    async (path) => parse(await readFile(path, "utf8"), (key, value) => withoutField(String(key), value)) as KubeObject,
  );
  await install(...(await Promise.all(older)));
  const isRefused = async () => {
    await world.remove("HTTPRoute", "routed");
    await waitUntil("a new HTTPRoute", () => route("HTTPRoute"), DEADLINE);
    // The API server takes a moment to use the changed kind.
    return !(await hasTimeouts());
  };
  await waitUntil("a route without timeouts", isRefused, DEADLINE);
  await world.reason("routed", "Accepted", "GatewayIncomplete");
  await world.ready("routed");
  await world.edit("ArchiveNode", "routed", { spec: { endpoint: { gateway: null } } });
  const areGone = async () => (await route("TLSRoute")) === undefined && (await route("HTTPRoute")) === undefined;
  await waitUntil("the routes to go", areGone, DEADLINE);
});
