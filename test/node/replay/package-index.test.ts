/** The index of a package has the keys of warcio.js, with which ReplayWeb.page searches it. */
import { gunzipSync, gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { getSurt } from "warcio";
import { surt } from "../../../node/src/archive/captures/surt.ts";
import { type IndexEntry, indexParts } from "../../../node/src/replay/wacz/package-index.ts";
import { RecordProbe } from "../../../node/src/replay/wacz/record-facts.ts";
import { Description } from "../../../node/src/replay/wacz/wacz-description.ts";
import { captureOf } from "../../testkit/components/memory-captures.ts";
import { httpResponse, type WarcRecordSpec, warcRecord } from "../../testkit/samples/warc-builder.ts";

async function indexOf(entries: readonly IndexEntry[]) {
  const described = new Description();
  const parts = await Array.fromAsync(indexParts([entries], { parts: [], described, folder: "" }));
  const lines = parts.flatMap((part) => gunzipSync(part).toString().trim().split("\n"));
  return { starts: lines.map((line) => line.split(" ", 2)), unplayable: described.unplayableCaptures };
}

test("lines are sorted by the key of the player, and repeated under ours where that differs", async () => {
  const paths = ["/%7Eann", "/a/", "/a-b", "/A?z=1&B=%41", "/a?", "//b", "/a;jsessionid=1", "/ä ö", "/?sid=1", "/%E9"];
  const urls = [
    ...paths.map((path) => `https://www2.a.example${path}`),
    "http://a.example:81",
    "https://a.example:443/x",
  ];
  const entries = urls.map((url) => ({
    capture: captureOf({ urlkey: surt(url), url }),
    filename: "a.warc",
    facts: undefined,
  }));
  expect((await indexOf(entries)).starts.map(([key]) => key)).toEqual(
    urls.flatMap((url) => [...new Set([getSurt(url), surt(url)])]).sort(),
  );
});

const NAMED = { "WARC-Refers-To-Target-URI": "https://a.example/", "WARC-Refers-To-Date": "2019-01-01T00:00:00Z" };
const revisit = (fields: Record<string, string>, status = 200) => ({
  type: "revisit",
  fields,
  block: httpResponse({ status }),
});
const range = (bytes: string) => ({
  block: httpResponse({ status: 206, headers: { "Content-Length": "10", "Content-Range": `bytes ${bytes}` } }),
});

test.each<[string, WarcRecordSpec, string | undefined, number]>([
  ["a date with microseconds", { date: "2026-01-02T03:04:05.012345Z", block: httpResponse() }, "20260102030405012", 0],
  ["a date of another format", { date: "20260102030405", block: httpResponse() }, "20260102030405", 1],
  ["a revisit that names its original", revisit(NAMED), "20260102030405", 0],
  ["a revisit with status 304", revisit(NAMED, 304), "20260102030405", 1],
  ["a revisit that names a record", revisit({ "WARC-Refers-To": "<urn:x:1>" }), "20260102030405", 1],
  ["a range with the whole file", range("0-9/10"), "20260102030405", 0],
  ["a range with a part", range("10-19/20"), undefined, 1],
  ["a response with status 304", { block: httpResponse({ status: 304 }) }, undefined, 0],
])("%s has its time in the index, and is counted if it does not open", async (_name, spec, time, unplayable) => {
  const status = Number(spec.block.toString().split(" ")[1]);
  const capture = captureOf({
    urlkey: "example,a)/",
    timestamp: "20260102030405",
    type: spec.type ?? "response",
    status,
  });
  for (const stored of [warcRecord(spec), gzipSync(warcRecord(spec))]) {
    const probe = new RecordProbe();
    for (const part of [stored.subarray(0, 7), stored.subarray(7)]) probe.update(part);
    const index = await indexOf([{ capture, filename: "a.warc.gz", facts: probe.facts() }]);
    expect([index.starts[0]?.[1], index.unplayable]).toEqual([time, unplayable]);
  }
});
