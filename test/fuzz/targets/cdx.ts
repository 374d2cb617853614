/** Lookup parameters in both dialects, over a few captures: rejected with a reason, or served line by line. */
import { text } from "node:stream/consumers";
import { CdxError } from "../../../node/src/replay/cdx-queries/errors.ts";
import { openScope } from "../../../node/src/replay/cdx-queries/joined-captures.ts";
import { type CdxResponse, createCdxService } from "../../../node/src/replay/cdx-queries/pywb/dialect.ts";
import { waybackResponse } from "../../../node/src/replay/cdx-queries/wayback/dialect.ts";
import { captureOf, memoryCaptures } from "../../testkit/components/memory-captures.ts";
import { type FuzzTarget, mustHold, plainSeeds } from "../target.ts";

const SEEDS = [
  "url=http://example.com/&limit=3&sort=reverse&output=json",
  "url=*.example.com&from=2014&to=201512&fields=url,timestamp,status&output=text",
  "url=example.com/*&filter=!~status:(2|3)..&filter==mime:text/html&filter=a b&collapseTime=10",
  "url=example.com&matchType=domain&resolveRevisits=true&closest=now&output=link",
  "url=example.com/a&showNumPages=true&pageSize=1&page=0",
  "url=example.com&filter=~url:^((a*)*)*$&fl=orig.length,digest,unknown",
  "url=*.example.com&output=json&collapse=timestamp:4&collapse=digest&limit=2&showResumeKey=true&offset=1",
  "url=example.com/*&filter=!statuscode:2..&filter=0:com.*&limit=-3&fastLatest=true",
];
const WORDS = [
  "&filter=~url:",
  "&filter=!=status:",
  "&output=text",
  "&output=link",
  "&fields=",
  "&closest=99999999999999",
  "&limit=0",
  "&matchType=host",
  "&page=1&pageSize=2",
  "(?i)[\\p{L}&&a]",
  "{1,1000}",
  "%00",
  "%",
  "+",
];

const captures = Array.from({ length: 12 }, (_, index) =>
  captureOf({
    urlkey: `com,example)/${"a b\u00e9"[index % 4] ?? ""}`,
    url: `http://example.com/${index} "<ü>\n`,
    timestamp: String(20140101000000 + index * 9_000_000),
    status: index % 5 === 0 ? undefined : 200 + index * 17,
    mime: index % 3 === 2 ? "warc/revisit" : "text/html",
    type: index % 3 === 2 ? "revisit" : "response",
  }),
);
const reader = memoryCaptures(captures);
const service = createCdxService({
  captures: reader,
  scopeOf: (name) => ({ name, cutoff: undefined }),
});

export const cdx: FuzzTarget = {
  watched: /\/node\/src\/|\/node_modules\/re2js\//,
  seeds: () => plainSeeds(SEEDS),
  words: WORDS,
  maxCpuMs: 2_000,
  exercise: async (bytes) => {
    const params = new URLSearchParams(Buffer.from(bytes).toString("utf8"));
    const { signal } = new AbortController();
    await check(() => service.query("default", params, signal));
    await check(() => waybackResponse({ captures: reader, scope: openScope("cdx"), now: new Date(0) }, params, signal));
  },
};

async function check(ask: () => Promise<CdxResponse>): Promise<void> {
  try {
    const { contentType, lines } = await ask();
    const answer = await text(lines);
    mustHold(answer === "" || answer.endsWith("\n"), "an answer without an end of line");
    if (contentType === "text/x-ndjson") for (const line of answer.split("\n").slice(0, -1)) JSON.parse(line);
    if (contentType === "application/json" && answer !== "") JSON.parse(answer);
  } catch (error) {
    if (!(error instanceof CdxError)) throw error;
  }
}
