/**
 * Files that stay in place are mirrored, counted, repaired, withdrawn and copied like others. The tests build on each other.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { keyDigest } from "../../../node/src/features/collect/sources/imported-files.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";

const small = (name: string) => sampleFile({ name, pages: 2 });
/** Fetched in pieces. */
const large = sampleFile({ name: "large", pages: 3, padding: randomBytes(6 * 1024 ** 2) });
const [kept, lost, secret, resumed] = [small("kept"), small("lost"), small("secret"), small("resumed")];
const ALL = [large, kept, lost, secret, resumed];
const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let partner: MirrorArchive;
let folder: Awaited<ReturnType<typeof sourceFolder>>;

const command = (...args: string[]) => runCommandInProcess(...args, "--data", owner.place.dataDir);
const checked = () => command("source", "check", "old", "--wait");
const infoOf = async ({ sha256 }: SampleFile) => (await owner.api.get(`/api/v1/collections/city/warcs/${sha256}`)).json;
const replayed = async ({ urls }: SampleFile) => (await owner.api.get(`/city/2026id_/${urls[0]}`)).status;

beforeAll(async () => {
  folder = cleanUp.use(await sourceFolder(...ALL));
  ({ owner, partner } = await MirrorArchive.startAll(cleanUp, killable("owner"), "partner"));
  await owner.configure({ allowInBrowser: { folders: [folder.path] } });
  await command("collection", "add", "city");
  const user = await owner.user();
  const fields = { new: "true", name: "old", collection: "city", root: folder.path, storage: "inPlace" };
  await owner.until("the source", async () => (await user.send("/source", "/source?type=folder", fields)) === 303);
  await checked();
});
afterAll(() => cleanUp.disposeAsync());

test("a partner mirrors them, and both copies count as verified", async () => {
  const user = await owner.user();
  expect((await user.get("/sources")).text).toMatch(/5 files \(.+\) served in place/);
  expect((await user.get("/_files?collection=city")).text).toContain("Stays in place at source old");
  expect(await infoOf(kept)).toMatchObject({ inPlaceAt: "old" });
  await partner.addMirror("city", owner);
  for (const file of ALL) await partner.until(`a copy of ${file.word}`, () => partner.stores(file));
  await owner.until("two copies of each", async () => {
    expect((await owner.place.ask("copies-list", {})).map(({ summary }) => summary)).toContainEqual(
      expect.objectContaining({ collection: "city", files: 5, fewestCopies: 2 }),
    );
    return true;
  });
  expect(await Promise.all(ALL.map((file) => owner.stores(file)))).not.toContain(true);
  expect((await command("verify")).exitCode).toBe(0);
  expect((await command("free", kept.sha256, "--collection", "city")).stderr).toContain("stays in place at source old");
});

test("a withdrawal hides the file for good, and says that its bytes remain", async () => {
  const before = await folder.fingerprint();
  const page = await (await owner.user()).get(`/withdraw?collection=city&hash=${secret.sha256}`);
  expect(page.text).toContain("Its bytes remain at the source old");
  expect(page.text).not.toContain("The file is deleted");
  expect((await command("withdraw", secret.sha256, "--erase", "--collection", "city")).stdout).toContain(
    "remain at source old",
  );
  expect(await folder.fingerprint()).toEqual(before);
  // As a new file, so that it is read again.
  await folder.put(secret);
  await checked();
  expect([await replayed(secret), await owner.api.search(secret.word, "city")]).toEqual([404, []]);
});

test("a file that vanishes is repaired from the mirror into the archive's own storage", async () => {
  await rm(folder.pathOf(lost));
  const before = await folder.fingerprint();
  await checked();
  await owner.until("the repair", () => owner.stores(lost));
  await owner.until("its replay", async () => (await replayed(lost)) === 200);
  expect(await infoOf(lost)).not.toHaveProperty("inPlaceAt");
  expect(await folder.fingerprint()).toEqual(before);
});

test("a rebuild reads them at the source, and a copy resumes while they are served", async () => {
  const { dataDir } = owner.place;
  const before = await folder.fingerprint();
  await owner.kill();
  const rebuilt = await runNodeCommand("rebuild", "--data", dataDir);
  expect(rebuilt).toMatchObject({ exitCode: 0, stdout: expect.stringContaining("4 files, 9 captures") as string });
  // What an interrupted copy leaves: the beginning of one file, and of another one damaged by a power cut.
  const parts = join(dataFiles(dataDir).sourceParts, "old");
  await mkdir(parts, { recursive: true });
  await writeFile(join(parts, keyDigest(large.sha256)), large.bytes.subarray(0, 5_000_000));
  await writeFile(join(parts, keyDigest(resumed.sha256)), Buffer.alloc(100));
  await owner.start();
  expect([await replayed(kept), await replayed(secret)]).toEqual([200, 404]);

  expect((await command("collection", "copy", "default")).stderr).toContain("has no source whose files stay in place");
  expect((await command("collection", "copy", "city")).exitCode).toBe(0);
  const statuses = new Set<number>();
  await owner.until("the copies", async () => {
    for (const file of [kept, resumed]) statuses.add(await replayed(file));
    return (await Promise.all([large, kept, resumed].map((file) => owner.stores(file)))).every(Boolean);
  });
  expect([...statuses]).toEqual([200]);
  expect(await command("source", "show", "old", "--wait")).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining("0 files left") as string,
  });
  expect((await (await owner.user()).get("/sources")).text).toContain("No file depends on the source");
  expect([await owner.stores(secret), await folder.fingerprint()]).toEqual([false, before]);
  await command("collection", "copy", "city", "--stop");
});

test("deleting the collection deletes the copies, and nothing at the source", async () => {
  const late = small("late");
  await folder.put(late);
  await checked();
  expect(await infoOf(late)).toMatchObject({ inPlaceAt: "old" });
  const before = await folder.fingerprint();
  const user = await owner.user();
  expect(
    await user.send("/collection/delete?name=city", "/collection/delete", {
      name: "city",
      confirm: "city",
      trash: "false",
    }),
  ).toBe(303);
  await owner.until("the deletion", async () => {
    const { inPlace } = await owner.place.ask("source-show", { name: "old" });
    return inPlace?.files === 0 && !(await owner.stores(kept));
  });
  expect(await folder.fingerprint()).toEqual(before);
});
