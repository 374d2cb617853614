/** A citation is resolved and verified by every archive that has a copy, and never confused with another capture. */
import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const TIME = "20140506070809";
const SITE = "http://town.example.org/";
const MINUTES = `${SITE}minutes?year=2014&part=a+b`;
const BODY = gzipSync(
  Buffer.from(
    "<title>Stra\xdfe &amp; &lt;b>{50%}</title><meta name=DC.creator content=R\xe4te><p>The council met.",
    "latin1",
  ),
);
const ZIPPED = { "Content-Encoding": "gzip", "Content-Type": "text/html; charset=iso-8859-1" };
/** Of one address and second. */
const VARIANTS = { "[1]": "application/json", "<p>page": "text/html", "[2]": "application/json" };
const SLOW_MS = 180_000;
const open = new AsyncDisposableStack();
/** `partner` mirrors the collection of `origin`. `third` has no copy. */
let archives: Readonly<Record<"origin" | "partner" | "third", MirrorArchive>>;

const record = (uri: string, http: HttpSpec, date = "2014-05-06T07:08:09Z") =>
  warcRecord({ uri, date, block: httpResponse(http) });
const digestOf = (body: string | Uint8Array) => `sha256:${createHash("sha256").update(body).digest("hex")}`;
const pathOf = (query: Record<string, string>) => `/_cite?${new URLSearchParams(query).toString()}`;
const linkOf = (url: string, body: string | Uint8Array, time = TIME) => pathOf({ url, time, digest: digestOf(body) });
const hrefOf = (page: string, label: string) =>
  new RegExp(`href="([^"]*)"[^>]*>${label}`).exec(page)?.[1]?.replaceAll("&amp;", "&") ?? "";

async function get({ node }: MirrorArchive, path: string, headers: Readonly<Record<string, string>> = {}) {
  await using client = nodeClient(node.url, { ca: node.caPem });
  return await client.call(path, { headers: { accept: "text/html", ...headers } });
}

async function store(archive: MirrorArchive, collection: string, ...records: readonly Buffer[]): Promise<void> {
  expect((await archive.api.upload(gzipEach(records), collection)).status).toBe(201);
}

function untilVerified(archive: MirrorArchive, path: string): Promise<string> {
  return archive.until(`${path} to be verified`, async () => {
    const { status, text } = await get(archive, path);
    return status === 200 && text.includes("matches the citation:") && text;
  });
}

beforeAll(async () => {
  archives = await MirrorArchive.startAll(open, killable("origin"), "partner", "third");
  const { origin, partner, third } = archives;
  await origin.declare(
    { name: "town" },
    { name: "cite" },
    { name: "secret", access: "Private" },
    { name: "embargoed", embargoSeconds: 50 * 365 * 86_400 },
  );
  await store(
    origin,
    "town",
    record(MINUTES, { body: BODY, headers: ZIPPED }),
    record(`${SITE}moved`, { status: 301, headers: { Location: MINUTES }, body: "" }),
    record(`${SITE}twice`, { body: "first" }),
    record(`${SITE}withdrawn`, { body: "withdrawn" }),
    ...Object.entries(VARIANTS).map(([body, type]) =>
      record(`${SITE}varied`, { body, headers: { "Content-Type": type, Vary: "Accept" } }),
    ),
  );
  await store(origin, "cite", record(`${SITE}twice`, { body: "second" }));
  await store(origin, "secret", record(`${SITE}secret`, { body: "secret" }));
  await store(origin, "embargoed", record(`${SITE}embargoed`, { body: "embargoed" }));
  await store(third, "default", record(`${SITE}twice`, { body: "third" }));
  await partner.addMirror("kept", origin, { collection: "town" });
  await partner.untilShown("kept", MINUTES);
  const hasAll = async () => !(await get(origin, linkOf(MINUTES, "forged"))).text.includes("No answer from");
  await origin.until("both peers to answer", hasAll);
}, SLOW_MS);
afterAll(() => open.disposeAsync(), SLOW_MS);

test("the toolbar leads to the references, in both languages and as downloads", async () => {
  const { origin } = archives;
  const toolbar = (await get(origin, `/town/${TIME}/${MINUTES}`)).text;
  expect(toolbar).toMatch(/class="clock">[\d:]{8} UTC</);
  const cite = hrefOf(toolbar, "Cite<");
  const { status, text } = await get(origin, cite);
  expect(status).toBe(200);
  expect(text).toContain(
    "<bdi>Räte</bdi>. (2014, May 6). <i><bdi>Straße &amp; &lt;b&gt;{50%}</bdi></i> [Archived web page].",
  );
  expect(text).not.toContain("matches the citation:");
  expect((await get(origin, cite, { "accept-language": "de" })).text).toContain("Archiviert am 6. Mai 2014");
  const bibtex = await get(origin, hrefOf(text, "Download BibTeX"));
  expect(bibtex.headers["content-disposition"]).toBe(`attachment; filename="town-example-org-${TIME}.bib"`);
  expect(bibtex.text).toContain(String.raw`{{Straße \& \textless{}b\textgreater{}\textbraceleft{}50\%`);
  const ris = await get(origin, hrefOf(text, "Download RIS"));
  expect(ris.text).toContain(`&time=${TIME}&digest=${digestOf(BODY)}\r\nER  - \r\n`);
});

test("of several captures of one second, the digest selects the cited one, also beside a collection named cite", async () => {
  for (const [body, collection] of Object.entries({ first: "town", second: "cite" })) {
    const { text } = await get(archives.origin, linkOf(`${SITE}twice`, body));
    expect(hrefOf(text, "Open the capture")).toBe(`/${collection}/${TIME}/${SITE}twice`);
  }
  expect((await get(archives.origin, "/cite")).headers["location"]).toBe("/cite/");
});

test("of the variants of one second, the shown page is cited, and each can be verified", {
  timeout: SLOW_MS,
}, async () => {
  const { origin, third } = archives;
  const url = `${SITE}varied`;
  const cite = hrefOf((await get(origin, `/town/${TIME}/${url}`)).text, "Cite<");
  expect((await get(origin, cite)).text).toContain(digestOf("<p>page"));
  for (const body of Object.keys(VARIANTS)) {
    const { status, text } = await get(origin, linkOf(url, body));
    expect([body, status, text.includes("Open the capture")]).toEqual([body, 200, body === "<p>page"]);
  }
  const { status, text } = await get(origin, linkOf(url, "forged"));
  expect([status, Object.keys(VARIANTS).every((body) => text.includes(digestOf(body)))]).toEqual([409, true]);
  await untilVerified(third, linkOf(url, "<p>page"));
});

test("a peer's copy is verified, but not linked if replay would show other content", { timeout: SLOW_MS }, async () => {
  const page = await untilVerified(archives.third, linkOf(`${SITE}twice`, "first"));
  expect(page).toContain("It cannot be displayed here");
  expect(page).not.toContain("Open the capture");
});

test("other content and other times are named as such, and get no references", async () => {
  for (const [path, status, found] of [
    [linkOf(MINUTES, "forged"), 409, "Same time, different content"],
    [`${linkOf(MINUTES, "forged")}&format=ris`, 409, digestOf(BODY)],
    [linkOf(MINUTES, BODY, "20150101000000"), 404, "Same content, captured at a different time"],
    [linkOf(MINUTES, "later", "20150101000000"), 404, "Different time, different content"],
    [linkOf("no address \0", "", "99999999999999"), 404, "was not found"],
    [linkOf(`${SITE}moved`, ""), 409, "A redirect"],
    [`/_cite?collection=town&time=${TIME}&url=${SITE}moved`, 422, "A redirect cannot be cited"],
    [`/_cite?collection=town&time=20150101000000&url=${SITE}twice`, 404, "Different time"],
    [`/_cite?url=${SITE}twice&time=${TIME}`, 400, "not a complete citation link"],
    ["/_cite?link=%3C/textarea%3E", 400, "&lt;/textarea&gt;"],
  ] as const) {
    const answer = await get(archives.origin, path);
    expect([path, answer.status, answer.text.includes(found)]).toEqual([path, status, true]);
    expect(answer.text).not.toMatch(/matches the citation:|@misc|TY {2}-/);
  }
});

test("hidden captures get the same answer as unknown ones, here and at peers", { timeout: SLOW_MS }, async () => {
  const { origin, partner, third } = archives;
  await untilVerified(third, linkOf(`${SITE}withdrawn`, "withdrawn"));
  const fields = { collection: "town", address: `${SITE}withdrawn`, reason: "Privacy" };
  expect(await (await origin.user()).send("/tokens", "/withdraw-page", fields)).toBeLessThan(400);
  await partner.untilShown("kept", `${SITE}withdrawn`, false);
  const answerFor = async (archive: MirrorArchive, name: string) => {
    const { status, text } = await get(archive, linkOf(SITE + name, name));
    return `${status} ${text.replaceAll(SITE + name, "").replaceAll(digestOf(name), "")}`;
  };
  for (const archive of [origin, partner, third]) {
    expect(await answerFor(archive, "unknown")).toMatch(/^404 /);
    for (const name of ["secret", "embargoed", "withdrawn"]) {
      // Answers of peers are cached for a moment.
      const isHidden = async () => (await answerFor(archive, name)) === (await answerFor(archive, "unknown"));
      await archive.until(`${name} to look unknown`, isHidden);
    }
  }
  expect((await get(origin, `/_cite?collection=secret&time=${TIME}&url=${SITE}secret`)).status).toBe(401);
  const { text } = await origin.api.get(linkOf(`${SITE}secret`, "secret"));
  expect(text).toMatch(/matches the citation:.*This capture is not public/s);
});

test("a revisit whose original is hidden is not found, here and at peers", { timeout: SLOW_MS }, async () => {
  const { origin, third } = archives;
  const [original, url, date] = [`${SITE}original`, `${SITE}revisit`, "2013-01-01T00:00:00Z"];
  const fields = { "WARC-Payload-Digest": digestOf("repeated") };
  await store(
    origin,
    "cite",
    warcRecord({ uri: original, date, fields, block: httpResponse({ body: "repeated" }) }),
    warcRecord({
      type: "revisit",
      uri: url,
      date: "2014-05-06T07:08:09Z",
      contentType: "application/http; msgtype=response",
      fields: { ...fields, "WARC-Refers-To-Target-URI": original, "WARC-Refers-To-Date": date },
      block: httpResponse({ body: "" }),
    }),
  );
  const link = linkOf(url, "repeated");
  await untilVerified(origin, link);
  const withdrawal = { collection: "cite", address: original, reason: "Privacy" };
  expect(await (await origin.user()).send("/tokens", "/withdraw-page", withdrawal)).toBeLessThan(400);
  expect((await get(origin, pathOf({ collection: "cite", time: TIME, url }))).status).toBe(404);
  for (const archive of [origin, third]) expect((await get(archive, link)).status).toBe(404);
});

test("after the cited archive has stopped, its link opens at a mirror and at a peer", {
  timeout: SLOW_MS,
}, async () => {
  const { origin, partner, third } = archives;
  const cite = pathOf({ collection: "town", time: TIME, url: MINUTES, format: "ris" });
  const link = /^UR {2}- (.*)$/m.exec((await get(origin, cite)).text)?.[1] ?? "";
  expect(link.startsWith(`${origin.node.url}/_cite?`)).toBe(true);
  await origin.kill();
  for (const [archive, view] of [
    [partner, "kept"],
    [third, "memento"],
  ] as const) {
    const pasted = await get(archive, pathOf({ link: `See ${link}.` }));
    const page = await untilVerified(archive, String(pasted.headers["location"]));
    expect(page.includes("<dt>Collection owner</dt>")).toBe(archive === partner);
    const shown = hrefOf(page, "Open the capture");
    expect(shown).toBe(`/${view}/${TIME}/${MINUTES}`);
    expect((await get(archive, shown.replace(TIME, `${TIME}mp_`))).text).toContain("The council met.");
  }
});
