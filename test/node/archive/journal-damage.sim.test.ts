/**
 * Damage in the journal of an archive with backups. The tests build on each other.
 *
 * @module-tag system
 * @module-tag gate
 */
import { rm, truncate, writeFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import type { Bucket } from "../../../node/src/archive/bucket/bucket.ts";
import { openBucketOfSecret } from "../../../node/src/archive/bucket/open-bucket.ts";
import { MIGRATIONS } from "../../../node/src/archive/catalog/schema.ts";
import { openForWriting } from "../../../node/src/archive/storage/database.ts";
import { storedBackups } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { randomFrom, testSeed } from "../../testkit/seeded-random.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { damageJournal, journalIn, overwriteJournal } from "../../testkit/volumes/damaged-journal.ts";

const cleanUp = new AsyncDisposableStack();
const { signal } = new AbortController();
const [fern, moss] = [sampleFile({ name: "fern", pages: 5 }), sampleFile({ name: "moss", pages: 1 })];
const TAKEDOWN = 'withdrawn-page","key"';
let archive: MirrorArchive;
let bucket: Bucket;
let destination: string;

const command = (...args: readonly string[]) => runCommandInProcess(...args, "--data", archive.place.dataDir);
const hide = (page: number) =>
  archive.place.ask("withdraw-page", { collection: "default", address: fern.urls[page]!, reason: `order ${page}` });
const shown = () => Promise.all(fern.urls.map((url) => archive.shows("default", url)));
const backups = async () => (await storedBackups(bucket, signal)).map(({ at }) => at);
const configureBackups = () => archive.configure({ backup: { destination, schedule: "0 0 1 7 *", copies: 1 } });
const rebuild = async () => expect(await command("rebuild")).toMatchObject({ exitCode: 0 });

async function review(): Promise<void> {
  const { stdout, exitCode } = await command("journal", "repair");
  expect(exitCode).toBe(1);
  expect((await command("journal", "accept", "another")).stderr).toContain("no damage with this id");
  expect(await command("journal", "accept", /journal accept (\w+)/.exec(stdout)![1]!)).toMatchObject({ exitCode: 0 });
}

beforeAll(async () => {
  destination = cleanUp.use(await simulatedBucket()).secrets.all;
  bucket = cleanUp.use(await openBucketOfSecret(destination, FULL_ACCESS));
  ({ archive } = await MirrorArchive.startAll(cleanUp, "archive"));
  await archive.upload("default", fern, moss);
  await hide(0);
  await archive.restart(configureBackups);
  expect(await command("backup")).toMatchObject({ exitCode: 0 });
});
afterAll(() => cleanUp.disposeAsync());

test("verify reports each changed bit, and the repair undoes it", async () => {
  const seed = testSeed();
  const random = randomFrom(seed);
  await world.pass("5s");
  const intact = await journalIn(archive.place);
  for (let round = 0; round < 15; round += 1) {
    // The next write puts the last line feed back.
    const at = Math.floor(random() * (intact.length - 1));
    await overwriteJournal(archive.place, at, Uint8Array.of(intact[at]! ^ (1 << Math.floor(random() * 8))));
    expect((await command("verify")).exitCode, `seed ${seed}`).toBe(1);
    expect((await command("journal", "repair")).exitCode, `seed ${seed}`).toBe(0);
    expect((await journalIn(archive.place)).toString("hex", 0, intact.length)).toBe(intact.toString("hex"));
  }
});

test("damage stops backups but not new restrictions, and one step repairs it from the backup", async () => {
  const before = await backups();
  await archive.restart(() => damageJournal(archive.place, "order 0"));
  await archive.until("the problem", async () =>
    (await command("status", "--json")).stdout.includes("journal-damaged"),
  );
  expect(await command("backup")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("journal repair") as string,
  });
  const { text: page } = await (await archive.user()).get("/state");
  expect(page).toContain('data-problem="journal-damaged"');
  expect(page).toContain("so restrictions could be lost");
  await hide(1);
  await world.pass("20s");
  expect(await backups()).toEqual(before);
  const added = await text(bucket.read((await storedBackups(bucket, signal))[0]!.restrictions!, signal));
  expect(added).toContain("order 1");
  expect(added).not.toContain("###");

  const expected = (await journalIn(archive.place)).toString().replace("###", "ord");
  const { id } = (await archive.place.ask("decision-list", {})).decisions[0]!;
  expect(await (await archive.user()).send("/_decisions", "/_decisions", { id, choice: "repair" })).toBe(303);
  expect((await journalIn(archive.place)).toString()).toContain(expected);
  await archive.until("the next backup", async () => (await backups())[0] !== before[0]);
  expect((await command("status", "--json")).stdout).not.toContain("journal-damaged");
});

test.for(["running", "stopped"])("a failed backup is repeated after the repair of a %s node", async (state) => {
  const repair = async () => expect(await command("journal", "repair")).toMatchObject({ exitCode: 0 });
  await world.pass("5s");
  await damageJournal(archive.place, "order 0");
  expect(await command("backup")).toMatchObject({ exitCode: 1 });
  expect((await command("status", "--json")).stdout).toContain("backup-failed");
  await (state === "stopped" ? archive.restart(repair) : repair());
  await world.pass("20s");
  expect((await command("status", "--json")).stdout).not.toMatch(/backup-failed|journal is damaged/);
});

test("a rebuild repairs the journal from the backup first", async () => {
  await archive.restart(async () => {
    await damageJournal(archive.place, TAKEDOWN);
    await rebuild();
  });
  expect(await shown()).toEqual([false, false, true, true, true]);
});

test("a restore refuses a changed restriction that was added to a backup", async () => {
  await hide(2);
  await world.pass("20s");
  const object = (await storedBackups(bucket, signal))[0]!.restrictions!;
  const intact = await text(bucket.read(object, signal));
  const put = (content: string) => bucket.write(object.key, Readable.from([Buffer.from(content)]), signal);
  await put(intact.replace("fern", "fero"));
  expect((await command("restore")).stderr).toMatch(/restrictions\.ndjson.* its line 1 /);
  await put(intact);
});

test("without an intact copy, a restore waits for a review, after which the catalog's restrictions are in the journal", async () => {
  await command("withdraw", moss.sha256, "--trash");
  await world.pass("20s");
  await damageJournal(archive.place, TAKEDOWN);
  await damageJournal(archive.place, '"withdrawnAt"');
  expect((await command("restore")).stderr).toContain("journal repair");
  await review();
  expect((await command("restore")).exitCode).toBe(0);
  await archive.restart(rebuild);
  expect(await shown()).toEqual([false, false, false, true, true]);
  expect(await archive.shows("default", moss.urls[0])).toBe(false);
  await archive.place.ask("trash-restore-file", { collection: "default", hash: moss.sha256 });
  expect(await archive.shows("default", moss.urls[0])).toBe(true);
});

test("the catalog reveals a changed restriction that has no digest", async () => {
  await hide(3);
  await archive.restart(async () => {
    await rm(dataFiles(archive.place.dataDir).journalDigests);
    await damageJournal(archive.place, TAKEDOWN);
    expect((await command("rebuild")).stderr).toContain("restrictions that differ from the catalog: 1");
    await review();
    await rebuild();
  });
  expect(await shown()).toEqual([false, false, false, false, true]);
});

test("the daily check finds a catalog that has lost a restriction, and a rebuild corrects it", async () => {
  await hide(4);
  await archive.restart(async () => {
    using catalog = openForWriting(dataFiles(archive.place.dataDir).catalog, MIGRATIONS);
    catalog.exec("DELETE FROM edits WHERE kind = 'withdrawn-page' AND value LIKE '%order 4%'");
  });
  await world.pass("5s");
  await world.skip("1d");
  await archive.until("the problem", async () => (await command("status", "--json")).stdout.includes("index-damaged"));
  await archive.restart(rebuild);
  expect(await shown()).not.toContain(true);
});

test("a restriction that was damaged before it reached the backup is sent after the repair", async () => {
  expect(await command("backup")).toMatchObject({ exitCode: 0 });
  const added = async () => {
    const { restrictions } = (await storedBackups(bucket, signal)).at(-1)!;
    return restrictions === undefined ? "" : text(bucket.read(restrictions, signal));
  };
  await archive.restart(() => archive.configure({ backup: undefined }));
  await archive.place.ask("withdraw-page", {
    collection: "default",
    address: "https://late.example/",
    reason: "unsent",
  });
  await archive.restart(async () => {
    await overwriteJournal(archive.place, (await journalIn(archive.place)).indexOf("unsent"), Buffer.from("t"));
    await configureBackups();
  });
  await world.pass("20s");
  expect(await added()).not.toContain("late.example");
  expect(await command("journal", "repair")).toMatchObject({ exitCode: 0 });
  await world.pass("20s");
  expect(await added()).toContain("unsent");
});

test("a journal's lost end is reported and not overwritten, and a rebuild keeps its restrictions", async () => {
  await archive.restart(() => archive.configure({ backup: undefined }));
  await archive.place.ask("withdrawn-page-restore", { collection: "default", id: (await hide(0)).id });
  expect(await shown()).toContain(true);
  const { length } = await journalIn(archive.place);
  await hide(0);
  await command("withdraw", moss.sha256, "--trash");
  await truncate(dataFiles(archive.place.dataDir).journal, length);
  const expectReport = async () => {
    const { exitCode, stdout } = await command("journal", "check");
    expect([exitCode === 0, stdout]).toEqual([false, expect.stringContaining("has lost its last")]);
  };
  await expectReport();
  expect((await command("status", "--json")).stdout).toContain("index-damaged");
  expect((await command("collection", "add", "later")).stderr).toContain("archive-node rebuild");
  await archive.restart(async () => {
    await expectReport();
    await rebuild();
  });
  expect([...(await shown()), await archive.shows("default", moss.urls[0])]).not.toContain(true);
  await archive.place.ask("trash-restore-file", { collection: "default", hash: moss.sha256 });
  expect(await archive.shows("default", moss.urls[0])).toBe(true);
});

test("a rebuild keeps the withdrawals of files that only a journal's lost end had", async () => {
  const [erased, trashed] = [sampleFile({ name: "erased", pages: 1 }), sampleFile({ name: "trashed", pages: 1 })];
  const { length } = await journalIn(archive.place);
  await archive.upload("default", erased, trashed);
  await command("withdraw", erased.sha256, "--erase");
  await command("withdraw", trashed.sha256, "--trash");
  await archive.restart(async () => {
    await truncate(dataFiles(archive.place.dataDir).journal, length);
    await rebuild();
  });
  // Policies, sources and restores would bring the file back in the same way.
  await archive.api.upload(erased.bytes, "default");
  for (const { urls } of [erased, trashed]) expect(await archive.shows("default", urls[0])).toBe(false);
  await archive.place.ask("trash-restore-file", { collection: "default", hash: trashed.sha256 });
  expect(await archive.shows("default", trashed.urls[0])).toBe(true);
});

test("a takedown in a journal's lost end outlasts a rebuild that fails", async () => {
  const { journal, incoming } = dataFiles(archive.place.dataDir);
  const { length } = await journalIn(archive.place);
  expect(await command("withdraw-page", moss.urls[0] ?? "", "--reason", "privacy")).toMatchObject({ exitCode: 0 });
  await archive.restart(async () => {
    await truncate(journal, length);
    // The rebuild needs this folder only after it has set the catalog aside.
    await rm(incoming, { recursive: true });
    await writeFile(incoming, "");
    expect((await command("rebuild")).exitCode).not.toBe(0);
    await rm(incoming);
  });
  expect(await archive.shows("default", moss.urls[0])).toBe(false);
});
