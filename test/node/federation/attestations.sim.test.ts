/** Holders vouch for a capture, and an owner cannot deceive its readers about it. The tests build on each other. */
import { hash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ATTEST, type AttestationResponse } from "../../../node/src/protocol/attestation.ts";
import { ATTESTATION_RULES } from "../../conformance/attestation-rules.ts";
import { Visit } from "../../conformance/rule.ts";
import { type AskedCapture, aboutCapture, evidenceOf } from "../../testkit/clients/about-capture.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const SITE = "https://town.example/";
/** The simulation begins an hour later. */
const CLAIMED = { date: "2027-01-04T08:00:00Z", time: "20270104080000" };
const MINUTES = "<p>The council met.";
const open = new AsyncDisposableStack();
let archives: Readonly<Record<"library" | "museum" | "university", MirrorArchive>>;
/** The hash of the file with the page that is swapped. */
let original: string;
let asStranger: (request: object) => Promise<{ status: number; body: AttestationResponse }>;

const page = (path: string, body: string, date = CLAIMED.date) =>
  warcRecord({
    uri: SITE + path,
    date,
    block: httpResponse({ body }),
    fields: { "WARC-Payload-Digest": digestOf(body) },
  });
const digestOf = (body: string) => `sha256:${hash("sha256", body)}`;
const revisit = (path: string, of: string, body: string) =>
  warcRecord({
    ...{ type: "revisit", uri: SITE + path, date: CLAIMED.date, block: httpResponse({ body: "" }) },
    contentType: "application/http; msgtype=response",
    fields: {
      "WARC-Profile": "http://netpreserve.org/warc/1.0/revisits/identical-payload-digest",
      "WARC-Payload-Digest": digestOf(body),
      "WARC-Refers-To-Target-URI": SITE + of,
      "WARC-Refers-To-Date": CLAIMED.date,
    },
  });
const asked = (path: string, time = CLAIMED.time, collection = "town") => ({ collection, url: SITE + path, time });
const about = async (path: string, time?: string, at = archives.library) =>
  (await aboutCapture(at, asked(path, time))).text;
const holders = () => [archives.museum, archives.university];

/** @returns the hash of the file, once these holders have it */
async function store(records: readonly Buffer[], keptBy = holders(), collection = "town"): Promise<string> {
  const bytes = gzipEach(records);
  expect((await archives.library.api.upload(bytes, collection, "?filename=ann-private.warc.gz")).status).toBe(201);
  const file = { bytes, sha256: hash("sha256", bytes), urls: [], word: "" };
  for (const holder of keptBy) await holder.until("the copy", () => holder.stores(file));
  await world.pass("2s");
  return file.sha256;
}

async function skip(time: `${number}d`): Promise<void> {
  await world.skip(time);
  await world.pass("40s");
}

async function check(evidence: Buffer, ...nodeIds: readonly string[]): Promise<string> {
  await using folder = await tempDir("evidence");
  const file = join(folder.path, "evidence.zip");
  await writeFile(file, evidence);
  const ids = nodeIds.flatMap((id) => ["--node-id", id]);
  const { exitCode, stdout } = await runCommandInProcess("evidence", "check", file, ...ids);
  return `${exitCode} ${stdout}`;
}

beforeAll(async () => {
  archives = await MirrorArchive.startAll(open, "library", "museum", "university");
  const { library, museum, university } = archives;
  for (const [archive, name] of [
    [museum, "Town Museum"],
    [university, "Alder University"],
  ] as const)
    await library.place.ask("peer-set", { nodeId: archive.id, fields: { name } });
  await library.declare({ name: "town" }, { name: "secret", access: "Private", custodians: [museum.id] });
  for (const holder of holders()) await holder.addMirror("town", library);
  await museum.addMirror("secret", library);
  const info = warcRecord({ type: "warcinfo", block: "software: Heritrix <b>3\r\noperator: Ann Smith\r\n" });
  await store([info, page("minutes", MINUTES), page("hidden", "hidden")]);
  original = await store([page("swapped", "genuine")]);
  await store([page("file", "confidential")], [museum], "secret");
  const stranger = open.use(await scriptedPeer());
  await addPeer(museum.place, { url: stranger.endpoint, nodeId: stranger.nodeId });
  const visitor = () => new Visit({ url: museum.node.url, nodeId: museum.id }, stranger);
  const first = visitor();
  for (const rule of ATTESTATION_RULES) await rule.check(first);
  // A session does not outlast the days that the tests skip.
  let visit: Visit | undefined;
  asStranger = async (request) => {
    visit ??= visitor();
    const headers = await visit.authorization();
    const full = { owner: library.id, collection: "town", timestamp: CLAIMED.time, ...request };
    const { status, body } = await (await visit.connect()).post(ATTEST.path, full, headers);
    return { status, body: body as unknown as AttestationResponse };
  };
  await skip("3d");
}, 180_000);
afterAll(() => open.disposeAsync());

test("the page separates the file's claims, this archive's knowledge and the holders' attestations", async () => {
  const { page: markup, text } = await aboutCapture(archives.library, asked("minutes"));
  expect(text).toMatch(
    /What the file claims.*4 January 2027, 08:00:00 UTC.*Heritrix &lt;b&gt;3.*What this archive knows/,
  );
  expect(text).toContain(
    "The file was uploaded to this archive. The archive has held this content since 4 January 2027.",
  );
  expect(text).toMatch(
    /(Town Museum and Alder University|Alder University and Town Museum) have held this same content since 4 January 2027\./,
  );
  expect(text).toContain(hash("sha256", MINUTES));
  expect(text).not.toMatch(/Disagreement|Nobody vouches/);
  expect(markup).not.toMatch(/Ann Smith|ann-private/);
});

test("a mirror asks the other holder, but not the owner", async () => {
  const facts = await archives.museum.place.ask("evidence-show", { url: `${SITE}minutes` });
  expect(facts).toMatchObject({ arrival: "peer", holders: [{ nodeId: archives.university.id, state: "same" }] });
});

test("evidence passes the offline check only with its content and the right node ids", async () => {
  const { status, bytes } = await evidenceOf(archives.library, asked("minutes"));
  expect(status).toBe(200);
  const { museum, university } = archives;
  expect(await check(bytes, museum.id, university.id)).toMatch(
    new RegExp(`^0 valid.*held since 2027-01-04T\\S+ by ${museum.id}\\n`, "s"),
  );
  expect(await check(bytes, "0".repeat(64))).toMatch(/^1 not valid: it has no attestation by 0+/);
  const changed = Buffer.from(bytes);
  changed.write("sat", bytes.indexOf(MINUTES) + MINUTES.indexOf("met"));
  expect(await check(changed, museum.id)).toBe("1 not valid: content is not what was attested\n");
  expect(await check(bytes.subarray(0, -30))).toMatch(/^1 not valid: it cannot be read as evidence/);
});

test("evidence is of the very capture that was asked for, even if replay shows another", async () => {
  const moved = { status: 302, headers: { Location: `${SITE}docs/` }, body: "" };
  const redirect = warcRecord({ uri: `${SITE}docs`, date: CLAIMED.date, block: httpResponse(moved) });
  await store([redirect, page("docs/", "first"), page("docs/", "second")]);
  const checked = async (wanted: AskedCapture) =>
    check((await evidenceOf(archives.library, wanted)).bytes, archives.museum.id);
  expect(await checked(asked("docs"))).toMatch(/^0 .*docs\n.*status: 302/s);
  for (const body of ["first", "second"])
    expect(await checked({ ...asked("docs/"), digest: digestOf(body) })).toContain(`sha256: ${hash("sha256", body)}`);
  expect(await about("docs/")).toContain("also hold different content for the same address and second");
  expect((await aboutCapture(archives.library, { ...asked("docs/"), digest: digestOf("third") })).status).toBe(404);
});

test("an owner cannot backdate a new file, even with a wrong clock", async () => {
  const { library } = archives;
  world.partition(
    [library.place],
    holders().map(({ place }) => place),
  );
  world.setClockOffset(library.place, "-40d");
  await store([page("made-up", "made up", "2026-11-20T00:00:00Z")], []);
  world.setClockOffset(library.place, "0s");
  world.heal();
  for (const holder of holders()) await holder.untilShown("town", `${SITE}made-up`);
  const text = await about("made-up", "20261120000000");
  expect(text).toContain("The archive has held this content since 28 November 2026.");
  expect(text).toContain("have held this same content since 7 January 2027.");
  expect(text).toContain(
    "Nobody vouches for this content before 7 January 2027, which is 48 days after the claimed time.",
  );
});

test("a revisit has the later date of its two files", async () => {
  await store([
    revisit("again", "minutes", MINUTES),
    revisit("early", "late", "late"),
    revisit("hollow", "hidden", "hidden"),
  ]);
  expect(await about("again")).toContain("have held this same content since 7 January 2027.");
  await skip("2d");
  await store([page("late", "late")]);
  expect(await about("early")).toContain("have held this same content since 9 January 2027.");
});

test("a revisit that does not name its original has no earlier date, because a withdrawal could change its content", async () => {
  const fields = { "WARC-Profile": "http://netpreserve.org/warc/1.0/revisits/server-not-modified" };
  const later = { uri: `${SITE}minutes`, date: "2027-01-04T08:30:00Z", block: "" };
  await store([warcRecord({ ...later, type: "revisit", fields })]);
  await world.pass("5s");
  const { holders } = await archives.library.place.ask("evidence-show", { url: later.uri });
  expect(holders.map(({ since = "" }) => Date.now() - Date.parse(since) < 2_000)).toEqual([true, true]);
});

test("a withdrawn or private page is like a missing one, also in the cache and at a holder", async () => {
  const { library, museum } = archives;
  for (const path of ["hidden", "hollow"]) {
    expect(await about(path)).toContain("have held this same content");
    expect((await asStranger({ url: SITE + path })).body.attestations).toHaveLength(1);
  }
  await library.place.ask("withdraw-page", { collection: "town", address: `${SITE}hidden`, reason: "court order" });
  const missing = await aboutCapture(library, asked("never-captured"));
  expect(missing.status).toBe(404);
  for (const path of ["hidden", "hollow"]) {
    expect(await aboutCapture(library, asked(path))).toMatchObject({ status: 404, text: missing.text });
    expect((await evidenceOf(library, asked(path))).status).toBe(404);
  }
  expect((await evidenceOf(library, asked("file", CLAIMED.time, "secret"))).status).not.toBe(200);
  await museum.untilShown("town", `${SITE}hidden`, false);
  for (const request of [
    { url: `${SITE}hidden` },
    { url: `${SITE}hollow` },
    { url: `${SITE}file`, collection: "secret" },
  ]) {
    expect(await asStranger(request)).toEqual({ status: 200, body: { attestations: [] } });
  }
  const forStaff = await library.place.ask("evidence-show", { url: `${SITE}file` });
  expect(forStaff.holders).toMatchObject([{ nodeId: museum.id, state: "same" }]);
});

test("a silent holder delays the page by at most 3 s", async () => {
  const { library, museum } = archives;
  world.partition([library.place], [museum.place]);
  const startMs = performance.now();
  const text = await about("minutes");
  expect(performance.now() - startMs).toBeLessThanOrEqual(3_000);
  world.heal();
  expect(text).toContain("Alder University has held this same content since 4 January 2027.");
  expect(text).toContain("Town Museum sent no valid response in time.");
});

test("a takedown applies to a page that is waiting for a holder", async () => {
  const { library, museum } = archives;
  world.partition([library.place], [museum.place]);
  const waiting = aboutCapture(library, asked("late"));
  await world.pass("1s");
  await library.place.ask("withdraw-page", { collection: "town", address: `${SITE}late`, reason: "court order" });
  expect((await waiting).status).toBe(404);
  world.heal();
});

test("a page that the owner replaces with a new file loses its date", async () => {
  expect(await about("swapped")).toContain("have held this same content since 4 January 2027.");
  await store([page("swapped", "forged")]);
  await archives.library.place.ask("withdraw", { collection: "town", hash: original, trash: true });
  await world.pass("35s");
  const text = await about("swapped");
  expect(text).toContain(hash("sha256", "forged"));
  expect(text).toContain("have held this same content since 9 January 2027.");
});

test("holders disagree with an owner that covers a page with a second capture of the same time", async () => {
  const { library, museum, university } = archives;
  await university.place.ask("mirror-set", { name: "town", peer: library.id, collection: "town", suspend: true });
  await world.pass("10s");
  await store([page("minutes", "<p>The council never met.")], [museum]);
  const text = await about("minutes");
  expect(text).toMatch(/Disagreement: .* have held different content for this address and time since 4 January 2027/);
  expect(text).toContain("Town Museum has held this same content since 9 January 2027.");
  expect(await check((await evidenceOf(library, asked("minutes"))).bytes, university.id)).toContain(
    "no attestation by",
  );
});
