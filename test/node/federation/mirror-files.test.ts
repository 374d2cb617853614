/**
 * The files of mirrors move between archives. The test takes the place of the owner's record.
 *
 * @module-tag system
 */
import { hash as digestOf, randomBytes } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import type { MirrorPlan } from "../../../node/src/federation/sync/mirrors/mirror-source.ts";
import type { CopySites } from "../../../node/src/federation/sync/replication/copy-placement.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  eventually,
  type Puller,
  type PullerOptions,
  puller,
  serveToPeers,
  stopArchives,
  UNRESTRICTED,
} from "../../testkit/components/pulling-archive.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

afterEach(stopArchives);

/** The id under which the test servers know a session. */
const idOf = (name: string) => digestOf("sha256", `trusted${name}`);
const sourceOf = (name: string) => ({ peer: idOf(name), collection: name });
const signal = () => AbortSignal.timeout(DEADLINE_MS);

/** Archives that have one collection each, named like the archive. */
class Federation {
  readonly urls = new Map<string, string>();
  readonly signed = new Set<string>();
  readonly #listeners: (() => void)[] = [];
  version: number | undefined = 1;

  async archive(name: string, options: Partial<PullerOptions> = {}): Promise<Puller> {
    const site = (nodeId: string) => ({ nodeId, freeBytes: 1_000_000, group: nodeId });
    const sites: CopySites = {
      own: async () => site(idOf(name)),
      of: (nodeId) => ({ ...site(nodeId), answers: this.urls.has(nodeId), isTrusted: true }),
    };
    const started = await puller({
      address: (nodeId) => this.urls.get(nodeId),
      nodeId: idOf(name),
      session: name,
      peers: [],
      policies: [],
      collections: [{ name, access: "Public", ...UNRESTRICTED }],
      sites,
      ...options,
    });
    this.urls.set(idOf(name), (await serveToPeers(started)).url);
    return started;
  }

  follow({ sync }: Puller, plan: () => Omit<MirrorPlan, "owner">): void {
    sync.mirrors.add({
      plans: () => [{ ...plan(), owner: idOf("owner") }],
      onChange: (listener) => void this.#listeners.push(listener),
      versionOf: () => this.version,
      signedFiles: async (_collection, hashes) => new Set(hashes.filter((hash) => this.signed.has(hash))),
    });
  }

  /** Signs the files in a new version of the record. */
  publish(...hashes: readonly string[]): void {
    for (const hash of hashes) this.signed.add(hash);
    this.version = (this.version ?? 0) + 1;
    for (const listener of this.#listeners) listener();
  }
}

const sha1 = (body: string | Uint8Array) => `sha1:${digestOf("sha1", body)}`;

function page(uri: string, year: number, body: string | Uint8Array = uri): Buffer {
  const fields = { "WARC-Payload-Digest": sha1(body) };
  return warcRecord({ type: "response", uri, date: `${year}-05-06T07:08:09Z`, fields, block: httpResponse({ body }) });
}

function revisit(uri: string, year: number, original: string): Buffer {
  const fields = { "WARC-Payload-Digest": sha1(original), "WARC-Refers-To-Target-URI": original };
  return warcRecord({
    type: "revisit",
    uri,
    date: `${year}-05-06T07:08:09Z`,
    fields,
    block: httpResponse({ body: "" }),
  });
}

async function store({ archive, config }: Puller, record: Buffer): Promise<string> {
  const bytes = gzipEach([record]);
  await storeFile(archive, config.collections[0]?.name ?? "", bytes);
  return digestOf("sha256", bytes);
}

async function heldAt({ archive, config }: Puller, hashes: readonly string[]): Promise<readonly string[]> {
  const held = await archive.services.holdings.heldOf(config.collections[0]?.name ?? "", hashes, signal());
  return hashes.filter((hash) => held.has(hash));
}

const untilHeld = (at: Puller, hashes: readonly string[]) =>
  eventually("the files", async () => (await heldAt(at, hashes)).length === hashes.length);

const untilMissing = ({ registry }: Puller, reason: string, count: number) =>
  eventually(reason, async () =>
    (await registry.metrics()).includes(`archivestream_sync_missing_files{reason="${reason}"} ${count}\n`),
  );

test("a mirror copies what the owner has signed, from the owner or a holder, and nothing without a record", async () => {
  const all = new Federation();
  const [owner, other, mirror] = await Promise.all([all.archive("owner"), all.archive("other"), all.archive("mirror")]);
  const first = await store(owner, page("https://one.example/", 2020));
  const onlyAtHolder = await store(other, page("https://two.example/", 2020));
  const foreign = await store(other, page("https://foreign.example/", 2020));
  all.version = undefined;
  all.follow(mirror, () => ({ collection: "mirror", sources: ["owner", "other", "mirror"].map(sourceOf) }));
  await untilMissing(mirror, "no-record", 3);
  expect(await mirror.sync.mirrors.filesOf("mirror")).toMatchObject({ state: "Incomplete", reason: "no-record" });

  all.publish(first, onlyAtHolder);
  await untilHeld(mirror, [first, onlyAtHolder]);
  // The interval of a mirror is longer than the deadline of this test.
  const later = await store(owner, page("https://three.example/", 2021));
  all.publish(later);
  await untilHeld(mirror, [later]);
  await untilMissing(mirror, "unsigned", 1);
  expect(await heldAt(mirror, [foreign])).toEqual([]);
  await eventually("the state", async () => (await mirror.sync.mirrors.filesOf("mirror"))?.state === "Synced");
  expect([mirror.sync.policies(), await mirror.sync.list()]).toEqual([{ policies: [] }, []]);
  const copy = await mirror.archive.services.blobs.blob("mirror", later, signal());
  expect(copy?.origin).toEqual({ kind: "peer", peer: idOf("owner"), via: "mirror" });
});

test("a limited mirror copies the files of its sites and period, and the originals of their revisits", async () => {
  const all = new Federation();
  const [owner, mirror] = await Promise.all([all.archive("owner"), all.archive("mirror")]);
  const wanted = [
    await store(owner, page("https://news.town.example/", 2021)),
    await store(owner, revisit("https://town.example/logo", 2022, "https://cdn.example/logo")),
    await store(owner, page("https://cdn.example/logo", 2010)),
  ];
  const others = [
    await store(owner, page("https://town.example/", 2019)),
    await store(owner, page("https://town.example/", 2023)),
    await store(owner, page("https://downtown.example/", 2021)),
  ];
  all.publish(...wanted, ...others);
  let limits: Pick<MirrorPlan, "sites" | "from" | "to"> = { sites: ["town.example"], from: "2020", to: "2022" };
  all.follow(mirror, () => ({ collection: "mirror", sources: [sourceOf("owner")], ...limits }));
  await untilHeld(mirror, wanted);
  await untilMissing(mirror, "not-selected", others.length);
  expect(await heldAt(mirror, others)).toEqual([]);
  await expect(mirror.sync.keeping.free("mirror", wanted[2] ?? "", signal())).rejects.toMatchObject({
    code: "HAS_ORIGINALS",
  });

  limits = { from: "2019" };
  all.publish();
  await untilHeld(mirror, others);
});

test("holders divide the files, replace the copies of a lost owner, and delete surplus only with consent", {
  tags: "full",
}, async () => {
  const all = new Federation();
  const [owner, left, right] = await Promise.all([all.archive("owner"), all.archive("left"), all.archive("right")]);
  const files: string[] = [];
  for (let at = 0; at < 6; at += 1) files.push(await store(owner, page(`https://town.example/${at}`, 2020)));
  all.publish(...files);
  const sources = ["owner", "left", "right", "limited"].map(sourceOf);
  all.follow(await all.archive("limited"), () => ({ collection: "limited", sources, sites: ["other.example"] }));
  const copies = { minCopies: 2, targetCopies: 2, maxCopies: 2 };
  let mayDeleteSurplus = false;
  all.follow(left, () => ({ collection: "left", sources, copies, mayDeleteSurplus }));
  all.follow(right, () => ({ collection: "right", sources, copies }));
  const held = async () => [...(await heldAt(left, files)), ...(await heldAt(right, files))].sort();
  await eventually("one copy at a holder", async () => new Set(await held()).size === files.length);
  for (const [name, holder] of Object.entries({ left, right })) {
    await eventually(name, async () => (await holder.sync.mirrors.filesOf(name))?.state === "Synced");
  }
  expect(await held()).toEqual(files.toSorted());

  const url = all.urls.get(idOf("owner")) ?? "";
  all.urls.delete(idOf("owner"));
  await Promise.all([untilHeld(left, files), untilHeld(right, files)]);

  all.urls.set(idOf("owner"), url);
  mayDeleteSurplus = true;
  all.publish();
  await eventually("the surplus to go", async () => (await heldAt(left, files)).length === 0);
  expect(await heldAt(right, files)).toEqual(files);
});

test("running transfers report files, bytes, rate and remaining time, counting a file of two peers once", {
  tags: "full",
}, async () => {
  const all = new Federation();
  const [one, two] = await Promise.all(
    ["one", "two"].map((name) =>
      all.archive(name, { collections: [{ name: "own", access: "Public", ...UNRESTRICTED }] }),
    ),
  );
  const record = page("https://town.example/", 2020, randomBytes(1024 ** 2));
  for (const source of [one, two]) await store(source as Puller, record);
  const policies = [{ name: "slow", intervalSeconds: 3_600, maxBytesPerSecond: 2_048 }];
  const { sync } = await all.archive("own", { peers: [idOf("one"), idOf("two")], policies });
  const progress = await eventually("bytes", async () =>
    (await sync.transfers()).find((each) => each.bytesPerSecond > 0),
  );
  expect(progress).toMatchObject({ kind: "policy", name: "slow", collection: "own", filesDone: 0, filesLeft: 1 });
  expect(progress.bytesLeft).toBeLessThanOrEqual(gzipEach([record]).length);
  expect(progress.remainingSeconds).toBe(Math.ceil(progress.bytesLeft / progress.bytesPerSecond));
  expect(await one?.sync.transfers()).toEqual([]);
});

test("both sides report the restrictions that stop a policy, and a private collection stays a secret", {
  tags: "full",
}, async () => {
  const all = new Federation();
  const open = { access: "Public", ...UNRESTRICTED } as const;
  const source = await all.archive("source", {
    collections: [
      { ...open, name: "embargoed", embargoSeconds: 60 },
      { ...open, name: "private", access: "Private" },
      { ...open, name: "secret", access: "Private" },
    ],
  });
  const copier = await all.archive("copier", {
    peers: [idOf("source")],
    collections: ["embargoed", "private", "secret"].map((name) => ({ ...open, name })),
    policies: [
      { name: "named", intervalSeconds: 1, include: ["private"] },
      { name: "all", intervalSeconds: 1 },
    ],
  });
  await eventually("the notice", () => source.sync.policies().stoppedPeers?.length === 2);
  expect(source.sync.policies().stoppedPeers).toEqual(
    ["embargoed", "private"].map((collection) => ({ peer: idOf("copier"), collection })),
  );
  const refused = { peer: idOf("source"), state: "Failed", reason: "refused" };
  await expect
    .poll(() => copier.sync.policies().policies.map(({ targets }) => targets), { timeout: DEADLINE_MS })
    .toEqual([[{ ...refused, collection: "private" }], [{ ...refused, collection: "embargoed", isRestricted: true }]]);
  expect((await copier.sync.list()).find(({ name }) => name === "all")?.problem).toContain(
    `archive-node mirror add embargoed --peer ${idOf("source")} --take-over`,
  );
});
