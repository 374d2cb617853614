/** Archives in a private network that have only each other's ids and one seed. */
import { expect, test } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import type { AdminDiscoveries, AdminPeers } from "../../../node/src/contract/reports/federation-reports.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { rotateIdentityKey } from "../../../node/src/federation/identity/rotate-identity.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { localFiles } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";

const SOON = { timeout: 180_000, interval: 1_000 };

test("the seed is reached at its private address, and other peers only while their network is allowed", async () => {
  await using seed = await startTestNode({ args: ["--trust", "Public"] });
  await using third = await startTestNode({ args: ["--trust", "Public"] });
  await addPeer(seed, third);
  await using archive = await operatedArchive(1);
  const member = archive.members[0] as OperatedMember;
  const seeds = [federationUrl(seed.url) ?? ""];
  await archive.trust([seed.nodeId, third.nodeId, "f".repeat(64)]);
  await archive.publish({ seeds });
  await member.start();
  const states = async () => {
    const { peers } = (await member.client.call(ADMIN_PATHS.peers)).json as AdminPeers;
    return Object.fromEntries(peers.map(({ nodeID, failure, route }) => [nodeID, failure?.reason ?? route]));
  };
  const are = (ofSeed: string, ofThird: string) =>
    expect.poll(states, SOON).toEqual({ [seed.nodeId]: ofSeed, [third.nodeId]: ofThird });

  await are("direct", "AddressForbidden");
  await member.until("a first report", () => true);
  await world.skip("6m");
  await member.until("the problem", ({ problems = [] }) =>
    problems.some(({ code, message }) => code === "peer-unreachable" && message.includes("is not public")),
  );

  await archive.publish({ seeds, discovery: { mode: "Propose", allowNetworks: ["127.0.0.1/32"] } });
  await are("direct", "direct");
  await archive.publish({});
  await are("AddressForbidden", "AddressForbidden");
});

test("a peer that has changed its key is reported with its former id, and as blocked while that id is", async () => {
  await using peer = await startTestNode({ args: ["--trust", "Public"] });
  const { keys, token: accessTokenFile } = localFiles(peer.dataDir);
  const moved = await rotateIdentityKey(keys, new Date());
  await ensureLocalIdentity({ keys, accessTokenFile }, new Date());
  await using archive = await operatedArchive(1);
  const member = archive.members[0] as OperatedMember;
  await archive.trust([moved.new]);
  await archive.publish({ peers: [{ nodeID: moved.new, endpoints: [federationUrl(peer.url) ?? ""] }] });
  await member.start();
  const reported = async () => ((await member.client.call(ADMIN_PATHS.peers)).json as AdminPeers).peers;
  await expect.poll(reported, SOON).toMatchObject([{ nodeID: moved.new, formerIDs: [moved.old], state: "alive" }]);

  await archive.trust([moved.new], [moved.old]);
  await expect.poll(reported, SOON).toMatchObject([{ nodeID: moved.new, formerIDs: [moved.old], isBlocked: true }]);
  await archive.trust([moved.new]);
  await expect.poll(reported, SOON).toMatchObject([{ state: "alive" }]);
  expect((await reported())[0]).not.toHaveProperty("isBlocked");
});

test("a discovered archive that has changed its key is reported with its former id", async () => {
  await using peer = await startTestNode({ args: ["--trust", "Public"] });
  const { keys, token: accessTokenFile } = localFiles(peer.dataDir);
  const moved = await rotateIdentityKey(keys, new Date());
  await ensureLocalIdentity({ keys, accessTokenFile }, new Date());
  // The running peer reads its new key. A seed that has answered with the old one is not asked again soon.
  await world.pass("1m");
  await using archive = await operatedArchive(1);
  const member = archive.members[0] as OperatedMember;
  await archive.trust([]);
  await archive.publish({ seeds: [federationUrl(peer.url) ?? ""], discovery: { mode: "Propose" } });
  await member.start();
  const reported = async () =>
    ((await member.client.call(ADMIN_PATHS.discoveries)).json as AdminDiscoveries).discoveries;
  await expect
    .poll(reported, SOON)
    .toContainEqual(expect.objectContaining({ nodeID: moved.new, formerIDs: [moved.old] }));
});
