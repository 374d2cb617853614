/**
 * An owner and its holder run a release, and store erasures, site records, attested dates, full text and journal digests.
 * The current version opens their folders, and restores their backups. Each archive first runs alone, so that it cannot
 * learn from the other what it failed to read.
 *
 * @module-tag system
 * @module-tag gate
 */
import { cp, mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { ErasureStatus } from "../../../node/src/model/takedowns/page-erasure.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { releasesSince } from "../../../tools/cluster/releases.mjs";
import { output } from "../../../tools/scripts/command.mjs";
import { evidenceOf } from "../../testkit/clients/about-capture.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { journalIn, overwriteJournal } from "../../testkit/volumes/damaged-journal.ts";
import { erase, untilErasure } from "./erasure-steps.ts";

const PATIENTLY = { timeout: 120_000, interval: 200 };
const collection = "town";
/** The holder's second mirror has no files, so it cannot rebuild its full text. */
const INDEX = "notices";

const urlOf = (name: string) => `https://town.example/${name}`;
const pagesOf = (...names: readonly string[]) =>
  gzipEach(names.map((name) => pageRecord(urlOf(name), `<html lang="en"><title>${name}</title><p>The lanterns glow.`)));
/** A name says what happens to that page, or to the other page of its file. */
const FILES = {
  untouched: pagesOf("untouched", "withdrawn"),
  erased: pagesOf("erased", "beside-erased"),
  lifted: pagesOf("lifted", "beside-lifted"),
  waiting: pagesOf("waiting", "beside-waiting"),
};
const PAGES = ["untouched", "withdrawn", ...["erased", "lifted", "waiting"].flatMap((one) => [one, `beside-${one}`])];
const SHOWN = ["untouched", "beside-erased", "beside-lifted", "beside-waiting"];
const SITES = [
  { address: urlOf(""), title: "Town hall", creator: "Council", subjects: ["Politics"], language: "en", rights: "CC0" },
  {
    address: urlOf("untouched"),
    title: "Choir",
    description: "Songs",
    featured: true,
    privateNote: "Ask the conductor",
  },
  { address: "https://club.example/", unlisted: true, depth: 2, limits: { pages: 50 }, ignoreRobots: true },
];

async function shownAt(archive: MirrorArchive): Promise<readonly string[]> {
  const shown: string[] = [];
  for (const name of PAGES) if (await archive.shows(collection, urlOf(name))) shown.push(name);
  return shown;
}

const stores = ({ place }: MirrorArchive, bytes: Buffer) =>
  place.storedFile(sha256Of(bytes)).then(
    () => true,
    () => false,
  );
const factsAt = ({ place }: MirrorArchive, name: string) =>
  place.ask("evidence-show", { collection, url: urlOf(name) });
const heldSince = async (archive: MirrorArchive, name: string) => (await factsAt(archive, name)).since;

const sitesAt = ({ api }: MirrorArchive) =>
  vi.waitFor(async () => {
    const { json } = await api.get(`/api/v1/collections/${collection}/sites`);
    expect(json).toMatchObject({ updating: false, sites: [{ title: "Choir" }, { title: "Town hall" }] });
    return json;
  }, PATIENTLY);

/** Without what the archive finds out anew after each start. */
async function erasuresAt({ place }: MirrorArchive) {
  const erasures = await place.ask("erasure-list", { collection });
  return erasures.map(({ obstacles: _found, isStalled: _timed, ...stored }) => stored);
}

async function observeOwner(owner: MirrorArchive) {
  const { place } = owner;
  return {
    shown: await shownAt(owner),
    hashes: (await owner.api.hashes(collection)).toSorted(),
    erasures: await erasuresAt(owner),
    withdrawals: await place.ask("withdrawn-page-list", { collection }),
    siteRecords: await place.ask("site-record-list", { collection }),
    sites: await sitesAt(owner),
  };
}

async function observeHolder(holder: MirrorArchive) {
  const { peer, version, files, pending } = await holder.mirror(collection);
  return {
    shown: await shownAt(holder),
    hashes: (await holder.api.hashes(collection)).toSorted(),
    mirror: { peer, version, files, pending: pending.map(({ kind }) => kind) },
    sites: await sitesAt(holder),
    since: await heldSince(holder, "untouched"),
  };
}

/** Only an index with written forms tells the two quoted words apart. */
async function expectFullText({ api }: MirrorArchive, name: string, pages: readonly string[]): Promise<void> {
  const found = async (q: string) => (await api.search(q, name)).toSorted();
  for (const q of ["lantern", '"lanterns"', '"the lanterns glow"', "lanterns*"])
    await vi.waitFor(async () => expect(await found(q), q).toEqual(pages.map(urlOf).toSorted()), PATIENTLY);
  expect(await found('"lantern"')).toEqual([]);
}

describe.each(releasesSince("8c160acfa"))("an owner and a holder of %s", (commit) => {
  const cleanUp = new AsyncDisposableStack();
  let folder: string;
  let owner: MirrorArchive;
  let holder: MirrorArchive;
  let atOwner: Awaited<ReturnType<typeof observeOwner>>;
  let atHolder: Awaited<ReturnType<typeof observeHolder>>;
  let waiting: ErasureStatus;
  let ownerSince: string;
  /** When the holder received the original file of a page, and the copy that replaced it. */
  let replaced: { readonly original: string; readonly copy: string };

  const nameOf = (archive: MirrorArchive) => (archive === owner ? "owner" : "holder");
  const keptOf = (archive: MirrorArchive, part: "data" | "backups") => join(folder, `${nameOf(archive)}-${part}`);

  async function fill(): Promise<void> {
    for (const name of [collection, INDEX]) await owner.place.ask("collection-add", { name, access: "Public" });
    for (const bytes of Object.values(FILES)) await owner.api.upload(bytes, collection);
    await owner.api.upload(pagesOf("notice"), INDEX);
    await owner.place.ask("site-record-change", { collection, sites: SITES });
    await holder.addMirror(collection, owner, { consent: { opening: true } });
    await holder.addMirror(INDEX, owner, { indexOnly: true });
    await vi.waitFor(async () => expect(await shownAt(holder)).toEqual(PAGES), PATIENTLY);
    const original = await heldSince(holder, "beside-erased");

    const [erased, lifted] = [
      await erase(owner, urlOf("erased"), { collection }),
      await erase(owner, urlOf("lifted"), { collection }),
    ];
    for (const erasure of [erased, lifted]) await untilErasure(owner, erasure, "complete");
    await owner.place.ask("withdrawn-page-restore", { collection, id: lifted.id });
    await owner.place.ask("withdraw-page", { collection, address: urlOf("withdrawn"), reason: "asked for" });
    await holder.untilPending(collection, { kind: "deletions", files: 2 });
    await expectFullText(holder, collection, [...SHOWN, "waiting"]);
    await expectFullText(holder, INDEX, ["notice"]);
    replaced = { original, copy: await heldSince(holder, "beside-erased") };
  }

  async function saveEvidence(): Promise<void> {
    const { since, timestamp, url, holders } = await factsAt(owner, "untouched");
    expect(holders).toMatchObject([{ state: "same", since: await heldSince(holder, "untouched") }]);
    ownerSince = since;
    const { bytes } = await evidenceOf(owner, { collection, url, time: timestamp });
    await writeFile(join(folder, "evidence.zip"), bytes);
  }

  /** Sets aside what the release has written, because the tests change it. */
  async function stopAndKeep(archive: MirrorArchive): Promise<void> {
    await archive.stop();
    await cp(archive.place.dataDir, keptOf(archive, "data"), { recursive: true });
    await cp(join(folder, nameOf(archive)), keptOf(archive, "backups"), { recursive: true });
    archive.place.program = undefined;
  }

  /** Leaves only the keys, and the backups that the release has written. */
  async function loseVolume(archive: MirrorArchive): Promise<void> {
    const { dataDir } = archive.place;
    const backups = join(folder, nameOf(archive));
    for (const path of [dataDir, backups]) await rm(path, { recursive: true });
    await cp(keptOf(archive, "backups"), backups, { recursive: true });
    await cp(dataFiles(keptOf(archive, "data")).keys, dataFiles(dataDir).keys, { recursive: true });
    await archive.configure({ restoreFrom: { folder: backups } });
  }

  beforeAll(async () => {
    const program = await releasedProgram(commit);
    const runReleased = (...words: string[]) => output(process.execPath, [program, ...words]);
    folder = cleanUp.use(await tempDir("released-takedowns")).path;
    ({ owner, holder } = await MirrorArchive.startAll(
      cleanUp,
      killable("owner", program),
      killable("holder", program),
    ));
    const addBackups = async (archive: MirrorArchive) => {
      const destination = { folder: join(folder, nameOf(archive)) };
      await mkdir(destination.folder);
      await runReleased("folder", "init", destination.folder);
      await archive.restart(() => archive.configure({ backup: { destination, schedule: "0 0 29 2 *" } }));
    };
    await Promise.all([owner, holder].map(addBackups));
    await fill();
    await saveEvidence();
    await runReleased("backup", "--data", holder.place.dataDir);
    atHolder = await observeHolder(holder);
    await stopAndKeep(holder);
    waiting = await untilErasure(owner, await erase(owner, urlOf("waiting"), { collection }), "waiting", "holder");
    await expectFullText(owner, collection, SHOWN);
    atOwner = await observeOwner(owner);
    await stopAndKeep(owner);
  }, 600_000);
  afterAll(() => cleanUp.disposeAsync());

  test("the release has written erasures in three states, and the records of sites", () => {
    expect(atOwner).toMatchObject({
      shown: SHOWN,
      erasures: [
        { address: urlOf("waiting"), state: "waiting", files: [{ hash: sha256Of(FILES.waiting) }] },
        { address: urlOf("lifted"), state: "ended", files: [{ hash: sha256Of(FILES.lifted) }] },
        { address: urlOf("erased"), state: "complete", files: [{ hash: sha256Of(FILES.erased) }] },
      ],
    });
    for (const { address: _typed, ...fields } of SITES)
      expect(atOwner.siteRecords).toContainEqual(expect.objectContaining(fields));
  });

  test("the release's evidence is valid, with the holder's date", async () => {
    const file = join(folder, "evidence.zip");
    const { exitCode, stdout } = await runCommandInProcess("evidence", "check", file, "--node-id", holder.id);
    expect(stdout).toContain(`held since ${atHolder.since.slice(0, 19)}Z by ${holder.id}\n`);
    expect(exitCode).toBe(0);
  });

  test("the release's digests reveal a changed bit in its journal, and correct it", async () => {
    const dataDir = join(folder, "damaged");
    await cp(keptOf(owner, "data"), dataDir, { recursive: true });
    const journal = await journalIn({ dataDir });
    await overwriteJournal({ dataDir }, journal.indexOf("asked for"), Buffer.from("A"));
    const run = async (word: string) =>
      JSON.parse((await runCommandInProcess("journal", word, "--json", "--data", dataDir)).stdout) as object;
    expect(await run("check")).toMatchObject({ unverifiedBytes: 0, damage: { lineCount: 1 } });
    expect(await run("repair")).not.toHaveProperty("damage");
    expect((await journalIn({ dataDir })).subarray(0, journal.length)).toEqual(journal);
  });

  // The upgrade needs the original folders, because an archive closes its collections if it starts on a copy.
  describe.each(["an upgrade", "a restore"] as const)("after %s", { timeout: 600_000 }, (event) => {
    async function start(archive: MirrorArchive): Promise<AsyncDisposable> {
      if (event === "a restore") await loseVolume(archive);
      await archive.start();
      return { [Symbol.asyncDispose]: () => archive.stop() };
    }

    test("the holder keeps its restrictions, pending consent, sites, text and dates", async () => {
      await using _holder = await start(holder);
      await expect.poll(() => observeHolder(holder), PATIENTLY).toMatchObject(atHolder);
      await expectFullText(holder, collection, [...SHOWN, "waiting"]);
      await expectFullText(holder, INDEX, ["notice"]);
      // A date may be neither later than the attested one, nor earlier than what the holder has observed.
      const dates = [replaced.original, await heldSince(holder, "beside-erased"), replaced.copy];
      expect(dates.toSorted()).toEqual(dates);
    });

    test("the owner keeps its erasures, and completes the waiting one when the holder is back", async () => {
      await using _owner = await start(owner);
      // A restored collection is closed until its holder responds, which stops the erasure.
      const erasures = atOwner.erasures.map((one) =>
        event === "a restore" && one.id === waiting.id ? { ...one, state: "incomplete" } : one,
      );
      await expect.poll(() => observeOwner(owner), PATIENTLY).toMatchObject({ ...atOwner, erasures });
      await expectFullText(owner, collection, SHOWN);
      expect([await stores(owner, FILES.erased), await stores(owner, FILES.waiting)]).toEqual([false, true]);
      expect((await owner.api.upload(FILES.erased, collection)).status).toBe(409);

      await using _holder = await start(holder);
      await untilErasure(owner, waiting, "complete");
      await holder.consent(collection, await holder.untilPending(collection, { kind: "deletions", files: 3 }));
      for (const archive of [owner, holder]) {
        for (const bytes of [FILES.erased, FILES.lifted, FILES.waiting])
          await expect.poll(() => stores(archive, bytes), PATIENTLY).toBe(false);
        expect(await shownAt(archive)).toEqual(SHOWN);
      }
      const attested = { since: ownerSince, holders: [{ state: "same", since: atHolder.since }] };
      await expect.poll(() => factsAt(owner, "untouched"), PATIENTLY).toMatchObject(attested);

      // The complete erasure applies to a later file, and the ended one does not.
      const later = pagesOf("erased", "lifted");
      expect((await owner.api.upload(later, collection)).status).toBe(201);
      await vi.waitFor(async () => {
        const files = (await erasuresAt(owner)).flatMap((one) => one.files);
        const rewritten = files.find(({ hash }) => hash === sha256Of(later));
        expect(rewritten).toMatchObject({ records: 1 });
        expect(await owner.api.hashes(collection)).toContain(rewritten?.copy);
      }, PATIENTLY);
      // A later file starts no backup, but its original waits for one.
      await owner.place.command("backup");
      await expect.poll(() => stores(owner, later), PATIENTLY).toBe(false);
      expect(await shownAt(owner)).toEqual(PAGES.filter((name) => name === "lifted" || SHOWN.includes(name)));
    });
  });

  test("the dates of another archive's journal are still not attested", async () => {
    await using stack = new AsyncDisposableStack();
    const { heir } = await MirrorArchive.startAll(stack, killable("heir", await releasedProgram(commit)));
    await heir.place.ask("collection-add", { name: collection, access: "Public" });
    await heir.api.upload(FILES.untouched, collection);
    const received = await heldSince(heir, "untouched");
    await heir.restart(() => rm(dataFiles(heir.place.dataDir).keys, { recursive: true }));
    const takenOver = await heldSince(heir, "untouched");
    expect(Date.parse(takenOver)).toBeGreaterThan(Date.parse(received));
    heir.place.program = undefined;
    await heir.restart();
    expect(await heldSince(heir, "untouched")).toBe(takenOver);
  });
});
