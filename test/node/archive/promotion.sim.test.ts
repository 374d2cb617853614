/** A read replica becomes the primary while all processes keep running, and a former primary returns. The tests build on each other. */
import { readdir, readFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { PrimaryAssignment } from "../../../node/src/contract/admin/primary-assignment.ts";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sendAsMember } from "../../testkit/clients/as-member.ts";
import { makeCollection, publicCollections } from "../../testkit/clients/made-collection.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { keepReading } from "../../testkit/nodes/continuous-reads.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const file = (name: string) => sampleFile({ name, pages: 2 });
const shared = file("shared");
const second = file("second");
const PAGES = "/api/v1/collections/default/withdrawn-pages";

let folder: Awaited<ReturnType<typeof sourceFolder>>;
let archive: OperatedArchive;
let zero: OperatedMember;
let one: OperatedMember;
let atZero: NodeArchive;
let atOne: NodeArchive;

beforeAll(async () => {
  folder = await sourceFolder();
  archive = await operatedArchive(2, { sources: [{ ...folder.source, inPlace: false }] });
  [zero, one] = archive.members as [OperatedMember, OperatedMember];
  [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
});
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await folder[Symbol.asyncDispose]();
});

function assign({ name, url }: OperatedMember, term: number, state: PrimaryAssignment["state"]): Promise<void> {
  return archive.publish({ primary: { term, state, name, url } });
}

const serves = (member: OperatedMember, role: "primary" | "replica") =>
  member.until(`to serve as ${role}`, (status) => status.member === role && status.phase === "Serving");
const held = (at: NodeArchive, { sha256 }: SampleFile) =>
  waitUntil(`${sha256} to be held`, async () => (await at.state(sha256)) !== undefined, SOON);
/** Lets the source of the primary import these files, in place of their shorter versions. */
async function imported({ place }: OperatedMember, at: NodeArchive, ...files: readonly SampleFile[]): Promise<void> {
  for (const sample of files) await folder.put(sample);
  const isImported = async () => {
    await place.ask("source-check", { name: "old" });
    const hashes = await at.hashes();
    const lines = await Promise.all(files.map(({ urls }) => at.cdx(urls[0] ?? "")));
    return files.every(({ sha256 }) => hashes.includes(sha256)) && lines.every(({ length }) => length === 1);
  };
  await waitUntil("the import", isImported, SOON);
}
const journalOf = ({ place }: OperatedMember) => readFile(dataFiles(place.dataDir).journal, "utf8");

async function handOverTakedown(hash: string): Promise<number> {
  const path = `/api/v1/members/withdrawals/default/${hash}?cause=takedown&by=archive`;
  return (await sendAsMember(one.place.node, "PUT", path)).status;
}

test("a planned promotion pauses uploads, refuses no read, and loses nothing", async () => {
  expect((await atZero.upload(shared.bytes)).status).toBe(201);
  await Promise.all([held(atOne, shared), atZero.searchable(shared.sha256)]);
  const stopReading = keepReading(
    [zero, one].flatMap(({ url, webUrl }) => [
      `${url}/api/v1/collections/default/warcs/${shared.sha256}`,
      `${webUrl}/search?q=${shared.word}`,
    ]),
  );
  await assign(zero, 0, "Released");
  const { role } = await serves(zero, "replica");
  expect(role).toMatchObject({ term: 0, state: "Released", journalBytes: (await journalOf(zero)).length });
  await one.until("to have caught up", (status) => status.role?.journalBytes === role?.journalBytes);
  expect((await atZero.upload(second.bytes)).status).toBe(503);
  expect((await atOne.upload(second.bytes)).status).toBe(503);

  await assign(one, 1, "Starting");
  expect(await atZero.state(shared.sha256)).toBeDefined();
  await serves(one, "primary");
  expect((await atOne.upload(second.bytes)).status).toBe(201);
  await assign(one, 1, "Active");
  await held(atZero, second);
  const { answered, failures } = await stopReading();
  expect(failures).toEqual([]);
  expect(answered).toBeGreaterThan(0);
  expect(await atOne.hashes()).toEqual([second.sha256, shared.sha256]);
  expect(await readdir(zero.place.dataDir)).not.toContain("diverged");
});

test("a former primary hands over the files and withdrawals that only it has, and follows the new one", async () => {
  const stranded = file("stranded");
  const later = file("later");
  const secret = file("secret");
  const [hidden = "", visible = ""] = shared.urls;
  await zero.place.kill();
  expect((await atOne.upload(stranded.bytes, "default", "?filename=stranded.warc.gz")).status).toBe(201);
  expect((await atOne.withdraw(second.sha256)).status).toBe(204);
  expect((await atOne.send("POST", PAGES, { address: hidden, reason: "personal data" })).status).toBe(200);
  await makeCollection(one.place.node, "reports", "Private");
  expect((await atOne.upload(secret.bytes, "reports")).status).toBe(201);
  const peer = { nodeId: "ab".repeat(32) };
  await sendNodeCommand(one.place.dataDir, "peer-block", peer);
  await one.place.kill();

  atZero = await zero.start();
  const { role } = await zero.until("to report its position", (status) => status.role?.completeUntil !== undefined);
  expect(await journalOf(zero)).toContain(role?.completeUntil?.slice(0, 19));
  await assign(zero, 2, "Starting");
  await serves(zero, "primary");
  await assign(zero, 2, "Active");
  expect((await atZero.upload(later.bytes)).status).toBe(201);
  expect(await atZero.state(stranded.sha256)).toBeUndefined();
  await makeCollection(zero.place.node, "reports", "Public");
  for (const command of ["peer-block", "peer-unblock"] as const)
    await sendNodeCommand(zero.place.dataDir, command, peer);
  expect(await publicCollections(zero.place.node)).toContain("reports");

  // It is ready only when it has rejoined.
  atOne = await one.start();
  for (const at of [atZero, atOne]) {
    expect((await at.hashes()).toSorted()).toEqual([shared, stranded, later].map(({ sha256 }) => sha256).toSorted());
    expect(await at.cdx(stranded.urls[0] ?? "")).toEqual([expect.stringContaining("stranded.warc.gz")]);
    expect(await at.cdx(hidden)).toEqual([]);
    expect(await at.cdx(visible)).toHaveLength(1);
  }
  expect(await peersOf(zero.place)).toMatchObject([{ node_id: peer.nodeId, admission: "blocked" }]);
  expect(await atZero.hashes("reports")).toEqual([secret.sha256]);
  for (const { place } of [zero, one]) expect(await publicCollections(place.node)).toEqual(["default"]);
  expect(one.place.node.log()).not.toMatch(/upload (it|them) again/);
  await atOne.searchable(stranded.sha256);
  expect(await atOne.search(stranded.word)).toHaveLength(2);
  await waitUntil("equal journals", async () => (await journalOf(one)) === (await journalOf(zero)), SOON);
  const { diverged } = dataFiles(one.place.dataDir);
  const [copy] = await readdir(diverged);
  const lines = await readFile(`${diverged}/${copy}`, "utf8");
  expect(lines).toContain(stranded.sha256);
  expect(lines).not.toContain(`"hash":"${shared.sha256}"`);
});

test("a handover keeps withdrawals of files that the new primary never had or that have grown, and files that were uploaded again", async () => {
  const unseen = file("unseen");
  const repeated = file("repeated");
  const growing = [file("erased"), file("trashed"), file("outgrown"), file("released")] as const;
  const [erased, trashed, outgrown, released] = growing;
  const longer = [erased, trashed, released].map((sample) => grown(sample, `more${sample.word}`));
  await imported(zero, atZero, ...growing);
  for (const sample of growing) await held(atOne, sample);
  await one.place.kill();
  await atZero.withdraw(erased.sha256);
  await zero.place.ask("withdraw", { collection: "default", hash: trashed.sha256, trash: true });
  const stray = grown(outgrown, "stray");
  await imported(zero, atZero, stray);
  for (const { bytes } of [unseen, repeated]) expect((await atZero.upload(bytes)).status).toBe(201);
  expect((await atZero.withdraw(unseen.sha256)).status).toBe(204);
  expect((await atZero.upload(second.bytes, "default", "?again=true")).status).toBe(201);
  await zero.place.kill();
  await folder.put(outgrown);

  atOne = await one.start();
  await assign(one, 3, "Starting");
  await serves(one, "primary");
  await assign(one, 3, "Active");
  expect((await atOne.upload(repeated.bytes)).status).toBe(201);
  expect((await atOne.withdraw(repeated.sha256)).status).toBe(204);
  await imported(one, atOne, ...longer);
  await atOne.withdraw(outgrown.sha256);
  // A user cannot take down a file that a longer one has replaced, but a former primary can.
  expect((await atOne.withdraw(released.sha256)).status).toBe(409);
  const path = `/api/v1/collections/default/warcs/${released.sha256}`;
  expect((await sendAsMember(one.place.node, "DELETE", path)).status).toBe(404);
  expect(await handOverTakedown(released.sha256)).toBe(204);

  atZero = await zero.start();
  for (const at of [atOne, atZero]) {
    expect(await at.hashes()).toContain(second.sha256);
    expect(await at.hashes()).not.toContain(repeated.sha256);
    for (const { urls } of growing) expect(await at.cdx(urls[0] ?? "")).toEqual([]);
  }
  const inTrash = (await one.place.ask("trash-list", {})).map(({ hash }) => hash);
  expect(new Set(inTrash)).toEqual(new Set([...longer, stray].map(({ sha256 }) => sha256)));
  const unreviewed = async () =>
    (await one.place.ask("status", {})).problems.filter(({ code }) => code === "trash-unreviewed");
  expect(await unreviewed()).toHaveLength(4);
  expect(await atOne.cdx(stray.urls.at(-1) ?? "")).toEqual([]);
  await one.place.ask("trash-restore-file", { collection: "default", hash: stray.sha256 });
  expect(await atOne.cdx(stray.urls.at(-1) ?? "")).toHaveLength(1);
  await one.place.ask("withdraw", { collection: "default", hash: stray.sha256, trash: true });
  expect(await unreviewed()).toHaveLength(3);
  expect(await journalOf(one)).toContain(`it has captures of the withdrawn file ${erased.sha256}`);
  expect((await atOne.upload(unseen.bytes)).status).toBe(409);
  expect((await atOne.upload(unseen.bytes, "default", "?again=true")).status).toBe(201);
  await atOne.searchable(unseen.sha256);
});

test("a takedown that is handed over spares a file that is only said to have grown from it", async () => {
  const [named, other] = [file("named"), sampleFile({ name: "other", pages: 3 })];
  for (const { bytes } of [named, other]) await atOne.upload(bytes);
  const claim = { kind: "longer-version", key: `default/${named.sha256}`, value: other.sha256, collection: "default" };
  const edits = [{ ...claim, author: "", editedAt: new Date().toISOString() }];
  expect((await sendAsMember(one.place.node, "POST", "/api/v1/members/edits", edits)).status).toBe(204);
  expect(await handOverTakedown(named.sha256)).toBe(204);
  expect(await atOne.hashes()).toContain(other.sha256);
});

test("the audit log names an upload that shows the captures of a takedown that is handed over", async () => {
  const named = file("overlapped");
  const other = grown(named, "overlap");
  for (const { bytes } of [named, other]) await atOne.upload(bytes);
  expect(await handOverTakedown(named.sha256)).toBe(204);
  expect(await journalOf(one)).toContain(`still shown by default/${other.sha256}`);
});

test("only members may read the journal and the files, and hand over withdrawals", async () => {
  const takedown = `/api/v1/members/withdrawals/default/${shared.sha256}?cause=takedown&by=archive`;
  for (const at of [atOne, atZero]) {
    expect((await at.get(`${MEMBER_PATHS.journal}?bytes=0&mark=${"0".repeat(64)}&probe=true`)).status).toBe(401);
    expect((await at.get(`${MEMBER_PATHS.files}/${shared.sha256}`)).status).toBe(401);
    expect((await at.send("PUT", takedown)).status).toBe(401);
    expect((await at.send("POST", takedown.replace("withdrawals", "trash"), {})).status).toBe(401);
  }
  expect((await sendAsMember({ ...one.place.node, token: "wrong" }, "PUT", takedown)).status).toBe(401);
});

test("only members may hand over settings", async () => {
  const edit = { kind: "token", key: "a", value: {}, author: "", editedAt: new Date().toISOString() };
  expect((await atZero.send("POST", "/api/v1/members/edits", [edit])).status).toBe(401);
});
