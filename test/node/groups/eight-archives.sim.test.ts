/**
 * Eight archives keep three copies of public and private collections, while one joins, one leaves, one runs out of space,
 * and the coordinator is destroyed.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import {
  formGroup,
  GROUP,
  joinGroup,
  untilGroup,
  untilMember,
  untilNoMember,
} from "../../testkit/federation/group-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const NAMES = ["library", "museum", "college", "leaver", "cramped", "newcomer"] as const;
type Name = (typeof NAMES)[number] | "coordinator" | "portless";

const collection = (owner: Name, name: string, access: "Public" | "Private") => ({
  ...{ owner, name, access },
  files: ["a", "b"].map((part) => sampleFile({ name: `${name}${part}`, pages: 2 })),
});
const COLLECTIONS = [
  collection("coordinator", "gazette", "Public"),
  collection("coordinator", "minutes", "Private"),
  collection("library", "news", "Public"),
  collection("library", "letters", "Private"),
  collection("portless", "clubs", "Public"),
];
const SLOW = { timeout: 400_000 };

const cleanUp = new AsyncDisposableStack();
let archives: Readonly<Record<Name, MirrorArchive>>;
let running: MirrorArchive[];

beforeAll(async () => {
  archives = {
    ...(await MirrorArchive.startApart(cleanUp, [killable("coordinator"), ...NAMES])),
    ...(await MirrorArchive.startApart(cleanUp, ["portless"], ["--advertise", "none"])),
  };
  running = Object.values(archives);
}, SLOW.timeout);
afterAll(() => cleanUp.disposeAsync());

async function keepersOf(file: SampleFile, among = running): Promise<readonly MirrorArchive[]> {
  const stores = await Promise.all(among.map((archive) => archive.stores(file)));
  return among.filter((_, at) => stores[at]);
}

/** The bytes are on three volumes, and the copy map of one of these archives has verified them all. */
async function untilThreeCopies(without: readonly MirrorArchive[] = []): Promise<void> {
  const counted = running.filter((archive) => !without.includes(archive));
  for (const { name, files } of COLLECTIONS) {
    for (const file of files) {
      await archives.library.until(`three verified copies of ${file.word}`, async () => {
        await noteForbiddenCopies();
        const keepers = await keepersOf(file, counted);
        const verified = await Promise.all(keepers.map((keeper) => verifiedAt(keeper, name, file)));
        const numbers = verified.map((nodeIds) => keepers.filter(({ id }) => nodeIds.includes(id)).length);
        const { collections } = await archives.library.place.ask("group-show", { name: GROUP });
        expect(Math.max(...numbers), JSON.stringify({ numbers, collections })).toBeGreaterThanOrEqual(3);
        return true;
      });
    }
  }
  for (const archive of running) await noteWhatReadersGet(archive);
  expect(leaks).toEqual([]);
}

async function verifiedAt({ place }: MirrorArchive, name: string, { sha256 }: SampleFile): Promise<readonly string[]> {
  const local = (await place.ask("copies-summaries", {})).find((one) => one.collection.startsWith(name))?.collection;
  if (local === undefined) return [];
  const { files } = await place.ask("copies-at-risk", { collection: local, all: true });
  return files.find(({ hash }) => hash === sha256)?.verifiedBy ?? [];
}

/** Kept apart, because a failed check of a condition is only tried again. */
const leaks: string[] = [];

const PRIVATE = COLLECTIONS.filter(({ access }) => access === "Private");

/** The coordinator has approved the newcomer by inviting it. The other owners have not. */
async function noteForbiddenCopies(): Promise<void> {
  for (const file of PRIVATE.flatMap(({ owner, files }) => (owner === "coordinator" ? [] : files))) {
    if (await archives.newcomer.stores(file)) leaks.push(`${file.word} was copied`);
  }
}

async function noteWhatReadersGet({ node }: MirrorArchive): Promise<void> {
  await using reader = nodeClient(node.url, { ca: node.caPem });
  for (const { word, urls } of PRIVATE.flatMap(({ files }) => files.slice(0, 1))) {
    const found = await reader.call(`/api/v1/search?q=${word}`);
    const replayed = await reader.call(`/memento/2030id_/${urls[0]}`);
    if (found.text.includes(urls[0] ?? "") || replayed.status === 200) leaks.push(`a reader got ${word}`);
  }
}

describe("a group of eight archives", { shuffle: false }, () => {
  test("keeps three copies of each collection", SLOW, async () => {
    const { coordinator, library, museum, college, leaver, cramped, portless } = archives;
    await formGroup([coordinator, library, museum, college, leaver, cramped, portless], { graceSeconds: 20 });
    for (const [member, space] of [
      [leaver, 2 ** 34],
      [cramped, 2 ** 33],
      [portless, 2 ** 32],
    ] as const) {
      await member.place.ask("group-set", { name: GROUP, space });
      for (const owner of [coordinator, library]) await untilMember(owner, member, { space });
    }
    for (const { owner, name, access, files } of COLLECTIONS) {
      await archives[owner].place.command("collection", "add", name, "--access", access);
      await archives[owner].upload(name, ...files);
      await archives[owner].place.command("collection", "set", name, "--group", GROUP, "--min-copies", "3");
    }
    await untilThreeCopies();
    for (const { files } of COLLECTIONS) expect(await keepersOf(files[0] as SampleFile)).toHaveLength(3);
  });

  test("moves nothing for a new member", SLOW, async () => {
    const { coordinator, library, newcomer } = archives;
    await joinGroup(newcomer, coordinator, { space: 2 ** 36 });
    await untilMember(library, newcomer, { health: "connected", isApproved: false, space: 2 ** 36 });
    await untilThreeCopies([newcomer]);
    const { members } = await newcomer.place.ask("group-show", { name: GROUP });
    expect(members[0]).toMatchObject({ isSelf: true, used: 0 });
  });

  test("lets a member go once its copies are verified elsewhere", SLOW, async () => {
    const { leaver, library } = archives;
    const files = COLLECTIONS.flatMap((one) => one.files);
    const keptFiles = async () => (await Promise.all(files.map((file) => leaver.stores(file)))).filter(Boolean).length;
    expect(await keptFiles()).toBeGreaterThan(0);
    await leaver.place.ask("group-leave", { name: GROUP, collections: "Keep", deleteCopies: true });
    await leaver.until("the member to have left", async () => {
      for (const file of files) if ((await keepersOf(file)).length < 3) leaks.push(`${file.word} lost a copy`);
      const group = await leaver.place.ask("group-show", { name: GROUP });
      expect(group.state, JSON.stringify(group)).toBe("Left");
      return true;
    });
    await leaver.until("its copies to be deleted", async () => (await keptFiles()) === 0);
    await untilNoMember(library, leaver);
    await untilThreeCopies([leaver]);
  });

  test("replaces a member that runs out of space", SLOW, async () => {
    const { cramped } = archives;
    const { members } = await cramped.place.ask("group-show", { name: GROUP });
    await cramped.place.ask("group-set", { name: GROUP, space: members[0]?.used ?? 0 });
    const added = COLLECTIONS.map(({ name }) => sampleFile({ name: `${name}c`, pages: 2 }));
    await untilMember(archives.library, cramped, { space: members[0]?.used ?? 0 });
    for (const [at, { owner, name, files }] of COLLECTIONS.entries()) {
      files.push(added[at] as SampleFile);
      await archives[owner].upload(name, added[at] as SampleFile);
    }
    await untilThreeCopies();
    for (const file of added) expect(await cramped.stores(file)).toBe(false);
  });

  test("restores three copies after the coordinator is destroyed", SLOW, async () => {
    const { coordinator, library } = archives;
    running = running.filter((archive) => archive !== coordinator);
    await coordinator.kill();
    await untilMember(library, coordinator, { health: "lost" });
    await untilThreeCopies();
    await untilGroup(library, { state: "Member" });
  });
});
