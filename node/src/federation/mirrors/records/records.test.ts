/** Publisher, server, client and store together, with the journal in memory and calls that go straight to a server. */

import { createPublicKey, generateKeyPairSync, hash, type KeyObject } from "node:crypto";
import { expect, onTestFinished, test, vi } from "vitest";
import { AccessPolicy } from "../../../archive/access.ts";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { CollectionList } from "../../../archive/collections/collection-list.ts";
import { type Edit, Edits } from "../../../archive/edits/edits.ts";
import { Tags } from "../../../archive/edits/tags.ts";
import { ErasureStore } from "../../../archive/erasure/erasure-store.ts";
import { Settings } from "../../../archive/settings/settings.ts";
import { WithdrawnPages } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { signDelegation } from "../../../contract/identity/delegation.ts";
import { nodeIdOf } from "../../../contract/identity/node-id.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import { type CollectionRef, closesCopyOf, recordRules } from "../../../protocol/collection-record.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import { CollectionLoop } from "../loop/collection-loop.ts";
import { closureFor } from "../owner/closures.ts";
import { Confirmations } from "../owner/confirmations.ts";
import { signedExcerpt } from "../owner/excerpts.ts";
import { Publisher } from "../owner/publisher.ts";
import { contributorsOf } from "../owner/record-content.ts";
import { RecordClient } from "./record-client.ts";
import { RecordServer } from "./record-server.ts";
import { ownRef, RecordStore } from "./record-store.ts";

const NEVER = new AbortController().signal;
const OPEN: CollectionConfig = { name: "news", access: "Public", embargoSeconds: 0, exclude: [] };
const fileOf = (number: number) => hash("sha256", String(number));

class Archive {
  static readonly all = new Map<string, Archive>();
  readonly rows = new Map<string, Edit>();
  readonly files: string[] = [];
  writtenChars = 0;
  /** Changes what this archive responds. */
  tamper = (text: string): string | Promise<string> => text;
  readonly edits = new Edits({
    store: async (edits) => {
      for (const edit of edits) this.#store(edit);
    },
    get: async (kind, key) => this.rows.get(`${kind} ${key}`),
    list: async ({ kind, prefix = "" }) =>
      [...this.rows.values()].filter((edit) => edit.kind === kind && edit.key.startsWith(prefix)),
    isReplica: false,
    now: () => new Date(),
  });
  readonly settings = new Settings({ edits: this.edits, failed: () => expect.unreachable() });
  readonly collectionList = new CollectionList(this.settings, this.edits, () => undefined);
  readonly tags = new Tags(this.edits);
  readonly pages = new WithdrawnPages(this.edits);
  readonly store = new RecordStore(this.edits);
  readonly id: string;
  readonly identity: KeyObject;
  readonly publisher: Publisher;
  readonly server: RecordServer;
  readonly client: RecordClient;

  constructor(identity = generateKeyPairSync("ed25519").privateKey) {
    const service = generateKeyPairSync("ed25519");
    this.identity = identity;
    const period = { notBefore: Date.now(), notAfter: Date.now() + 86_400_000 };
    const delegation = signDelegation(identity, service.publicKey, period);
    const nodeId = nodeIdOf(createPublicKey(identity));
    const { edits, settings, collectionList, store } = this;
    const inventory = async (_name: string, after: number) => {
      const ids = Buffer.from(this.files.slice(after).join(""), "hex");
      return { epoch: "e", through: this.files.length, more: false, ids, withdrawn: [] };
    };
    const stubs = {
      holdings: { inventory },
      withdrawnPages: Object.assign(this.pages, { attachedRanges: async () => [] }),
      erasureStore: new ErasureStore(edits),
      mirrorStates: { all: new Map() },
      policyCopies: { withWithheldPages: async () => new Set() },
      history: { states: async () => new Map() },
      collections: { totals: async () => new Map() },
    };
    const services = { edits, settings, collectionList, ...stubs } as unknown as ArchiveServices;
    const current = (id: string) => id;
    this.id = nodeId;
    const keys = () => ({ nodeId, serviceKey: service.privateKey, delegation });
    this.publisher = new Publisher({
      loop: new CollectionLoop({ warn: () => {} }),
      services,
      store,
      ownIds: () => [nodeId],
      keys,
      peers: { current, approvedIn: () => [], isTrusted: () => true, isBlocked: () => false, addressesOf: () => [] },
      report: () => {},
      confirmations: new Confirmations(edits, current),
    });
    this.server = new RecordServer({
      ...{ services, store, current },
      access: new AccessPolicy(collectionList.all),
      nodeId: () => nodeId,
      isInvited: (id, collection) => contributorsOf(settings, collection, { approvedIn: () => [] }).includes(id),
      noteOther: async () => {},
      unconfirmedOf: async () => undefined,
      closureFor: (record, holder) => closureFor(keys, record, holder),
      excerptOf: (held) => signedExcerpt({ store, keys }, held, NEVER),
      prepare: async (caller, { collection, local = "" }, mayHave) => {
        const mirror = local === "" ? undefined : { node_id: literalId(caller.nodeId), collection: local };
        if (mayHave()) await this.publisher.publish(collection, { mirror });
      },
    });
    const json: PeerCalls["json"] = (peer, { path }) => (Archive.all.get(peer) as Archive).#respond(nodeId, path);
    this.client = new RecordClient({
      calls: { json } as PeerLinks,
      store,
      current,
      ownIds: () => [nodeId],
      isPlain: () => false,
    });
    Archive.all.set(nodeId, this);
    onTestFinished(() => void Archive.all.delete(nodeId));
  }

  get ref(): CollectionRef {
    return { owner: this.id, collection: "news" };
  }

  own(members: Partial<CollectionConfig>): Promise<void> {
    return this.settings.save("collections", { ...OPEN, ...members }, "");
  }

  invite(...archives: readonly Archive[]): void {
    const campaign = { invite: archives.map(({ id }) => id) };
    const crawl = { name: "vote", collection: "news", seeds: ["https://example.org/"], scope: "Host", campaign };
    this.settings.declare("file", { crawls: [{ ...crawl, limits: DEFAULT_CRAWL_LIMITS, delayMs: 0, perHost: 1 }] });
    expect(this.settings.problems()).toEqual([]);
  }

  /** Also declares the local collection, as the follower does. */
  async pull({ ref }: Archive, from: Archive): Promise<string> {
    const { state } = await this.client.pull(from.id, ref, { local: "theirs", signal: NEVER });
    const record = this.store.get(ref)?.record;
    const mirror = { ...ref, custodians: record?.custodians ?? [] };
    this.settings.declare("peer", { collections: record && [{ ...recordRules(record), name: "theirs", mirror }] });
    return state;
  }

  async changes({ ref }: Archive, since?: string) {
    return (await this.store.feed(ref, NEVER)).changes(since);
  }

  #store(edit: Edit): void {
    const text = JSON.stringify(edit);
    this.writtenChars += text.length;
    if (edit.value === null) this.rows.delete(`${edit.kind} ${edit.key}`);
    else this.rows.set(`${edit.kind} ${edit.key}`, JSON.parse(text) as Edit);
  }

  async #respond(nodeId: string, path: string) {
    const caller = { kind: "peer", nodeId, isTrusted: true } as const;
    const { pathname, searchParams } = new URL(path, "https://peer.invalid");
    const query = Object.fromEntries(searchParams) as { owner: string; collection: string; block: string };
    const body = pathname.endsWith("/changes")
      ? { blocks: await this.server.blocks(caller, query, NEVER) }
      : await this.server.record(caller, { ...query, after: Number(searchParams.get("after") ?? -1) });
    if (body === undefined) return { status: 404, headers: {}, body };
    return { status: 200, headers: {}, body: JSON.parse(await this.tamper(JSON.stringify(body))) as unknown };
  }
}

test("a holder passes on files, tags and withdrawals, and their reversal", async () => {
  const [owner, holder, other] = [new Archive(), new Archive(), new Archive()];
  await owner.own({});
  owner.files.push(...Array.from({ length: 7_000 }, (_, at) => fileOf(at)));
  await owner.tags.set("news", { url: "https://example.org/a" }, ["first"], "");
  const page = await owner.pages.withdraw(
    "news",
    { address: "example.org/b", reason: "internal", tellReaders: true },
    "",
  );
  expect([await holder.pull(owner, owner), await other.pull(owner, holder)]).toEqual(["stored", "stored"]);
  const signed = await other.store.signedFiles(owner.ref, [...owner.files, fileOf(-1)], NEVER);
  expect([...signed]).toEqual(owner.files);
  expect(JSON.stringify([...other.rows.values()])).not.toContain("internal");

  const since = other.store.get(owner.ref)?.record.feed?.head;
  await owner.tags.set("news", { url: "http://www.example.org/a" }, ["second"], "");
  await owner.pages.restore("news", page.id, "");
  await holder.pull(owner, owner);
  await other.pull(owner, holder);
  expect(await other.changes(owner, since)).toEqual([
    { type: "page-tags", url: "https://example.org/a", tags: ["second"] },
    { type: "page-withdrawal", address: "example.org/b", withdrawn: false, tell_readers: true },
  ]);

  await other.store.remove(owner.ref);
  expect(other.rows.size).toBe(0);
});

test("an untrusted peer learns of withdrawn pages only if it is a listed holder, and is otherwise told to close", async () => {
  const owner = new Archive();
  const caller = { kind: "peer", nodeId: "a".repeat(64), isTrusted: false } as const;
  const served = async (asking: Parameters<RecordServer["offers"]>[0], id?: string) => [
    (await owner.server.offers(asking)).some(({ local }) => local === "news"),
    (await owner.server.record(asking, { ...owner.ref, id }))?.signed !== undefined,
  ];
  await owner.own({});
  expect(await served(caller)).toEqual([true, true]);
  const id = owner.store.allOwn()[0]?.record.id;

  await owner.pages.withdraw("news", { address: "example.org/b", reason: "asked", tellReaders: false }, "");
  expect(await served(caller)).toEqual([false, false]);
  expect(await served(caller, id)).toEqual([false, false]);
  const notice = (await owner.server.record(caller, { ...owner.ref, id }))?.notice ?? expect.unreachable();
  expect([closesCopyOf(notice, [caller.nodeId]), closesCopyOf(notice, ["b".repeat(64)])]).toEqual([true, false]);
  const block = owner.store.own("news")?.feed?.head ?? expect.unreachable();
  expect(await owner.server.blocks(caller, { ...owner.ref, block }, NEVER)).toEqual([]);
  expect(await served({ ...caller, isTrusted: true })).toEqual([true, true]);
  await owner.own({ holders: [caller.nodeId] });
  expect(await served(caller)).toEqual([true, true]);
});

test("nothing is written while nothing changes, and a new file does not rewrite long rules", async () => {
  const [owner, holder] = [new Archive(), new Archive()];
  await owner.own({
    exclude: Array.from({ length: 100 }, (_, at) => `example.org/${"x".repeat(2_000)}${at}`),
    custodians: [holder.id],
  });
  await holder.pull(owner, owner);
  [owner.writtenChars, holder.writtenChars] = [0, 0];
  expect(await holder.pull(owner, owner)).toBe("current");
  await owner.publisher.suspend("news").then((permit) => permit.release());
  expect(await holder.pull(owner, owner)).toBe("current");
  expect([owner.writtenChars, holder.writtenChars]).toEqual([0, 0]);
  owner.files.push(fileOf(1));
  expect(await holder.pull(owner, owner)).toBe("stored");
  expect(Math.max(owner.writtenChars, holder.writtenChars)).toBeLessThan(10_000);
  expect(recordRules(holder.store.get(owner.ref)?.record ?? { rules: {} })?.exclude).toHaveLength(100);
});

test("small blocks are merged, and those that are replaced are deleted", async () => {
  const [owner, holder] = [new Archive(), new Archive()];
  await owner.own({});
  for (let at = 0; at < 260; at += 1) {
    owner.files.push(fileOf(at));
    await owner.publisher.publish("news");
    if (at === 100) await holder.pull(owner, owner);
  }
  await holder.pull(owner, owner);
  expect((await holder.store.signedFiles(owner.ref, owner.files, NEVER)).size).toBe(260);
  for (const { rows } of [owner, holder]) {
    expect([...rows.values()].filter(({ kind }) => kind === "collection-record-part")).toHaveLength(5);
  }
});

test("a holder that loses the right learns only that, also from another holder", async () => {
  const [owner, custodian, former, stranger] = [new Archive(), new Archive(), new Archive(), new Archive()];
  await owner.own({});
  await former.pull(owner, owner);
  await owner.own({ exclude: ["secret.example.org"], custodians: [custodian.id] });
  await custodian.pull(owner, owner);
  expect(await former.pull(owner, custodian)).toBe("revoked");
  expect(JSON.stringify([...former.rows.values()])).not.toContain("secret");
  for (const from of [owner, custodian, former]) {
    expect(await stranger.pull(owner, from)).toBe("not-offered");
    const offers = await from.server.offers({ kind: "peer", nodeId: stranger.id, isTrusted: true });
    expect(offers.filter(({ collection }) => collection === "news")).toEqual([]);
  }
  await owner.own({});
  expect(await former.pull(owner, owner)).toBe("stored");
  expect(former.store.get(owner.ref)?.isRevoked).toBe(false);
});

test("the long poll of a former holder tells it of the next notice, and that of a stranger does not", async () => {
  const [owner, former, stranger] = [new Archive(), new Archive(), new Archive()];
  const states = () => {
    owner.server.tags.changed();
    return [former, stranger].map(
      ({ id }) => owner.server.tags.tagsFor({ kind: "peer", nodeId: id, isTrusted: true }).state,
    );
  };
  await owner.own({});
  await former.pull(owner, owner);
  await owner.own({ access: "Private" });
  expect(await former.pull(owner, owner)).toBe("revoked");
  expect(await stranger.pull(owner, owner)).toBe("not-offered");
  const [ofFormer, ofStranger] = states();
  await owner.own({ access: "Private", exclude: ["secret.example.org"] });
  await owner.publisher.publish("news", {});
  expect(states()).toEqual([expect.not.stringMatching(`^${ofFormer}$`), ofStranger]);
});

test.each([
  ["rules", (text: string) => text.replace('"embargo_seconds":0', '"embargo_seconds":1'), "signature"],
  ["files", (text: string) => text.replace(fileOf(1), fileOf(2)), "hash"],
])("a holder cannot change the %s", async (_what, tamper, reason) => {
  const [owner, holder, other] = [new Archive(), new Archive(), new Archive()];
  await owner.own({});
  owner.files.push(fileOf(1));
  await holder.pull(owner, owner);
  holder.tamper = tamper;
  await expect(other.pull(owner, holder)).rejects.toThrow(reason);
  expect(other.store.get(owner.ref)).toBeUndefined();
});

test("a takedown does not wait for a holder from which deleted blocks are fetched again", async () => {
  const [owner, slow, holder] = [new Archive(), new Archive(), new Archive()];
  await owner.own({});
  await holder.pull(owner, owner);
  owner.files.push(fileOf(1));
  await slow.pull(owner, owner);
  const [asked, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const saveBlocks = vi.spyOn(holder.store, "saveBlocks");
  // As if another record were stored meanwhile, and deleted these blocks.
  saveBlocks.mockImplementationOnce(async (ref) => {
    const held = holder.store.get(ref) ?? expect.unreachable();
    await holder.store.save(ref, { signed: { ...held.signed, sig: "other" } }, NEVER);
    slow.tamper = (text) => {
      asked.resolve();
      return resumed.promise.then(() => text);
    };
  });
  const fromSlow = holder.pull(owner, slow);
  await asked.promise;
  await owner.own({ exclude: ["example.org"], custodians: [holder.id] });
  expect(await holder.pull(owner, owner)).toBe("stored");
  resumed.resolve();
  expect(await fromSlow).toBe("behind");
});

test("an older record of a holder replaces nothing", async () => {
  const [owner, behind, holder] = [new Archive(), new Archive(), new Archive()];
  await owner.own({});
  await behind.pull(owner, owner);
  await holder.pull(owner, owner);
  expect(await holder.pull(owner, behind)).toBe("behind");
});

test("holders keep a record that the newest does not know, with its feed, and pass it on until the owner knows it", async () => {
  const [owner, stale, holder, behind] = [new Archive(), new Archive(), new Archive(), new Archive()];
  await owner.own({});
  await behind.pull(owner, owner);
  const earlier = owner.store.get(ownRef("news")) ?? expect.unreachable();
  await owner.own({ custodians: [behind.id] });
  owner.files.push(fileOf(1));
  await holder.pull(owner, owner);
  expect(await holder.pull(owner, behind), "an old record that is known").toBe("behind");
  const lost = holder.store.get(owner.ref) ?? expect.unreachable();
  expect(lost.displaced).toEqual([]);

  const rebuilt = new Archive(owner.identity);
  await rebuilt.store.save(ownRef("news"), earlier, NEVER);
  await rebuilt.own({});
  rebuilt.files.push(fileOf(2));
  await expect.poll(() => Date.now()).toBeGreaterThan(lost.record.version + 5);
  await stale.pull(rebuilt, rebuilt);
  expect([await stale.pull(rebuilt, holder), await holder.pull(rebuilt, rebuilt)]).toEqual(["behind", "stored"]);
  const keptBy = async ({ store }: Archive) => ({
    records: store.get(owner.ref)?.displaced,
    hasBlock: (await store.block(owner.ref, lost.record.feed?.head ?? "", NEVER)) !== undefined,
  });
  for (const one of [holder, stale]) expect(await keptBy(one)).toEqual({ records: [lost.signed], hasBlock: true });

  await rebuilt.edits.write(...rebuilt.store.lineages.editsFor("news", lost.record));
  await holder.pull(rebuilt, rebuilt);
  await stale.pull(rebuilt, holder);
  for (const one of [holder, stale]) expect(await keptBy(one)).toEqual({ records: [], hasBlock: false });
});

test.each([
  [{ rules: { access: "Public", embargo_seconds: 0, exclude: [], geo_fence: ["de"] } }],
  [{ rules: { access: "Staff", embargo_seconds: 0, exclude: [] } }],
  [{ rules: { access: "Public", embargo_seconds: 0, exclude: [], visibility_rules: ["exclude a.org user=x"] } }],
  [{ rules: { access: "Public", embargo_seconds: 0, exclude: [] }, critical: ["redactions"] }],
])("a rule of a later version is detected: %j", (record) => {
  expect(recordRules(record)).toBeUndefined();
});

test("a contributor that is no custodian learns the rules, but neither files nor withdrawn pages", async () => {
  const [owner, contributor, custodian] = [new Archive(), new Archive(), new Archive()];
  await owner.own({ embargoSeconds: 60, custodians: [custodian.id] });
  owner.files.push(fileOf(1));
  expect(await contributor.pull(owner, owner)).toBe("not-offered");
  owner.invite(contributor, custodian);
  expect([await contributor.pull(owner, owner), await custodian.pull(owner, owner)]).toEqual(["stored", "stored"]);
  const known = () => contributor.store.get(owner.ref)?.record;
  expect(known()).toMatchObject({ excerpt: true, rules: { access: "Public", embargo_seconds: 60 }, mirrors: [] });
  expect(known()?.feed).toBeUndefined();
  const head = custodian.store.get(owner.ref)?.record.feed?.head ?? "";
  const asContributor = { kind: "peer", nodeId: contributor.id, isTrusted: true } as const;
  expect(await owner.server.blocks(asContributor, { ...owner.ref, block: head }, NEVER)).toEqual([]);

  await owner.pages.withdraw("news", { address: "example.org/hidden", reason: "asked", tellReaders: false }, "");
  expect(await contributor.pull(owner, owner)).toBe("stored");
  expect(known()?.rules["access"]).toBe("Private");
  expect(JSON.stringify([...contributor.rows.values()])).not.toMatch(new RegExp(`hidden|${fileOf(1)}`));

  owner.invite(custodian);
  expect(await contributor.pull(owner, owner)).toBe("revoked");
});

test("an excerpt is not passed on, and cannot replace a record", async () => {
  const [owner, contributor, custodian, other] = [new Archive(), new Archive(), new Archive(), new Archive()];
  await owner.own({ access: "Private", custodians: [custodian.id, other.id] });
  owner.invite(contributor);
  await Promise.all([contributor.pull(owner, owner), other.pull(owner, owner)]);
  expect(await custodian.pull(owner, contributor)).toBe("not-offered");
  const offers = await contributor.server.offers({ kind: "peer", nodeId: owner.id, isTrusted: true });
  expect(offers.map((offer) => offer.owner)).not.toContain(owner.id);

  const { record, sig } = contributor.store.get(owner.ref)?.signed ?? expect.unreachable();
  const respondWith = (signed: object) => (text: string) => JSON.stringify({ ...JSON.parse(text), signed });
  other.tamper = respondWith({ record, sig });
  await expect(custodian.pull(owner, other)).rejects.toThrow("only its owner gives an excerpt");
  other.tamper = respondWith({ record: { ...record, excerpt: undefined }, sig });
  await expect(custodian.pull(owner, other)).rejects.toThrow("its signature does not verify");
});
