/** Archives in a private network that have only each other's ids and one seed. */
import { expect, test } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import type { AdminPeers } from "../../../node/src/contract/reports/federation-reports.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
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
