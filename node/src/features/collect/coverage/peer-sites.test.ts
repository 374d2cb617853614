import { expect, test } from "vitest";
import { PeerSites } from "./peer-sites.ts";

const KEY = "org,example)/blog";
const NEWEST = "20200506070809";
const capture = (urlkey: string) => ({ urlkey, timestamp: NEWEST, file: "a".repeat(64) });

function ask(body: unknown, withCaptures: boolean) {
  const peer = new PeerSites({ json: async () => ({ status: 200, headers: {}, body }) }, "b".repeat(64), "member");
  return peer.summaries([KEY], withCaptures, new AbortController().signal);
}

test.each([
  ["no site, which would be asked for again without end", [], false],
  ["more sites than were asked for", [{ pages: 0 }, { pages: 0 }], false],
  ["pages without a date", [{ pages: 1 }], false],
  ["a negative count", [{ pages: -1 }], false],
  ["markup as a date", [{ pages: 1, newest: "<b>" }], false],
  ["totals in place of captures", [{ pages: 1, newest: NEWEST }], true],
  ["a capture of another site", [{ pages: 1, newest: NEWEST, captures: [capture(`${KEY}roll`)] }], true],
])("a response with %s is rejected", async (_what, sites, withCaptures) => {
  await expect(ask({ sites }, withCaptures)).rejects.toMatchObject({ code: "PEER_FAILED" });
});

test("unknown members are ignored", async () => {
  const site = { pages: 1, newest: NEWEST, captures: [capture(`${KEY}/post`)] };
  expect(await ask({ sites: [{ ...site, bytes: 7 }], load: 1 }, true)).toMatchObject([site]);
});
