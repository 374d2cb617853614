/** Fetching the page of a peer's hit for a spot check. */
import { expect, test } from "vitest";
import { surt } from "../../archive/captures/surt.ts";
import { scorePage } from "../../search/query/score-page.ts";
import { parseQuery } from "../../search/query-parser.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import { fetchPage } from "./fetch-page.ts";

const URL_OF_PAGE = "https://app.example/";
const HIT = { collection: "web", timestamp: "20260102030411", url: URL_OF_PAGE };
const DEADLINE_MS = 60_000;

/** A peer with one capture. */
const peerWith = (url: string, contentType: string, body: string) => ({
  stream: async (_nodeId: string, { path }: { readonly path: string }) => {
    const headers = { "content-type": contentType, "memento-datetime": "Fri, 02 Jan 2026 03:04:11 GMT" };
    const isIt = path.endsWith(`id_/${url}`);
    const chunks = isIt ? [Buffer.from(body)] : [];
    return { status: isIt ? 200 : 404, headers: isIt ? headers : {}, body: ReadableStream.from(chunks) };
  },
});

test(
  "a hit in browser-rendered text is checked against that text",
  async () => {
    const signal = AbortSignal.timeout(DEADLINE_MS);
    const peer = peerWith(`urn:text:${URL_OF_PAGE}`, "text/plain", "The seahorse swims");
    const fetched = await fetchPage(peer as unknown as Pick<PeerCalls, "stream">, "a", HIT, signal);
    expect(fetched).toMatchObject({ isShownText: true });
    const query = { ...parseQuery("seahorse"), languages: ["en"] };
    const page = {
      url: URL_OF_PAGE,
      urlkey: surt(URL_OF_PAGE),
      timestamp: HIT.timestamp,
      mime: "text/html",
      title: "App",
    };
    const found = fetched && (await scorePage({ ...page, ...fetched }, query, signal));
    expect(found).toMatchObject({ title: "App", text: "The seahorse swims" });
    expect(found?.hit).toBeDefined();
  },
  DEADLINE_MS,
);

test("nothing is returned if the peer has neither the page nor its rendered text", async () => {
  const peer = peerWith("https://other.example/", "text/html", "x") as unknown as Pick<PeerCalls, "stream">;
  expect(await fetchPage(peer, "a", HIT, AbortSignal.timeout(DEADLINE_MS))).toBeUndefined();
});
