import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { PageRewriter } from "./page-rewriter.ts";

const ASKED = { collection: "web", purpose: "mp" } as const;
const FIRST = Buffer.alloc(1024 ** 2, "x");

/** An unknown type, so that all of it is read and nothing is rewritten. */
function captureOf(body: AsyncIterable<Uint8Array>, heldBy?: string) {
  return {
    url: "http://example.org/",
    timestamp: "20200101000000",
    status: 200,
    headers: [],
    length: undefined,
    body,
    [Symbol.asyncDispose]: async () => {},
    ...(heldBy === undefined ? {} : { heldBy }),
  };
}

test("of many large bodies, few are in memory at once, and all are served", async () => {
  const pages = new PageRewriter();
  const reading = { now: 0, most: 0 };
  const long = async function* () {
    yield FIRST;
    reading.now += 1;
    reading.most = Math.max(reading.most, reading.now);
    for (let turn = 0; turn < 5; turn += 1) await setImmediate();
    yield Buffer.from("end");
    reading.now -= 1;
  };
  const { signal } = new AbortController();
  const shown = await Promise.all(Array.from({ length: 10 }, () => pages.browsable(captureOf(long()), ASKED, signal)));
  expect(new Set(shown.map(({ length }) => length))).toEqual(new Set([FIRST.length + 3]));
  expect(reading.most).toBe(2);
  await pages.close();
});

test("stalled peers delay only pages from peers, and only until the request is aborted", async () => {
  const pages = new PageRewriter();
  const silence = Promise.withResolvers<void>();
  const stopping = async function* () {
    yield FIRST;
    await silence.promise;
  };
  const whole = async function* () {
    yield FIRST;
  };
  const gone = new AbortController();
  const patient = new AbortController();
  const stopped = [1, 2].map(() => pages.browsable(captureOf(stopping(), "liar"), ASKED, gone.signal));
  const ofPeer = pages.browsable(captureOf(whole(), "friend"), ASKED, patient.signal);
  const shown = await pages.browsable(captureOf(whole()), ASKED, patient.signal);
  expect(shown).toMatchObject({ length: FIRST.length, bytesInMemory: FIRST.length });
  gone.abort();
  expect(await ofPeer).toMatchObject({ length: FIRST.length });
  silence.resolve();
  for (const one of stopped) await expect(one).rejects.toMatchObject({ name: "AbortError" });
  await pages.close();
});

/** Shows pages, and counts how many bodies were read and how many captures are still open. */
function countingReader() {
  const pages = new PageRewriter();
  onTestFinished(() => pages.close());
  const counts = { read: 0, open: 0 };
  const show = async (of: object, request: object = {}, html = "<a href=x>") => {
    let isOpen = true;
    const close = async () => {
      if (isOpen) counts.open -= 1;
      isOpen = false;
    };
    const body = async function* () {
      counts.read += 1;
      yield Buffer.from(html);
      await close();
    };
    counts.open += 1;
    const headers = [["Content-Type", "text/html"] as const];
    const capture = { ...captureOf(body()), headers, [Symbol.asyncDispose]: close, ...of };
    const shown = await pages.browsable(capture, { ...ASKED, ...request }, new AbortController().signal);
    return text(shown.body);
  };
  return { counts, show };
}

test("the same content is rewritten once, for whatever time it is requested", async () => {
  const { counts, show } = countingReader();
  const at = (timestamp: string) => ({ requested: { url: "http://example.org/", timestamp } });
  expect(await show({ contentId: "a" }, at("2020"))).toBe(await show({ contentId: "a" }, at("2021")));
  expect(counts).toEqual({ read: 1, open: 0 });
});

test.each<[object, object]>([
  [{ contentId: "b" }, {}],
  [{ contentId: undefined }, {}],
  [{ fileVersion: "repaired" }, {}],
  [{ heldBy: "peer" }, {}],
  [{ timestamp: "20210101000000" }, {}],
  [{}, { collection: "~ticket" }],
  [{}, { purpose: "if" }],
  [{}, { pathPrefix: "/wayback" }],
  [{}, { requested: { url: "http://example.org/?other", timestamp: "2020" } }],
])("a rewritten body is not reused for the capture %j and the request %j", async (of, request) => {
  const { counts, show } = countingReader();
  await show({ contentId: "a" });
  await show({ contentId: "a", ...of }, request);
  expect(counts.read).toBe(2);
});

test("a script imports modules of the requested time", async () => {
  const { show } = countingReader();
  for (const timestamp of ["2020", "2021"]) {
    const request = { purpose: "js", requested: { url: "http://example.org/", timestamp } };
    expect(await show({ contentId: "a" }, request, 'import "/a.js";')).toContain(`/web/${timestamp}js_/`);
  }
});

const SPACE = { scheme: "https:", domain: "sites.example", pathPrefix: "", archive: "https://archive.example" };
const onSiteAt = (timestamp: string) => ({ site: { space: SPACE, timestamp, origin: "http://example.org" } });
const requestedAt = (timestamp: string) => ({ requested: { url: "http://example.org/", timestamp } });

test.each([requestedAt, onSiteAt])("a script that does not contain the time is rewritten once: %#", async (at) => {
  const { counts, show } = countingReader();
  for (const time of ["2020", "2021"])
    await show(
      { contentId: "a" },
      { purpose: "js", ...at(time) },
      'import "./a.js"; import("/b.js"); location.hostname',
    );
  expect(counts).toEqual({ read: 1, open: 0 });
});

test("a page on a site host has the time of that host", async () => {
  const { show } = countingReader();
  for (const time of ["20210101000000", "20220101000000"])
    expect(await show({ contentId: "a" }, onSiteAt(time))).toContain(time);
});

test("the result for a peer's capture is reused only for the same bytes, whatever id the peer names", async () => {
  const pages = new PageRewriter();
  onTestFinished(() => pages.close());
  const show = async (script: string) => {
    const capture = { ...captureOf(Readable.from([Buffer.from(script)]), "peer"), contentId: "a" };
    const shown = await pages.browsable(capture, { ...ASKED, purpose: "js" }, new AbortController().signal);
    return (await shown.body[Symbol.asyncIterator]().next()).value as Uint8Array;
  };
  expect(await show("one")).toBe(await show("one"));
  expect(String(await show("two"))).toBe("two");
});

test("a page that a thread has rewritten has the same script as a short one", async () => {
  const { show } = countingReader();
  const long = "x".repeat(100_000);
  expect(await show({}, {}, `<p>${long}`)).toBe((await show({}, {}, "<p>")) + long);
});
