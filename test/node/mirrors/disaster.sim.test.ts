/**
 * Five archives keep three copies of a public, an embargoed and a private collection. The owner and a holder are
 * destroyed, files of another are damaged, and the owner is rebuilt from its key and the address of one mirror.
 *
 * @module-tag system
 * @module-tag gate
 */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { Visit } from "../../conformance/rule.ts";
import { type NodeResponse, nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const FILES_PER_COLLECTION = 5;
const COPIES = { minCopies: "3", targetCopies: "3", maxCopies: "5" };
/** A lost archive is noticed only when its confirmations stay away. */
const SETTLED = { deadlineMs: 480_000, everyMs: 1_000 };
const NOW = new Date().toISOString().replace(/\.\d+/, "");

const filesOf = (name: string, date: string) =>
  Array.from({ length: FILES_PER_COLLECTION }, (_none, at) => sampleFile({ name: `${name}${at}`, pages: 2, date }));
const COLLECTIONS = [
  { name: "news", form: { access: "Public", embargo: "0" }, files: filesOf("news", NOW) },
  { name: "recent", form: { access: "Public", embargo: "365" }, files: filesOf("recent", NOW) },
  { name: "estate", form: { access: "Private", embargo: "0" }, files: filesOf("estate", "2020-01-01T00:00:00Z") },
] as const;
const [NEWS, ...RESTRICTED] = COLLECTIONS;
const mirrorName = (name: string) => `town-${name}`;

const pathsTo = ({ urls, word, sha256 }: SampleFile, collection: string) => [
  `/${collection}/cdx?url=${urls[0]}`,
  `/${collection}/2030id_/${urls[0]}`,
  `/api/v1/collections/${collection}/warcs/${sha256}/content`,
  `/api/v1/search?q=${word}&scope=local`,
];

const hasContent = (path: string, { status, text }: NodeResponse) =>
  status === 200 && (path.endsWith("/content") || text.includes("/page/0"));

/** One for each process, because a node limits the handshakes of strangers. */
const sessions = new WeakMap<object, { readonly authorization: string }>();

/** The ways in which a reader, the holder's own staff, or an untrusted peer got restricted content. */
async function leaksAt(archive: MirrorArchive, isOwner: boolean, stranger: ScriptedPeer): Promise<string[]> {
  const { url, caPem, token, nodeId } = archive.node;
  await using client = nodeClient(url, { ca: caPem });
  const leaks: string[] = [];
  const paths = RESTRICTED.flatMap(({ name, files }) =>
    files.flatMap((file) => pathsTo(file, isOwner ? name : mirrorName(name))),
  );
  for (const headers of isOwner ? [{}] : [{}, { authorization: `Bearer ${token}` }]) {
    for (const path of paths) {
      if (hasContent(path, await client.call(path, { headers }))) leaks.push(`${path} ${Object.keys(headers).join()}`);
    }
  }
  const headers = sessions.get(archive.node) ?? (await new Visit({ url, nodeId }, stranger).authorization());
  sessions.set(archive.node, headers);
  for (const { sha256 } of RESTRICTED.flatMap(({ files }) => files)) {
    const { status } = await client.call(`/api/v1/federation/blob/${sha256}`, { headers });
    expect(status, "the stranger's session is valid").not.toBe(401);
    if (status < 400) leaks.push(`blob ${sha256}`);
  }
  return leaks;
}

async function intactAt(archives: readonly MirrorArchive[], file: SampleFile): Promise<MirrorArchive[]> {
  const stored = await Promise.all(archives.map((archive) => archive.stores(file)));
  return archives.filter((_archive, at) => stored[at]);
}

/** Waits until the map says exactly what is on the volumes, and has the given state. */
async function untilMapIsTrue(at: MirrorArchive, isOwner: boolean, alive: readonly MirrorArchive[], state: string) {
  for (const { name, files } of COLLECTIONS) {
    const isTrue = async () => {
      const counts = await Promise.all(files.map(async (file) => (await intactAt(alive, file)).length));
      const levels = [
        ...Map.groupBy(
          counts.toSorted((one, other) => one - other),
          (copies) => copies,
        ),
      ];
      const map = await at.place.ask("copies-show", { collection: isOwner ? name : mirrorName(name) });
      const shown = { state: map.summary.state, levels: map.verified.map((level) => [level.copies, level.files]) };
      const actual = { state, levels: levels.map(([copies, all]) => [copies, all.length]) };
      expect(shown, JSON.stringify({ shown, actual, holders: map.holders })).toEqual(actual);
      return true;
    };
    await waitUntil(`the map of ${name}`, isTrue, SETTLED);
  }
}

async function damage(archive: MirrorArchive, { sha256 }: SampleFile): Promise<void> {
  const path = join(archive.place.dataDir, "blobs", "sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256);
  const bytes = await readFile(path);
  await writeFile(path, bytes.fill(0, 100, 120));
}

/** Damages the files of which another archive has a copy. @returns how many */
async function damageSpareCopies(archive: MirrorArchive, alive: readonly MirrorArchive[]): Promise<number> {
  let count = 0;
  for (const file of COLLECTIONS.flatMap(({ files }) => files)) {
    const copies = await intactAt(alive, file);
    if (copies.length < 2 || !copies.includes(archive)) continue;
    await damage(archive, file);
    count += 1;
  }
  return count;
}

async function destroy(archive: MirrorArchive): Promise<void> {
  await archive.kill();
  await rm(archive.place.dataDir, { recursive: true });
}

test("a lost owner is rebuilt from its key and one mirror", { tags: "full", timeout: 1_800_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, lost, damaged, ...others } = await MirrorArchive.startPublic(
    cleanUp,
    killable("owner"),
    killable("lost"),
    killable("damaged"),
    killable("c"),
    killable("d"),
  );
  const holders = [lost, damaged, others.c, others.d];
  const survivors = holders.slice(1);
  const stranger = cleanUp.use(await scriptedPeer());
  const safe = cleanUp.use(await tempDir("safe"));
  const identity = async (action: string) => {
    const options = ["--data", owner.place.dataDir, "--passphrase-file", join(safe.path, "passphrase")];
    expect(await runNodeCommand("identity", action, join(safe.path, "key.pem"), ...options)).toMatchObject({
      exitCode: 0,
    });
  };

  const leaks: string[] = [];
  const watching = new AbortController();
  const watch = async () => {
    while (!watching.signal.aborted) {
      // An archive that is being killed or started does not answer; `expectNoLeaks` requires answers.
      for (const archive of [owner, ...holders])
        leaks.push(...(await leaksAt(archive, archive === owner, stranger).catch(() => [])));
      await delay(5_000, undefined, { signal: watching.signal }).catch(() => undefined);
    }
  };
  const expectNoLeaks = async (archives: readonly MirrorArchive[]) => {
    for (const archive of archives) leaks.push(...(await leaksAt(archive, archive === owner, stranger)));
    expect(leaks).toEqual([]);
  };
  onTestFinished(() => watching.abort());

  for (const { name, form, files } of COLLECTIONS) {
    await owner.saveCollection(name, { new: "true", title: `The ${name}`, text: `All about ${name}.`, ...form });
    // Also of the public collection, because a file with a withdrawn page goes only to custodians.
    const custodians = holders.map(({ id }) => id);
    await owner.place.ask("collection-set", { name, fields: { custodians, ...COPIES } });
    await owner.upload(name, ...files);
  }
  const [tagged = "", withdrawn = ""] = NEWS.files[0]?.urls ?? [];
  await (await owner.user()).send("/collection", "/tags", { collection: NEWS.name, url: tagged, tags: "election" });
  await owner.api.send("POST", "/api/v1/collections/news/withdrawn-pages", {
    address: withdrawn,
    reason: "a complaint",
  });
  await owner.api.send("PUT", "/api/v1/collections/news/sites/town.example/note", { title: "Town hall" });
  await owner.place.ask("site-record-change", {
    collection: "news",
    sites: [{ address: "town.example/choir/", creator: "Choir" }],
  });
  const settings = await owner.place.ask("collection-list", {});
  await writeFile(join(safe.path, "passphrase"), "correct horse battery staple\n");
  await identity("export");
  await untilMapIsTrue(owner, true, [owner], "Unattainable");

  const watched = watch();
  for (const { name } of COLLECTIONS) {
    for (const holder of holders) await holder.addMirror(mirrorName(name), owner, { collection: name, divided: true });
  }
  await untilMapIsTrue(owner, true, [owner, ...holders], "Enough");
  await expectNoLeaks([owner, ...holders]);

  await Promise.all([destroy(owner), destroy(lost)]);
  expect(await damageSpareCopies(damaged, survivors)).toBeGreaterThan(0);
  for (const { name } of COLLECTIONS) await damaged.place.ask("copies-verify", { collection: mirrorName(name) });
  await untilMapIsTrue(others.c, false, survivors, "Enough");
  await expectNoLeaks(survivors);

  await identity("import");
  await owner.start();
  await owner.place.ask("collection-restore", { address: others.d.node.url, nodeId: others.d.id });
  for (const { name, files } of COLLECTIONS) {
    const hashes = files.map(({ sha256 }) => sha256).sort();
    await waitUntil(
      `the files of ${name}`,
      async () => (await owner.api.hashes(name)).length === files.length,
      SETTLED,
    );
    expect((await owner.api.hashes(name)).toSorted()).toEqual(hashes);
    const { text } = await (await owner.user()).get(`/${name}/`);
    expect(text).toContain(`The ${name}`);
    expect(text).toContain(`All about ${name}.`);
  }
  expect(await owner.place.ask("collection-list", {})).toEqual(settings);
  expect((await (await owner.user()).get("/tags?collection=news")).text).toContain("election");
  expect((await (await owner.user()).get("/_site/notes?collection=news")).text).toContain("Town hall");
  expect(await owner.place.ask("site-record-list", { collection: "news" })).toMatchObject([
    { title: "Town hall" },
    { address: "town.example/choir/", creator: "Choir" },
  ]);
  expect([await owner.shows("news", tagged), await owner.shows("news", withdrawn)]).toEqual([true, false]);
  await untilMapIsTrue(owner, true, [owner, ...survivors], "Enough");

  await owner.saveCollection("news", { title: "After the fire" });
  for (const holder of survivors) {
    const user = await holder.user();
    await holder.until("the new title", async () => (await user.get("/town-news/")).text.includes("After the fire"));
    // The title may have come from another holder, before the next of the owner's polls, which are five seconds apart at most.
    await expect
      .poll(() => holder.mirror("town-news"), { timeout: 6_000 })
      .toMatchObject({ state: "Following", pending: [] });
  }
  watching.abort();
  await watched;
  await expectNoLeaks([owner, ...survivors]);
});
