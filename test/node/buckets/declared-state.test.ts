/**
 * Takes every declared kind of state through a promotion and both kinds of restore. The tests build on each other.
 *
 * @module-tag system
 */
import { createReadStream } from "node:fs";
import { appendFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Edit } from "../../../node/src/archive/catalog/journal.ts";
import { finalState } from "../../../node/src/archive/catalog/journal-state.ts";
import { EDIT_STATES, kindsWhere } from "../../../node/src/archive/edits/edit-states.ts";
import { PERMITTING_KINDS } from "../../../node/src/archive/edits/merge-edits.ts";
import { parseSecrets } from "../../../node/src/archive/secrets/sealed-secrets.ts";
import { SECRET_STATES } from "../../../node/src/archive/secrets/secret-states.ts";
import { openForWriting } from "../../../node/src/archive/storage/database.ts";
import { secretsKey } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { editsIn } from "../../../node/src/buckets/backup/journal-lines.ts";
import { signSuccession } from "../../../node/src/contract/identity/succession.ts";
import { DAY_MS } from "../../../node/src/contract/time-units.ts";
import { exportIdentity, importIdentity } from "../../../node/src/federation/identity/identity-exports.ts";
import { rotateIdentityKey } from "../../../node/src/federation/identity/rotate-identity.ts";
import { MIGRATIONS } from "../../../node/src/federation/sync/wanted/queries.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { signRevocation } from "../../../node/src/protocol/revocation.ts";
import {
  enterSecrets,
  expectWebhookToWork,
  SECRET_WORD,
  saveLogin,
  usableLogins,
} from "../../testkit/clients/entered-secrets.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { recordSigner } from "../../testkit/federation/signed-records.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { checkDeclared } from "../../testkit/nodes/undeclared-files.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PASSPHRASE = "correct horse battery";
const ALL_KINDS = new Set(EDIT_STATES.map(({ kind }) => kind));
const NOW_MS = Date.now();
const [REVOKED, RETIRED, SUCCESSOR] = [recordSigner(NOW_MS), recordSigner(NOW_MS), recordSigner(NOW_MS)];
const [KEPT, REMOVED, BLOCKED] = ["a".repeat(64), "b".repeat(64), "c".repeat(64)];
const promised = sampleFile({ name: "promised", pages: 1 });

const cleanUp = new AsyncDisposableStack();
let s3: S3Bucket;
let site: Website;
let folder: string;
let archive: OperatedArchive;
let zero: OperatedMember;
let one: OperatedMember;
let olderBackup: string;
let exported: string;

const allowed = () => ({ allowInBrowser: { hosts: [new URL(site.url).host] } });

beforeAll(async () => {
  s3 = cleanUp.use(await s3Bucket());
  site = cleanUp.use(await startWebsite({ [`/hook/${SECRET_WORD}`]: "ok" }));
  folder = cleanUp.use(await tempDir("declared-state")).path;
  const backup = { destination: s3.secrets.all, schedule: "0 0 29 2 *" };
  archive = cleanUp.use(await operatedArchive(2, { backup, ...allowed() }));
  [zero, one] = archive.members as [OperatedMember, OperatedMember];
});
afterAll(() => cleanUp.disposeAsync());

function edit(kind: string, key: string, value: unknown): Edit {
  return { kind, key, value, author: "", editedAt: new Date().toISOString() };
}

/** Values as a newer release might write them, so that a new kind needs no sample. */
function probes(name: string, kinds: ReadonlySet<string>, value: unknown = { probe: true }): readonly Edit[] {
  return [...kinds].map((kind) => edit(kind, `${name}-${kind}`, value));
}

async function appendEdits({ place }: OperatedMember, edits: readonly Edit[]): Promise<void> {
  await appendFile(dataFiles(place.dataDir).journal, edits.map((line) => `${JSON.stringify(line)}\n`).join(""));
}

/** What earlier releases kept outside the journal. */
async function writeFormerFiles(dataDir: string): Promise<void> {
  const files = dataFiles(dataDir);
  const moves = [signSuccession(RETIRED.identityKey, SUCCESSOR.identityKey, NOW_MS)];
  await mkdir(dataDir);
  await writeFile(files.revocations, JSON.stringify([signRevocation(REVOKED.identityKey, NOW_MS)]));
  await writeFile(files.moves, JSON.stringify({ moves, recoveryKeys: { [KEPT]: "pinned" } }));
  using database = openForWriting(files.wanted, MIGRATIONS);
  database
    .prepare("INSERT INTO promises VALUES (:hash, :until)")
    .run({ hash: promised.sha256, until: NOW_MS + DAY_MS });
}

const journalOf = ({ dataDir }: TestNode) => createReadStream(dataFiles(dataDir).journal);

async function expectState(node: TestNode, kinds: ReadonlySet<string>): Promise<void> {
  const { dataDir } = node;
  const lines = await editsIn(journalOf(node), ALL_KINDS);
  const arrived = lines.filter(({ key, value }) => key.startsWith("kept-") && value !== null).map(({ kind }) => kind);
  expect([...kinds].filter((kind) => !arrived.includes(kind))).toEqual([]);
  const { edits } = await finalState(journalOf(node));
  expect(edits.get(`identity-revocation ${REVOKED.nodeId}`)?.value).toHaveProperty("revocation");
  expect(edits.get(`identity-move ${RETIRED.nodeId}`)?.value).toHaveProperty("succession");
  expect(edits.get(`recovery-key ${KEPT}`)?.value).toBe("pinned");
  const freeing = sendNodeCommand(dataDir, "free", { collection: "default", hash: promised.sha256 });
  await expect(freeing).rejects.toThrow("promised");

  const secrets = parseSecrets(await readFile(dataFiles(dataDir).secrets, "utf8"));
  expect(new Set(secrets.map(({ kind }) => kind))).toEqual(new Set(SECRET_STATES.map(({ secret }) => secret)));
  const admin = await logIn(node);
  await expectWebhookToWork(admin, site);
  expect((await admin.get("/state")).text).not.toContain("must be entered again");
  expect(await readFile(dataFiles(dataDir).journal, "utf8")).not.toContain(SECRET_WORD);
  await checkDeclared(dataDir);
}

async function expectLaterRestrictions(node: TestNode): Promise<void> {
  const { edits } = await finalState(journalOf(node));
  expect([...edits.values()].filter(({ key, value }) => key.startsWith("removed-") && value !== null)).toEqual([]);
  const admissions = new Map((await peersOf(node)).map((peer) => [peer.node_id, peer.admission]));
  expect([KEPT, REMOVED, BLOCKED].map((id) => admissions.get(id))).toEqual(["approved", undefined, "blocked"]);
  expect(await usableLogins(node)).toEqual(["club", "stranded"]);
}

async function backUp({ place }: OperatedMember): Promise<string> {
  await place.command("backup");
  return (await place.ask("backup-list", {})).find(({ isDefault }) => isDefault)?.backup ?? "";
}

/** With a new access token, and without `identity` also with a new key. */
async function startAnew(name: string, settings: object, identity?: string): Promise<TestNode> {
  const dataDir = join(folder, name);
  if (identity !== undefined) await importIdentity(dataFiles(dataDir).keys, identity, PASSPHRASE, new Date());
  await writeFile(`${dataDir}.json`, JSON.stringify({ name: "library", ...allowed(), ...settings }));
  return startTestNode({ dataDir, web: true, args: ["--config", `${dataDir}.json`] });
}

test("a promoted replica has all state", async () => {
  await writeFormerFiles(zero.place.dataDir);
  const peers = [KEPT, REMOVED, BLOCKED].flatMap((id) => [
    edit("peer", id, {}),
    edit("invited-peer", id, id.slice(32)),
  ]);
  await appendEdits(zero, [...probes("kept", ALL_KINDS), ...probes("removed", PERMITTING_KINDS), ...peers]);
  await archive.publish({});
  const [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  await enterSecrets(zero.place.node, site, { publish: true });
  await saveLogin(zero.place, "removed");
  expect((await atZero.get("/api/v1/members/secrets")).status).toBe(401);
  expect((await atZero.upload(promised.bytes)).status).toBe(201);
  await waitUntil("the replica to catch up", () => atOne.state(promised.sha256), { deadlineMs: 120_000 });
  await one.place.kill();
  await saveLogin(zero.place, "stranded");
  await zero.place.ask("session-remove", { name: "removed" });
  await zero.place.ask("peer-block", { nodeId: BLOCKED });
  await zero.place.kill();
  await appendEdits(zero, [...probes("removed", PERMITTING_KINDS, null), edit("peer", REMOVED, null)]);

  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await one.start();
  await expectState(one.place.node, ALL_KINDS);
  expect(await usableLogins(one.place)).toEqual(["club", "removed"]);
  olderBackup = await backUp(one);
});

test("the former primary hands over its restrictions and secrets", async () => {
  await zero.start();
  await expectLaterRestrictions(one.place.node);
  await checkDeclared(zero.place.dataDir);
  const backup = await backUp(one);
  expect(String(await s3.get(secretsKey(one.place.node.nodeId, backup)))).not.toContain(SECRET_WORD);
  for (const { place } of [zero, one]) await place.kill();
});

test("an older backup is restored with the later restrictions, by an identity that was rotated and exported", async () => {
  await rotateIdentityKey(archive.keys, new Date());
  exported = (await exportIdentity(archive.keys, PASSPHRASE)).text;
  await using node = await startAnew("empty", { restoreFrom: s3.secrets.all, restoreBackup: olderBackup }, exported);
  await expectState(node, ALL_KINDS);
  await expectLaterRestrictions(node);
});

test("a running archive takes from its older backup what each kind declares", async () => {
  await using node = await startAnew("running", {}, exported);
  const options = ["--from", s3.secrets.all, "--backup", olderBackup, "--data", node.dataDir];
  expect(await runCommandInProcess("restore", ...options)).toMatchObject({ exitCode: 0, stderr: "" });
  await expectState(
    node,
    kindsWhere(({ liveRestore }) => liveRestore === "content" || liveRestore === "settings"),
  );
  await expectLaterRestrictions(node);
  const skipped = await editsIn(
    journalOf(node),
    kindsWhere(({ liveRestore }) => liveRestore === "skipped"),
  );
  expect(skipped.filter(({ key }) => key.startsWith("kept-"))).toEqual([]);
});

test("another archive takes no peers and no secrets from the backup", async () => {
  await using node = await startAnew("other", {});
  const { stdout } = await runCommandInProcess("restore", "--from", s3.secrets.all, "--data", node.dataDir);
  expect(stdout).toContain("0 failed");
  expect(await peersOf(node)).toEqual([]);
  expect(await sendNodeCommand(node.dataDir, "session-list", {})).toEqual([]);
});

test("a restore without the identity lists the secrets that it cannot open", async () => {
  await using node = await startAnew("locked", { restoreFrom: s3.secrets.all });
  expect(await usableLogins(node)).toEqual([]);
  const { text } = await (await logIn(node)).get("/state");
  expect(text).toMatch(/must be entered again: login \S*club.*crawl .*notification \S*chat.*source \S*signed/);
});

test("a file that nobody declared is found", async () => {
  await writeFile(join(zero.place.dataDir, "notes.json"), "");
  await expect(checkDeclared(zero.place.dataDir)).rejects.toThrow("notes.json");
});
