/** Owners and participants together, with the journal in memory and calls that go straight to a server. */

import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { type Edit, Edits } from "../../../archive/edits/edits.ts";
import { Settings } from "../../../archive/settings/settings.ts";
import { signDelegation } from "../../../contract/identity/delegation.ts";
import { nodeIdOf } from "../../../contract/identity/node-id.ts";
import { DocumentWaits } from "../../../federation/documents/document-tags.ts";
import { PeerWatches } from "../../../federation/documents/peer-watches.ts";
import type { PeerCalls } from "../../../federation/peers/peer-calls.ts";
import { newEntry } from "../../../model/crawls/campaign-requests.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import type { CampaignChange } from "./campaign-service.ts";
import { type ConnectedCampaigns, connectCampaigns } from "./campaigns.ts";
import { crawlSettingsOf } from "./work/own-terms.ts";

const NEVER = new AbortController().signal;
const NAME = "rescue";
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 60_000, interval: 20 });

class Archive {
  static readonly all = new Map<string, Archive>();
  rows = new Map<string, Edit>();
  readonly audit: string[] = [];
  /** The present ids of peers that have changed their keys. */
  readonly moves = new Map<string, string>();
  readonly distrusted = new Set<string>();
  readonly id: string;
  blocksFetched = 0;
  readonly #keys;
  #running:
    | { campaigns: ConnectedCampaigns; settings: Settings; waits: DocumentWaits; ended: AbortController }
    | undefined;

  constructor() {
    const [identity, service] = [generateKeyPairSync("ed25519").privateKey, generateKeyPairSync("ed25519")];
    const period = { notBefore: Date.now(), notAfter: Date.now() + 86_400_000 };
    this.id = nodeIdOf(createPublicKey(identity));
    const delegation = signDelegation(identity, service.publicKey, period);
    this.#keys = { nodeId: this.id, serviceKey: service.privateKey, delegation };
    Archive.all.set(this.id, this);
    onTestFinished(() => this.stop());
  }

  get #parts() {
    if (this.#running === undefined) throw new PeerError("UNREACHABLE", { endpoint: this.id, reason: "stopped" });
    return this.#running;
  }

  get service() {
    return this.#parts.campaigns.service;
  }

  get settings(): Settings {
    return this.#parts.settings;
  }

  get held() {
    return this.#parts.campaigns.definitions.get(NAME);
  }

  get sites(): readonly string[] {
    const sites = this.held?.sites;
    return Array.from({ length: sites?.size ?? 0 }, (_, number) => sites?.nameAt(number) ?? "");
  }

  async seedsOf(site: string): Promise<readonly string[]> {
    return (await this.#parts.campaigns.definitions.seedsOf(NAME, site, NEVER)).map(({ url }) => url);
  }

  change(change: CampaignChange): Promise<void> {
    return this.service.change(NAME, change, "ann");
  }

  async start(): Promise<this> {
    const edits = new Edits({
      store: async (written) => {
        for (const edit of written) {
          if (edit.value === null) this.rows.delete(`${edit.kind} ${edit.key}`);
          else this.rows.set(`${edit.kind} ${edit.key}`, JSON.parse(JSON.stringify(edit)) as Edit);
        }
      },
      get: async (kind, key) => this.rows.get(`${kind} ${key}`),
      list: async ({ kind, prefix = "" }) =>
        [...this.rows.values()].filter((edit) => edit.kind === kind && edit.key.startsWith(prefix)),
      isReplica: false,
      now: () => new Date(),
    });
    const settings = new Settings({ edits, failed: () => expect.unreachable() });
    const isTrusted = (id: string) => Archive.all.has(id) && !this.distrusted.has(id);
    const campaigns = connectCampaigns({
      ...{ settings, edits, keys: () => this.#keys, ownIds: () => [this.id], hasAllEntries: () => true },
      peers: {
        ...{ nodeId: () => this.id, isTrusted, isPlain: () => false, mayBeTrusted: isTrusted, isBlocked: () => false },
        current: (id) => this.moves.get(id) ?? id,
        approvedIn: () => [],
        ...{
          addressesOf: () => [],
          nameOf: (id) => id.slice(0, 8),
          latestTimeMs: () => undefined,
          possibleOwners: () => [],
        },
      },
      links: { json: this.#call },
      watches: new PeerWatches({ json: this.#call }, () => true),
      changes: { record: async (_author, { action }) => void this.audit.push(action) },
      ...{ admitGuests: () => undefined, measured: () => undefined, report: () => undefined, failed: () => undefined },
    });
    await edits.start(NEVER);
    await campaigns.stored.start(NEVER);
    const waits = new DocumentWaits();
    waits.add(campaigns.server.tags);
    this.#running = { campaigns, settings, waits, ended: new AbortController() };
    await campaigns.component.start(NEVER);
    return this;
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.ended.abort();
    await running?.campaigns.component.stop(NEVER);
    await running?.campaigns.stored.stop(NEVER);
  }

  readonly #call: PeerCalls["json"] = async (peer, { path }, { signal }) => {
    const { campaigns, waits, ended } = (Archive.all.get(peer) as Archive).#parts;
    const { pathname, searchParams } = new URL(path, "https://peer.invalid");
    const { owner = "", campaign = "", block = "", state = "", after, id } = Object.fromEntries(searchParams);
    const caller = { kind: "peer", nodeId: this.id, isTrusted: true } as const;
    const { server } = campaigns;
    const known = { ...(after !== undefined && { after: Number(after) }), ...(id !== undefined && { id }) };
    const routes: Record<string, () => unknown> = {
      "/campaigns/offers": () => server.offers(caller),
      "/campaigns/definition": () => server.definition(caller, { owner, campaign, ...known }),
      "/documents/wait": () => waits.next(caller, state, AbortSignal.any([signal, ended.signal])),
      "/campaigns/seeds": async () => {
        this.blocksFetched += 1;
        const found = await server.block(caller, { owner, campaign, block }, signal);
        return found && { block: found };
      },
    };
    const body = await routes[pathname]?.();
    if (ended.signal.aborted) throw new PeerError("UNREACHABLE", { endpoint: peer, reason: "stopped" });
    return { status: body === undefined ? 404 : 200, headers: {}, body: body && JSON.parse(JSON.stringify(body)) };
  };
}

async function threeArchives(seeds: readonly string[] | Uint8Array = ["https://a.org/", "www.b.org/x"]) {
  const [owner, careful, trusting] = [
    await new Archive().start(),
    await new Archive().start(),
    await new Archive().start(),
  ];
  await owner.service.create({ name: NAME, seeds, invite: [careful.id, trusting.id], session: "club" }, "ann");
  await careful.service.accept({ peer: owner.id, campaign: NAME }, "bob", NEVER);
  await trusting.service.accept({ peer: owner.id, campaign: NAME, acceptChanges: true }, "cat", NEVER);
  return { owner, careful, trusting };
}

const refusal = (code: string) => ({ name: "CampaignError", code });

test("an offer shows seeds, terms and an estimate, and only what was shown can be accepted", async () => {
  const [owner, invited, other] = [
    await new Archive().start(),
    await new Archive().start(),
    await new Archive().start(),
  ];
  const request = { name: NAME, seeds: ["https://a.org/", "town hall"], invite: [invited.id], session: "club" };
  expect(await owner.service.create(request, "ann")).toMatchObject({ added: 1, skipped: 1 });
  await expect(owner.service.create(request, "ann")).rejects.toMatchObject(refusal("CAMPAIGN_EXISTS"));
  expect(JSON.stringify(owner.held?.definition)).not.toContain('"club"');

  const [offer] = (await invited.service.offers(NEVER, owner.id)).offers;
  expect(offer).toMatchObject({ seeds: 1, sites: 1, terms: { scope: "Prefix" }, estimate: { basis: "assumed" } });
  const ref = { owner: owner.id, campaign: NAME };
  for await (const page of invited.service.offeredSeeds(ref, NEVER))
    expect(page).toEqual([{ site: "a.org", url: "https://a.org/" }]);
  const acceptance = { peer: owner.id, campaign: NAME };
  await expect(other.service.accept(acceptance, "", NEVER)).rejects.toMatchObject(refusal("CAMPAIGN_NOT_OFFERED"));

  await owner.service.addSeeds(NAME, ["https://b.org/"], "ann");
  const seen = { ...acceptance, digest: offer?.digest };
  await expect(invited.service.accept(seen, "", NEVER)).rejects.toMatchObject(refusal("CAMPAIGN_CHANGED"));
  expect(invited.service.list()).toEqual([]);
});

test("additions and wider terms wait for approval, also across a restart, and removals apply at once", async () => {
  const { owner, careful, trusting } = await threeArchives();
  const { id, started } = owner.held?.definition ?? {};
  await owner.service.addSeeds(NAME, ["https://a.org/more/", "https://c.org/"], "ann");
  await owner.service.removeSeeds(NAME, ["b.org"], "ann");
  for (const archive of [careful, trusting]) await soon(() => archive.sites).toEqual(["a.org", "c.org"]);
  await careful.stop();
  await careful.start();
  expect([await careful.seedsOf("a.org"), await careful.seedsOf("c.org")]).toEqual([["https://a.org/"], []]);
  expect(await trusting.seedsOf("c.org")).toEqual(["https://c.org/"]);
  const { pending } = careful.service.get(NAME) ?? {};
  expect(pending).toMatchObject({ sites: 2, terms: [] });

  await owner.change({ action: "edit", options: { scope: "Domain" } });
  await soon(() => careful.service.get(NAME)?.pending?.terms).toEqual(["scope"]);
  expect(await careful.seedsOf("a.org")).toEqual([]);
  await expect(careful.service.approve(NAME, pending?.digest, "")).rejects.toMatchObject(refusal("CAMPAIGN_CHANGED"));
  await careful.service.approve(NAME, careful.service.get(NAME)?.pending?.digest, "bob");
  expect(await careful.seedsOf("a.org")).toEqual(["https://a.org/", "https://a.org/more/"]);
  expect(careful.held?.definition).toMatchObject({ id, started });
  expect(careful.audit).toEqual(["join-campaign", "approve-campaign"]);
});

test("routes in seeds and the ban on controls reach the participants, and lifting it needs approval", async () => {
  const { owner, careful, trusting } = await threeArchives();
  await owner.change({ action: "edit", options: { interact: false } });
  await owner.service.addSeeds(NAME, ["https://c.org/#/ferns", "https://c.org/#/mosses", "https://c.org/#top"], "ann");
  await owner.service.removeSeeds(NAME, ["https://c.org/#/mosses"], "ann");
  await soon(async () => (await trusting.seedsOf("c.org")).toSorted()).toEqual([
    "https://c.org/",
    "https://c.org/#/ferns",
  ]);
  await soon(() => careful.held && crawlSettingsOf(careful.held, "default").interact).toBe(false);
  await owner.change({ action: "edit", options: { interact: true } });
  await soon(() => careful.service.get(NAME)?.pending?.terms).toEqual(["interact"]);
});

test("linked pages need approval, and are a term only while they are on", async () => {
  const { owner, careful, trusting } = await threeArchives();
  await owner.change({ action: "edit", options: { linkedPages: true } });
  await soon(() => trusting.held && crawlSettingsOf(trusting.held, "default").linkedPages).toBe(true);
  await soon(() => careful.service.get(NAME)?.pending?.terms).toEqual(["linked_pages"]);
  await owner.change({ action: "edit", options: { linkedPages: false } });
  expect(owner.held?.definition.terms).not.toHaveProperty("linked_pages");
});

test("a time zone is a term only if it is not UTC, and a change needs approval", async () => {
  const { owner, careful, trusting } = await threeArchives();
  await owner.change({ action: "edit", options: { schedule: "0 3 * * *", timeZone: "UTC" } });
  expect(owner.held?.definition.terms).not.toHaveProperty("time_zone");
  await owner.change({ action: "edit", options: { timeZone: "Asia/Tokyo" } });
  await soon(() => trusting.held?.definition.terms.time_zone).toBe("Asia/Tokyo");
  await soon(() => careful.service.get(NAME)?.pending?.terms).toEqual(["schedule", "time_zone"]);
  await expect(owner.change({ action: "edit", options: { timeZone: "Mars/Olympus" } })).rejects.toThrow("unknown");
});

test("a run that the owner starts waits for approval, because the limits apply to it anew", async () => {
  const { owner, careful, trusting } = await threeArchives();
  await owner.change({ action: "stop" });
  await owner.change({ action: "repeat" });
  for (const archive of [careful, trusting]) await soon(() => archive.held?.definition).toEqual(owner.held?.definition);
  await soon(() => careful.service.get(NAME)?.pending).toMatchObject({ sites: 0, terms: ["new-run"] });
  expect([await careful.seedsOf("a.org"), await trusting.seedsOf("a.org")]).toEqual([[], ["https://a.org/"]]);
  await careful.service.approve(NAME, undefined, "bob");
  expect(await careful.seedsOf("a.org")).toEqual(["https://a.org/"]);
});

test("commands, uninviting and deleting reach the participants, also through each other", async () => {
  const { owner, careful, trusting } = await threeArchives();
  await careful.stop();
  await owner.change({ action: "assign", sites: ["https://www.b.org/"], peer: careful.id });
  await owner.change({ action: "browser", sites: ["a.org"], isNeeded: true });
  for (const action of ["retry", "stop", "pause"] as const) await owner.change({ action });
  const definition = owner.held?.definition;
  expect(definition).toMatchObject({
    paused: true,
    assigned: [{ site: "b.org" }],
    stopped: expect.any(Number) as number,
  });
  await soon(() => trusting.held?.definition).toEqual(definition);
  await owner.stop();
  await careful.start();
  await soon(() => careful.held?.definition).toEqual(definition);
  expect(careful.service.get(NAME)?.pending).toBeUndefined();

  await owner.start();
  await owner.change({ action: "uninvite", peers: [careful.id] });
  await soon(() => careful.held?.ended).toBe("uninvited");
  expect(await careful.seedsOf("a.org")).toEqual([]);
  await owner.change({ action: "delete" });
  await soon(() => trusting.held?.ended).toBe("deleted");
  await trusting.service.leave(NAME, "cat");
  await soon(() => trusting.rows.size).toBe(0);
});

test("a restored owner continues with the definition of its participants", async () => {
  const { owner, careful, trusting } = await threeArchives();
  const backup = new Map(owner.rows);
  await owner.service.addSeeds(NAME, ["https://c.org/"], "ann");
  await soon(() => careful.sites).toContain("c.org");
  for (const archive of [owner, careful, trusting]) await archive.stop();

  owner.rows = backup;
  await owner.start();
  await owner.change({ action: "uninvite", peers: [trusting.id] });
  await careful.start();
  await soon(() => careful.held?.members).toEqual([owner.id, careful.id]);
  expect([owner.sites, careful.sites]).toEqual(Array(2).fill(["a.org", "b.org", "c.org"]));
  expect([await careful.seedsOf("a.org"), await careful.seedsOf("c.org")]).toEqual([["https://a.org/"], []]);

  await owner.stop();
  owner.rows = new Map();
  await owner.start();
  await soon(() => owner.held?.definition).toEqual(careful.held?.definition);
  expect(owner.settings.get("crawls", NAME)?.value.campaign?.capacity).toBe(0);
});

test("a restored owner keeps the seeds that it got before it reached a participant", async () => {
  const { owner, careful, trusting } = await threeArchives();
  const backup = new Map(owner.rows);
  await owner.service.removeSeeds(NAME, ["b.org"], "ann");
  await owner.service.addSeeds(NAME, ["https://c.org/"], "ann");
  await soon(() => careful.sites).toContain("c.org");
  for (const archive of [owner, careful, trusting]) await archive.stop();

  owner.rows = backup;
  await owner.start();
  await owner.service.addSeeds(NAME, ["https://d.org/"], "ann");
  await careful.start();
  await soon(() => owner.sites).toContain("c.org");
  expect(owner.sites).toEqual(["a.org", "c.org", "d.org"]);
  await soon(() => careful.sites).toEqual(owner.sites);
  expect(await careful.seedsOf("d.org")).toEqual([]);
});

test("an archive that the owner had blocked before its restore returns with a new invitation", async () => {
  const { owner, careful, trusting } = await threeArchives();
  const backup = new Map(owner.rows);
  owner.distrusted.add(trusting.id);
  await owner.service.addSeeds(NAME, ["https://c.org/"], "ann");
  await soon(() => careful.sites).toContain("c.org");
  await soon(() => trusting.held?.ended).toBe("uninvited");
  for (const archive of [owner, trusting]) await archive.stop();

  owner.rows = backup;
  await owner.start();
  await soon(() => owner.sites).toContain("c.org");
  owner.distrusted.clear();
  await owner.service.addSeeds(NAME, ["https://d.org/"], "ann");
  expect(owner.held?.members).toEqual([owner.id, careful.id]);

  await owner.change({ action: "invite", peers: [trusting.id] });
  await trusting.start();
  await soon(() => trusting.seedsOf("d.org")).toEqual(["https://d.org/"]);
});

test("a restored owner keeps a participant that has changed its key meanwhile", async () => {
  const { owner, careful, trusting } = await threeArchives();
  const backup = new Map(owner.rows);
  await owner.service.addSeeds(NAME, ["https://c.org/"], "ann");
  await soon(() => careful.sites).toContain("c.org");
  for (const archive of [owner, careful, trusting]) await archive.stop();

  const { id: renewed } = new Archive();
  const invited = () => owner.held?.definition.invited.map(({ node_id }) => node_id);
  owner.rows = backup;
  owner.moves.set(trusting.id, renewed);
  await owner.start();
  await soon(invited).toEqual([careful.id, renewed]);
  await careful.start();
  await soon(() => owner.sites).toContain("c.org");
  await soon(invited).toEqual([careful.id, renewed]);
});

test("declared entries approve the first definition, and are read-only except for commands", async () => {
  const [owner, joined] = [await new Archive().start(), await new Archive().start()];
  const crawl = { ...newEntry(NAME, "default"), seeds: ["a.org"], campaign: { invite: [joined.id] } };
  const secret = {
    headers: { Authorization: "Bearer hush" },
    ignoreRobots: ["hush.example"],
    readOnlyPosts: ["https://hush.example/"],
  };
  owner.settings.declare("file", { crawls: [{ ...crawl, ...secret }] });
  await soon(() => owner.service.get(NAME)?.isCurrent).toBe(true);
  expect(JSON.stringify(owner.held?.definition)).not.toMatch(/Bearer|hush\.example/);
  joined.settings.declare("file", {
    participations: [{ name: NAME, peer: owner.id, campaign: NAME, collection: "x" }],
  });
  await soon(() => joined.seedsOf("a.org")).toEqual(["a.org/"]);
  const posts = [owner, joined].map(({ held }) => held && crawlSettingsOf(held, "default").readOnlyPosts);
  expect(posts).toEqual([secret.readOnlyPosts, undefined]);
  await expect(owner.service.addSeeds(NAME, ["b.org"], "")).rejects.toMatchObject(refusal("CAMPAIGN_REFUSED"));
  await expect(joined.service.leave(NAME, "")).rejects.toMatchObject(refusal("CAMPAIGN_REFUSED"));
  await owner.change({ action: "pause" });

  owner.settings.declare("file", { crawls: [{ ...crawl, seeds: ["a.org", "b.org"] }] });
  await soon(() => joined.service.get(NAME)?.pending?.sites).toBe(1);
  expect(joined.held?.definition.paused).toBe(true);
  owner.settings.declare("file", { crawls: [] });
  await soon(() => joined.held?.ended).toBe("deleted");
  owner.settings.declare("file", { crawls: [crawl] });
  await soon(() => joined.sites).toEqual(["a.org"]);
  expect(await joined.seedsOf("a.org")).toEqual([]);
});

test("ten more seeds among 100,000 move only their blocks", { tags: "full" }, async () => {
  const urls = (from: number, length: number) => Array.from({ length }, (_, at) => `https://site-${from + at}.org/`);
  const { owner, careful } = await threeArchives(gzipSync(urls(0, 100_000).join("\n")));
  const before = careful.blocksFetched;
  expect(await owner.service.addSeeds(NAME, urls(100_000, 10), "ann")).toMatchObject({ added: 10, removed: 0 });
  await soon(() => careful.service.get(NAME)?.pending?.sites).toBe(10);
  expect(careful.held?.sites.size).toBe(100_010);
  expect(careful.blocksFetched - before).toBeLessThanOrEqual(20);
  expect(before).toBeGreaterThan(60);
});
