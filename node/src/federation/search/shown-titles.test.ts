/** A title from metadata reaches readers, and changes nothing that a peer of an earlier version checks. */
import { expect, test } from "vitest";
import {
  federatedRequest,
  federationOf,
  leafPeer,
  type PeerHandler,
} from "../../../../test/testkit/search/federation-in-process.ts";
import { NOTHING_INDEXED } from "../../../../test/testkit/search/idle-thread.ts";
import { openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { SearchResponseMessage } from "../../protocol/search-messages.ts";
import { toEntry } from "../../search/index/index-batch.ts";

const PAGE = "<h1>Menu</h1><p>All boats of the old harbour, and who built them.";
const CAPTURE = {
  url: "https://quay.example/",
  urlkey: "example,quay)/",
  timestamp: "20240101000000",
  mime: "text/html",
  digest: "a",
  revisit: false,
};

async function searchAtPeer(html: string) {
  await using dir = await tempDir("shown-titles");
  using peer = openIndexInProcess(`${dir.path}/peer.db`);
  using own = openIndexInProcess(`${dir.path}/own.db`);
  const payload = async () => ({ contentType: "text/html", body: Buffer.from(html) });
  const entry = await toEntry({ ...CAPTURE, payload }, { sequence: 1, hash: "", collection: "web" }, NOTHING_INDEXED);
  peer.add(entry === undefined ? [] : [entry]);
  const sent: SearchResponseMessage["results"] = [];
  const a: PeerHandler = async (message, signal) => {
    const response = await leafPeer(peer.leaf)(message, signal);
    sent.push(...(response.body as SearchResponseMessage).results);
    return response;
  };
  const found = await federationOf(own, { peers: { a } }).search(
    federatedRequest("boat"),
    new AbortController().signal,
  );
  return { sent: sent[0], shown: found.hits[0]?.title };
}

test("a title from metadata is shown, and the rest of the hit is as without it", async () => {
  const plain = await searchAtPeer(PAGE);
  expect(await searchAtPeer(`<meta property="og:title" content="Boats for hire">${PAGE}`)).toEqual({
    // The heading no longer repeats the shown title, so the snippet keeps it.
    sent: { ...plain.sent, shown_title: "Boats for hire", snippet: `Menu ${plain.sent?.snippet}` },
    shown: "Boats for hire",
  });
});
