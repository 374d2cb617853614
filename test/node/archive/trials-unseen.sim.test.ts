/**
 * No reader and no holder gets a byte of a waiting or discarded trial. The judge is a scan of the holders' volumes and of
 * the responses, and a kept trial shows that the scan would find it.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import type { ArchiveServices } from "../../../node/src/archive/archive.ts";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { NodeArchive, type SampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord, hasWord } from "../../testkit/volumes/word-scan.ts";
import { Volume } from "../losses/volume.ts";
import { inFolder, NEVER, openTrial, PARENT, trialFile, whileStopped } from "./trial-steps.ts";

/** In the addresses and the texts of all pages that must stay unseen. */
const SECRET = "zqxjkvw";
const [waiting, discarded, disputed, stranded] = ["waiting", "discarded", "disputed", "stranded"].map((name) =>
  trialFile(SECRET + name),
) as [SampleFile, SampleFile, SampleFile, SampleFile];
/** A holder has no text without the hash of its file, which stays in its journal. */
const PLAIN = { inCompressedRows: false };
const kept = trialFile("qvzjxkept");

async function holdersOf(stack: AsyncDisposableStack, owner: SyncNode): Promise<readonly MirrorArchive[]> {
  const { mirror, custodian, copier } = await MirrorArchive.startAll(stack, "mirror", "custodian", "copier");
  const holders = [mirror, custodian, copier];
  await connect(holders, owner);
  await owner.ask("collection-add", { name: PARENT, access: "Public", custodians: [custodian.id] });
  for (const { place } of [mirror, custodian])
    await place.ask("mirror-add", { name: PARENT, peer: owner.node.nodeId, collection: PARENT });
  await copier.declare({ name: PARENT });
  await copier.place.ask("policy-add", { name: "all", intervalSeconds: 5 });
  for (const holder of [mirror, custodian]) await holder.untilMirror(PARENT, { state: "Following" });
  return holders;
}

async function connect(holders: readonly MirrorArchive[], owner: SyncNode): Promise<void> {
  for (const { place } of holders) {
    await owner.addPeer(place);
    await place.addPeer(owner);
  }
}

function pathsTo({ urls: [url], word, sha256 }: SampleFile, ids: readonly string[]): readonly string[] {
  const inView = (view: string) => [`/${view}/2030id_/${url}`, `/${view}/cdx?url=${url}`, `/${view}/`];
  const ofFiles = (name: string) =>
    ["warcs", `warcs/${sha256}/content`, "wacz", "sites"].map((end) => `/api/v1/collections/${name}/${end}`);
  return [
    ...["memento", "web", PARENT, ...ids].flatMap(inView),
    ...[PARENT, ...ids].flatMap(ofFiles),
    `/api/v1/search?q=${word}`,
    `/api/v1/federation/captures?url=${url}`,
    "/api/v1/collections",
    "/wasapi/v1/webdata",
  ];
}

/** The paths at which a visitor or a user with the reader role gets more of the file than the request said. */
async function pathsShowing(at: SyncNode, file: SampleFile, ids: readonly string[]): Promise<readonly string[]> {
  const token = await at.ask("token-create", { name: `reader ${Date.now()}`, role: "reader", days: 1 });
  const found: string[] = [];
  for (const path of pathsTo(file, ids)) {
    for (const headers of [{}, { authorization: `Bearer ${token}` }]) {
      const { status, body } = await getFrom(at.node, path, headers);
      expect(status, path).not.toBe(429);
      const signs = [`${file.word} on`, file.urls[1] ?? "", file.sha256].filter((sign) => !path.includes(sign));
      const isFile = status === 200 && (path.endsWith("/content") || (path.includes("/cdx?") && body !== ""));
      if (isFile || signs.some((sign) => hasWord(Buffer.from(body), sign))) found.push(path);
    }
  }
  return found;
}

async function expectUnseen(owner: SyncNode, holders: readonly MirrorArchive[], ids: readonly string[]): Promise<void> {
  await world.pass("40s");
  const secrets = [waiting, discarded, disputed, stranded];
  for (const at of [owner, ...holders.slice(0, 1).map(({ place }) => place)]) {
    for (const file of secrets) expect(await pathsShowing(at, file, ids)).toEqual([]);
  }
  const volumes = holders.map(({ place }) => place.dataDir);
  expect(filesWithWord(volumes, [SECRET, "trial--", ...secrets.map(({ sha256 }) => sha256)].join("|"), PLAIN)).toEqual(
    [],
  );
}

async function expectSeen(owner: SyncNode, holders: readonly MirrorArchive[]): Promise<void> {
  for (const holder of holders) {
    await holder.until("the kept trial", () => holder.stores(kept));
    expect(filesWithWord([holder.place.dataDir], kept.word, PLAIN)).not.toEqual([]);
  }
  expect(await pathsShowing(owner, kept, [])).toContain(`/${PARENT}/cdx?url=${kept.urls[0]}`);
}

const openAll = async (services: ArchiveServices, ...files: readonly SampleFile[]) => {
  const ids: string[] = [];
  for (const file of files) ids.push(await openTrial(services, file));
  return ids;
};

async function addSiteOnTrial(stack: AsyncDisposableStack, at: SyncNode): Promise<void> {
  const { url } = stack.use(await startWebsite({ "/": `<title>${SECRET}</title>` }));
  const options = `--collection ${PARENT} --frequency daily --private-networks true --trial --title ${SECRET}`;
  await at.command(...`site save ${url} ${options}`.split(" "));
  await world.pass("10s");
}

async function expectSiteOnTrial(at: SyncNode): Promise<void> {
  expect(await at.ask("site-record-list", { collection: PARENT })).toMatchObject([{ title: SECRET, isOnTrial: true }]);
  expect((await getFrom(at.node, `/api/v1/collections/${PARENT}/sites`)).body).not.toContain(SECRET);
}

const trashOf = async (at: SyncNode) => (await at.ask("trash-list", {})).map(({ hash = "" }) => hash).sort();

test.each(["an empty volume", "a running archive"])("across the restore of an older backup into %s", async (into) => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const holders = await holdersOf(stack, owner.place);
  const volume = await Volume.of(owner.place.dataDir, stack.use(await tempDir("volume")).path);
  const folder = { folder: volume.backups };
  await owner.restart(() => owner.configure({ backup: { destination: folder, schedule: "0 0 1 7 *" } }));
  await owner.restart(() => volume.save("early"));
  const ids = await whileStopped(owner, (services) => openAll(services, waiting, discarded, kept));
  const [ofWaiting = "", ofDiscarded = "", ofKept = ""] = ids;
  await addSiteOnTrial(stack, owner.place);
  await owner.place.command("backup");
  await whileStopped(owner, ({ trials }) => trials.discard(ofDiscarded, "Ann"));
  await expectUnseen(owner.place, holders, ids);

  if (into === "an empty volume") {
    await owner.restart(() => volume.keepOnlyKeys("early").then(() => owner.configure({ restoreFrom: folder })));
  } else {
    await owner.restart(() => volume.loadCopy("early"));
    await owner.place.ask("restore-start", {});
  }
  await owner.untilShown(ofWaiting, waiting.urls[0]);
  await expectUnseen(owner.place, holders, ids);
  expect(await trashOf(owner.place)).toEqual([discarded.sha256]);
  await whileStopped(owner, async ({ trials }) => {
    await expect(trials.keep(ofDiscarded, "Bob", NEVER)).rejects.toThrow("has been discarded");
    await trials.keep(ofKept, "Bob", NEVER);
  });
  await expectSeen(owner.place, holders);
  await expectSiteOnTrial(owner.place);
  await expectUnseen(owner.place, holders, ids);
});

test("across a failover in which each member has made decisions that the other lacks", async () => {
  await using stack = new AsyncDisposableStack();
  const archive = stack.use(await operatedArchive(2));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  await Promise.all([zero.start(), one.start()]);
  const holders = await holdersOf(stack, zero.place);
  await zero.place.end();
  const shared = await inFolder(zero.place.dataDir, (services) =>
    openAll(services, waiting, discarded, disputed, kept),
  );
  const [ofWaiting = "", ofDiscarded = "", ofDisputed = "", ofKept = ""] = shared;
  await zero.start();
  await addSiteOnTrial(stack, zero.place);
  await expectUnseen(zero.place, holders, shared);

  await zero.place.kill();
  const ofStranded = await inFolder(zero.place.dataDir, async (services) => {
    await services.trials.discard(ofDiscarded, "Ann");
    await services.trials.keep(ofDisputed, "Ann", NEVER);
    return openTrial(services, stranded);
  });
  const primary = { term: 1, name: one.name, url: one.url };
  await archive.publish({ primary: { ...primary, state: "Starting", isFailover: true } });
  await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
  await archive.publish({ primary: { ...primary, state: "Active" } });
  await one.place.end();
  await inFolder(one.place.dataDir, async ({ trials }) => {
    await trials.discard(ofDisputed, "Bob");
    await trials.keep(ofKept, "Bob", NEVER);
  });
  await one.start();
  await connect(holders, one.place);
  await zero.start();
  await zero.until("to follow", ({ member, phase }) => member === "replica" && phase === "Serving");

  const ids = [...shared, ofStranded];
  await expectSeen(one.place, holders);
  await expectSiteOnTrial(one.place);
  await expectUnseen(one.place, holders, ids);
  expect(await trashOf(one.place)).toEqual([discarded.sha256, disputed.sha256].sort());
  for (const { place } of [zero, one]) {
    const staff = stack.use(new NodeArchive(place.node));
    expect(await staff.cdx(waiting.urls[0] ?? "", ofWaiting)).toHaveLength(1);
    expect(await staff.cdx(stranded.urls[0] ?? "", ofStranded)).toHaveLength(1);
  }
  for (const file of [waiting, disputed]) expect(await pathsShowing(zero.place, file, ids)).toEqual([]);
});
