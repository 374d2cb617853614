/**
 * A node fetches the page of a peer's hit: to show it to a reader, and to verify the peer's claims.
 *
 * @module-tag system
 */

import { expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { gzipEach, pageRecord, warcinfo } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON_MS = 120_000;
const RESULT = /^archivestream_search_checked_hits_total\{result="(\w+)"\} [1-9]/m;

test("the page of a peer's hit is fetched, verified, and shown to readers", {
  timeout: 2 * SOON_MS,
}, async () => {
  await using asking = await startTestNode({ metrics: true });
  await using peer = await startTestNode({ args: ["--trust", "Public"] });
  await using archive = new NodeArchive(peer);
  const page = "<html><title>Old boats</title><h1>Boats</h1><p>All boats of the old harbour.</p></html>";
  const file = gzipEach([warcinfo(), pageRecord("https://harbour.example.org/boats?of=all", page)]);
  expect(await archive.upload(file)).toMatchObject({ status: 201 });
  await archive.searchable(sha256Of(file));
  await addPeer(asking, peer);
  await using client = nodeClient(asking.url, { ca: asking.caPem });
  // One response in ten is followed by a check.
  const checked = async (): Promise<string | undefined> => {
    expect((await client.call("/api/v1/search?q=old+boats")).status).toBe(200);
    return RESULT.exec(await (await fetch(`${asking.metricsUrl}/metrics`)).text())?.[1];
  };
  expect(await waitUntil("a hit to be checked", checked, { deadlineMs: SOON_MS, everyMs: 150 })).toBe("true");
  const { hits } = (await client.call("/api/v1/search?q=old+boats")).json as { hits: readonly { replay: string }[] };
  const shown = { status: 200, text: page, headers: { "asfp-source": peer.nodeId } };
  expect(await client.call(hits[0]?.replay ?? "")).toMatchObject(shown);
  // A request that only locates the page does not read its body.
  const gate = await client.call("/timegate/https://harbour.example.org/boats?of=all");
  expect(gate.status).toBe(302);
  expect(await client.call(String(gate.headers["location"]))).toMatchObject(shown);
});
