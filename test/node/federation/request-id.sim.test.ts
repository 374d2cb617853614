/** One search can be followed through the logs of all archives that take part. */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncNode, stopNodes, upload } from "../../testkit/federation/sync-nodes.ts";
import { world } from "../../testkit/simulation/world.ts";

function linesWith({ node }: SyncNode, id: string): readonly Readonly<Record<string, unknown>>[] {
  const lines = node.log().split("\n");
  return lines.filter((line) => line.includes(id)).map((line) => JSON.parse(line) as Record<string, unknown>);
}

test("the id of a search is in the logs of three archives, and its words are in none", async () => {
  await using _nodes = { [Symbol.asyncDispose]: stopNodes };
  const nodes = [await startSyncNode(), await startSyncNode(), await startSyncNode()] as const;
  const [origin, near, far] = nodes;
  const file = sampleFile({ name: "minutes", pages: 1 });
  for (const [at, peer] of [near, far].entries()) {
    await Promise.all([origin.addPeer(peer), peer.addPeer(origin)]);
    await upload(peer, file, `${at}.warc.gz`);
  }
  await world.pass("1m");
  const search = async (path: string, offered?: string): Promise<string> => {
    const headers = offered === undefined ? {} : { "asfp-request-id": offered };
    const response = await fetch(`${origin.node.webUrl}${path}?q=${file.word}`, { headers });
    await response.arrayBuffer();
    expect(response.status).toBe(200);
    await world.pass("5s");
    return response.headers.get("asfp-request-id") ?? "none";
  };

  const invalid = ['a","peer":"forged', "x".repeat(65)];
  const ids = [await search("/api/v1/search", "ticket-42"), await search("/search"), await search("/search.csv")];
  for (const offered of invalid) ids.push(await search("/api/v1/search", offered));
  expect([ids[0], new Set(ids).size]).toEqual(["ticket-42", 5]);
  for (const id of ids) {
    const sent = {
      level: "info",
      msg: "search sent to peers",
      requestId: id,
      outcome: "ok",
      peers: 2,
      missingPeers: [],
    };
    expect(linesWith(origin, id)[0]).toMatchObject(sent);
    for (const peer of [near, far]) {
      const [line] = linesWith(peer, id);
      expect(line).toMatchObject({ level: "info", peerRequestId: id, peer: origin.node.nodeId, status: 200 });
      expect(line).not.toHaveProperty("requestId");
    }
  }

  world.partition([origin, near], [far]);
  const cut = await search("/api/v1/search");
  expect(linesWith(origin, cut)).toMatchObject([{ outcome: "partial", missingPeers: [{ peer: far.node.nodeId }] }]);
  expect([linesWith(near, cut).length > 0, linesWith(far, cut)]).toEqual([true, []]);
  world.heal();
  for (const text of [file.word, "forged", "x".repeat(65)])
    expect(nodes.flatMap((one) => linesWith(one, text))).toEqual([]);
}, 300_000);
