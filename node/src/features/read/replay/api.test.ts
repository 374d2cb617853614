import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import type { InjectOptions } from "fastify";
import { expect, test } from "vitest";
import { captureOf, memoryCaptures } from "../../../../../test/testkit/components/memory-captures.ts";
import { withReader } from "../../../../../test/testkit/components/readers.ts";
import { pageRecord } from "../../../../../test/testkit/samples/warc-builder.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import type { RawCapture, RawCaptureService } from "../../../archive/services/raw-capture-service.ts";
import { memorySource } from "../../../archive/warc/byte-source.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { nearestCapture } from "../../../replay/shown-capture.ts";
import { createApp } from "../../../web/app.ts";
import { createUntrustedLimits, type UntrustedLimits, UntrustedSlots } from "../../../web/limits/untrusted-slots.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { captureRoutes } from "./api.ts";

const BEFORE = pageRecord("http://example.com/before", randomBytes(32 << 20));
const FILE = gzipSync(Buffer.concat([BEFORE, pageRecord("http://example.com/wanted", "wanted")]));

/** One file with all its records in one member, where the wanted one comes last. */
const captures: RawCaptureService = {
  nearest: (_where, timestamp, url, signal) =>
    nearestCapture(
      {
        captures: memoryCaptures([
          captureOf({ urlkey: "com,example)/wanted", place: { offset: 0, length: 0, skip: BEFORE.length } }),
        ]),
        scopeOf: (name) => ({ name, cutoff: undefined }),
        open: async () => ({ ...memorySource(FILE), path: "", [Symbol.asyncDispose]: async () => {} }),
      },
      "default",
      { url, timestamp },
      signal,
    ),
};

interface Asked {
  readonly found?: RawCaptureService;
  readonly deadlineMs?: number;
  readonly untrusted?: UntrustedLimits;
  readonly withdrawals?: () => number;
  readonly request?: InjectOptions;
}

async function answerTo(asked: Asked) {
  const { found = captures, deadlineMs = 60_000, untrusted = createUntrustedLimits(() => 0) } = asked;
  const metrics = createHttpMetrics(createRegistry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const open = { name: "default", access: "Public" as const, embargoSeconds: 0, exclude: [] };
  const access = new AccessPolicy([open], asked.withdrawals);
  const pages = { build: "", browsable: async (capture: RawCapture) => capture, requestUrl: (url: string) => url };
  const options = {
    captures: { ...found, holderOutcomes: () => [] },
    pages,
    access,
    callerOf: () => ANONYMOUS,
    untrusted,
    deadlineMs,
  };
  await app.register(captureRoutes, withReader(options));
  const answer = await app.inject({ url: "/default/2020id_/http://example.com/wanted", ...asked.request });
  await app.close();
  return answer;
}

test("a capture that cannot be found within the deadline results in a problem", { tags: "system" }, async () => {
  expect((await answerTo({})).body).toBe("wanted");
  const late = await answerTo({ deadlineMs: 1 });
  expect([late.statusCode, late.json()]).toMatchObject([504, { code: "deadline-exceeded" }]);
});

/** An archive with one capture, and whether that was disposed of unread. */
function archiveOf(parts: Partial<RawCapture>) {
  const state = { isDisposed: false };
  const body = async function* () {
    yield Buffer.from("shown");
  };
  const dispose = async (): Promise<void> => {
    state.isDisposed = true;
  };
  const nearest: RawCaptureService["nearest"] = async () => ({
    url: "http://example.com/",
    timestamp: "20200101000000",
    status: 200,
    headers: [],
    length: undefined,
    body: body(),
    [Symbol.asyncDispose]: dispose,
    ...parts,
  });
  return { state, found: { nearest } };
}

test.each([
  { places: "peerCaptures", parts: { heldBy: "peer" }, others: {} },
  { places: "longPages", parts: { bytesInMemory: 2 ** 21 }, others: { bytesInMemory: 2 ** 19 } },
  { places: "longPages", parts: { bytesInMemory: 2 ** 25 }, others: {}, perGroup: 2 },
])("one network cannot take all slots of $places", async ({ places: name, parts, others, perGroup = 1 }) => {
  const places = new UntrustedSlots({ perGroup, total: 3 }, () => 0);
  const untrusted = { ...createUntrustedLimits(() => 0), [name]: places };
  const limited = archiveOf(parts);
  const free = archiveOf(others);
  expect((await answerTo({ found: limited.found, untrusted })).body).toBe("shown");
  expect(places.tryTake("127.0.0.1", { bytesWritten: 0, destroy: () => {} })).toBeDefined();
  const refused = await answerTo({ found: limited.found, untrusted });
  expect([refused.statusCode, refused.json()]).toMatchObject([503, { code: "overloaded" }]);
  expect(limited.state.isDisposed).toBe(true);
  expect((await answerTo({ found: free.found, untrusted })).body).toBe("shown");
});

/** The capture is withdrawn while the first look-up is running. */
function withdrawnMeanwhile(parts: Partial<RawCapture>): Asked {
  const { found } = archiveOf(parts);
  let count = 0;
  const nearest: RawCaptureService["nearest"] = async (...wanted) => {
    count += 1;
    return count === 1 ? found.nearest(...wanted) : undefined;
  };
  return { found: { nearest }, withdrawals: () => Math.min(count, 1) };
}

test.each<[string, Partial<RawCapture>, InjectOptions]>([
  ["a redirect", { status: 301, headers: [["Location", "/secret"]], length: 0, body: Readable.from([]) }, {}],
  ["a response without a body", { status: 204 }, {}],
  ["the header of a page", {}, { method: "HEAD" }],
])("%s is not sent if it was withdrawn during the look-up", async (_name, parts, request) => {
  const { statusCode, headers } = await answerTo({ ...withdrawnMeanwhile(parts), request });
  expect([statusCode, headers["cache-control"], headers.location]).toEqual([404, "private, no-store", undefined]);
});

test("a TimeGate's choice is not cached if a page was withdrawn during the look-up", async () => {
  const request = { url: "/default/http://example.com/" };
  expect((await answerTo({ ...archiveOf({}), request })).headers["cache-control"]).toMatch(/^public/);
  expect((await answerTo({ ...withdrawnMeanwhile({}), request })).headers["cache-control"]).toBe("private, no-store");
});

test("a CDN keeps no choice of a TimeGate, and serves no expired capture", async () => {
  const ofGate = await answerTo({ ...archiveOf({}), request: { url: "/default/http://example.com/" } });
  expect(ofGate.headers["cdn-cache-control"]).toBe("no-store");
  const { headers } = await answerTo(archiveOf({}));
  expect(headers["cache-control"]).toMatch(/^public, .*stale-if-error=0/);
  expect(headers).not.toHaveProperty("cdn-cache-control");
});
