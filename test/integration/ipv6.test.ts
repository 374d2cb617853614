/**
 * A cluster without IPv4: the API server, Services, pods and peers have only IPv6 addresses.
 *
 * @module-tag system
 */
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 60_000 };
const PEER = "a".repeat(64);
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let objects: FederationObjects;

type Service = KubeObject & { readonly spec: { readonly clusterIP: string } };
type Policy = KubeObject & { readonly spec: { readonly egress: readonly { readonly ports?: readonly object[] }[] } };

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "sixes", ...DEADLINE, addresses: "ipv6" }));
  objects = federationObjects(world);
  await world.startOperator();
});
afterAll(async () => {
  await cleanUp.disposeAsync();
});

test("an archive becomes ready, and advertises an IPv6 address in brackets", async () => {
  await world.create("alpha", { endpoint: { advertised: "https://[2001:2::7]:9443" } });
  await world.ready("alpha");
  expect((await world.get<Service>("Service", "alpha"))?.spec.clusterIP).toMatch(/^2001:2:0:1::/);
  const advertised = (await world.node("alpha"))?.status?.endpoints?.find(({ name }) => name === "advertised");
  expect(advertised?.url).toBe("https://[2001:2::7]:9443");
  expect((await objects.federation("alpha")).advertised).toBe("https://[2001:2::7]:9443/api/v1/federation");
  const writes = await world.quiet();
  await world.nudge("alpha");
  expect(await world.quiet()).toBe(writes);
});

test("a peer at an IPv6 address is passed to the archive, and its port is open", async () => {
  await objects.peer("six", { nodeID: PEER, endpoints: [{ name: "main", url: "https://[2001:2::9]:7443" }] });
  const peers = async () => (await objects.federation("alpha")).peers.flatMap(({ endpoints }) => endpoints);
  const isKnown = async () => (await peers()).some((endpoint) => JSON.stringify(endpoint).includes("[2001:2::9]:7443"));
  await waitUntil("the peer in the document", isKnown, DEADLINE);
  const isOpen = async () =>
    (await world.get<Policy>("NetworkPolicy", "alpha"))?.spec.egress.some(({ ports = [] }) =>
      ports.some((one) => "port" in one && one.port === 7443),
    );
  await waitUntil("its port in the NetworkPolicy", isOpen, DEADLINE);
});
