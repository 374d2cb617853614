/**
 * Members together, with the journal in memory and calls that go straight to a server.
 *
 * @module-tag system
 */

import { createPublicKey, generateKeyPairSync, hash } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Edit } from "../../../../archive/edits/edits.ts";
import { signDelegation } from "../../../../contract/identity/delegation.ts";
import { nodeIdOf } from "../../../../contract/identity/node-id.ts";
import { waitFor } from "../../../../federation/documents/document-tags.ts";
import { PeerWatches } from "../../../../federation/documents/peer-watches.ts";
import type { PeerCalls } from "../../../../federation/peers/peer-calls.ts";
import type { LogPage, Summary } from "../../../../protocol/campaign-report-messages.ts";
import { keyed, signBatch, signStatus } from "../../../../protocol/campaign-report-signatures.ts";
import { type LogEntry, type MemberStatus, REPORT_LIMITS } from "../../../../protocol/campaign-reports.ts";
import type { StoredCampaign } from "../definitions/definition-store.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { SiteIndex } from "../definitions/site-index.ts";
import { BatchLog, type EntryList, packBatch } from "./batch-log.ts";
import { HeldReports } from "./held-reports.ts";
import { PackedEntries } from "./packed-entries.ts";
import type { ReportCalls } from "./report-calls.ts";
import type { ReportEdits } from "./report-store.ts";

const NAME = "rescue";
const ID = "1".repeat(32);
const RUN = 1_000;
const soon = <T>(read: () => T) => expect.poll(read, { timeout: 60_000, interval: 20 });
const overTheWire = <T>(value: T): T => value && (JSON.parse(JSON.stringify(value)) as T);
const arrayOf = (list: EntryList = []) => Array.from({ length: list.length }, (_, at) => list.at(at) as LogEntry);

function result(site: string): LogEntry {
  const files = [{ hash: hash("sha256", site), size: 1 }];
  const counts = { pages: 1, bytes: 1, failed: 0, problems: {} };
  return { kind: "site", site, version: 1, result: "stored", ...counts, files, ended: 1 };
}

function active(...sites: string[]): MemberStatus {
  const claims = sites.map((site) => ({ site, at: 1, pages: 0, bytes: 0 }));
  return { version: 1, approved: 1, capacity: 1, browser: false, state: "active", run: RUN, claims };
}

function newKeys() {
  const [identity, service] = [generateKeyPairSync("ed25519").privateKey, generateKeyPairSync("ed25519")];
  const period = { notBefore: Date.now(), notAfter: Date.now() + 86_400_000 };
  const delegation = signDelegation(identity, service.publicKey, period);
  return { nodeId: nodeIdOf(createPublicKey(identity)), serviceKey: service.privateKey, delegation };
}

class Campaign {
  readonly members: readonly Member[];
  readonly moves = new Map<string, string>();
  readonly listeners = new Set<() => void>();
  invited: readonly Member[];
  leaseSeconds = 600;
  sites: HeldCampaign["sites"] = SiteIndex.of([]);
  approved = 1;
  version = 1;

  constructor(size: number) {
    this.members = Array.from({ length: size }, () => new Member(this));
    this.invited = this.members;
  }

  member(at: number): Member {
    return this.members[at % this.members.length] as Member;
  }

  async start(...members: Member[]): Promise<void> {
    for (const one of members.length > 0 ? members : this.members) await one.start();
  }

  changed(): void {
    for (const listener of this.listeners) listener();
  }
}

class Member {
  keys = newKeys();
  rows = new Map<string, Edit>();
  readonly rejections: string[] = [];
  readonly refusals: string[] = [];
  readonly counts = { writes: 0, requests: 0, batches: 0 };
  /** Members that it cannot call. */
  readonly cutOff = new Set<Member>();
  /** Replace what it responds. */
  summary = (honest: Summary): Summary => honest;
  page = (honest: LogPage | undefined): LogPage | undefined => honest;
  hasJoined = true;
  ended: HeldCampaign["ended"];
  readonly #campaign: Campaign;
  #running: { readonly reports: HeldReports; readonly ended: AbortController } | undefined;

  constructor(campaign: Campaign) {
    this.#campaign = campaign;
    onTestFinished(() => this.stop());
  }

  get id(): string {
    return this.keys.nodeId;
  }

  get reports(): HeldReports {
    if (this.#running === undefined) throw new Error("it is stopped");
    return this.#running.reports;
  }

  sitesOf(member: Member, run = RUN): readonly string[] {
    const entries = arrayOf(this.reports.logs(NAME, run).get(member.id));
    return entries.flatMap((entry) => (entry.kind === "site" ? entry.site : []));
  }

  heard(member: Member) {
    return this.reports.statuses(NAME).get(member.id);
  }

  append(...sites: string[]): Promise<void> {
    return this.reports.append(NAME, RUN, sites.map(result));
  }

  header(version = Date.now()) {
    const { delegation } = this.keys;
    return { owner: this.#campaign.member(0).id, campaign: NAME, id: ID, member: this.id, version, delegation };
  }

  batch(site: string, changes: object = {}) {
    return signBatch({ ...this.header(), run: RUN, entries: [result(site)], ...changes }, this.keys.serviceKey);
  }

  async start(): Promise<void> {
    if (this.#running !== undefined) return;
    const { listeners, moves } = this.#campaign;
    const reports = new HeldReports({
      definitions: {
        all: () => (this.hasJoined ? [this.#held()] : []),
        onChange: (listener) => {
          listeners.add(listener);
          return () => void listeners.delete(listener);
        },
      },
      stored: {
        get: () => (this.hasJoined ? (this.#held() as unknown as StoredCampaign) : undefined),
        wasStored: () => this.hasJoined,
      },
      ...{ edits: this.#edits, calls: this.#calls, keys: () => this.keys, current: (id) => moves.get(id) ?? id },
      movesSince: (id) => [...moves.keys()].reverse().indexOf(id) + 1,
      failed: (error) => expect.unreachable(String(error)),
      rejected: (_peer, reason) => this.rejections.push(reason),
      refused: ({ reason }) => this.refusals.push(reason),
      unreachable: () => undefined,
      watches: new PeerWatches({ json: this.#wait }, () => true),
    });
    await reports.load();
    this.#running = { reports, ended: new AbortController() };
    reports.follow(true);
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.ended.abort();
    await running?.reports.stop();
  }

  #held(): HeldCampaign {
    const { invited, leaseSeconds, sites, approved, version } = this.#campaign;
    const members = invited.map(({ id }) => id);
    const definition = {
      id: ID,
      version,
      lease_seconds: leaseSeconds,
      invited: members.map((id) => ({ node_id: id })),
    };
    const ref = { owner: this.#campaign.member(0).id, campaign: NAME };
    const { ended } = this;
    return { name: NAME, role: "owner", ref, definition, members, sites, approved, ended } as unknown as HeldCampaign;
  }

  readonly #edits: ReportEdits = {
    write: async (...edits) => {
      this.counts.writes += 1;
      for (const edit of edits) {
        expect(JSON.stringify(edit).length).toBeLessThan(256 * 1024);
        if (edit.value === null) this.rows.delete(edit.key);
        else this.rows.set(edit.key, overTheWire(edit) as Edit);
      }
    },
    get: async (_kind, key) => this.rows.get(key),
    list: async ({ prefix = "", after = "", limit }) =>
      [...this.rows.keys()]
        .filter((key) => key.startsWith(prefix) && key > after)
        .sort()
        .slice(0, limit)
        .flatMap((key) => this.rows.get(key) ?? []),
  };

  #reach(peer: string) {
    this.counts.requests += 1;
    const other = this.#campaign.members.find(({ id }) => id === peer);
    const running = other && !this.cutOff.has(other) ? other.#running : undefined;
    if (other === undefined || running === undefined) throw new Error("unreachable");
    return { other, server: running.reports.server, ended: running.ended.signal };
  }

  readonly #calls: ReportCalls = {
    summary: async (peer, query) => {
      const { other, server } = this.#reach(peer);
      const summary = server.summary(this.keys, query);
      return summary && overTheWire(other.summary(summary));
    },
    page: async (peer, query) => {
      const { other, server } = this.#reach(peer);
      const page = overTheWire(other.page(await server.page(this.keys, query)));
      this.counts.batches += page?.batches.length ?? 0;
      return page;
    },
  };

  readonly #wait: PeerCalls["json"] = async (peer, { path }, { signal }) => {
    const { server, ended } = this.#reach(peer);
    const state = new URL(path, "https://peer.invalid").searchParams.get("state") ?? "";
    const caller = { kind: "peer", nodeId: this.id, isTrusted: true } as const;
    const body = await waitFor(server)(caller, state, AbortSignal.any([signal, ended]));
    ended.throwIfAborted();
    return { status: 200, headers: {}, body };
  };
}

function threeMembers() {
  const campaign = new Campaign(3);
  return { campaign, owner: campaign.member(0), ann: campaign.member(1), bob: campaign.member(2) };
}

describe("exchange", () => {
  test("a late member has everything of a dead one when it has caught up, while the owner is away", async () => {
    const campaign = new Campaign(4);
    const [dead, relay, late] = [campaign.member(1), campaign.member(2), campaign.member(3)];
    await campaign.start(dead, relay);
    const sites = Array.from({ length: 300 }, (_, at) => `site-${at}.example`);
    for (const site of sites) await dead.append(site);
    dead.reports.publish(NAME, active("next.example"));
    await soon(() => relay.heard(dead)?.status).toEqual(active("next.example"));
    expect(relay.sitesOf(dead)).toEqual(sites);
    await dead.stop();
    await relay.stop();

    await campaign.start(relay, late);
    expect(late.reports.isCaughtUp(NAME)).toBe(false);
    await soon(() => late.reports.isCaughtUp(NAME)).toBe(true);
    expect(late.sitesOf(dead)).toEqual(sites);
    expect(late.heard(dead)?.status.state).toBe("active");
    expect(late.counts.batches).toBe(sites.length);
  });

  test.each(["cut off", "not invited"])("a member that was %s catches up before it works on new sites", async (how) => {
    const campaign = new Campaign(2);
    const [owner, ann] = [campaign.member(0), campaign.member(1)];
    if (how === "cut off") ann.cutOff.add(owner);
    else ann.ended = "uninvited";
    await campaign.start();
    await owner.append("a.example");
    await soon(() => ann.reports.isCaughtUp(NAME)).toBe(true);

    ann.cutOff.clear();
    ann.ended = undefined;
    campaign.version += 1;
    campaign.changed();
    expect(ann.reports.isCaughtUp(NAME)).toBe(false);
    await soon(() => ann.reports.isCaughtUp(NAME)).toBe(true);
    expect(ann.sitesOf(owner)).toEqual(["a.example"]);
  });

  test("a log grows in place, and at rest there are neither requests nor writes", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start();
    for (const one of campaign.members) one.reports.publish(NAME, active());
    await ann.append("a.example");
    await soon(() => owner.sitesOf(ann)).toHaveLength(1);
    const entries = owner.reports.logs(NAME, RUN).get(ann.id);
    await ann.append("b.example");
    await soon(() => entries).toHaveLength(2);
    const counts = () => JSON.stringify(campaign.members.map((one) => one.counts));
    await soon(async () => counts() === (await pause(1_000).then(counts))).toBe(true);
  });

  test("a lease is renewed through others without writes, and expires when its member stops", async () => {
    const { campaign, owner, ann } = threeMembers();
    campaign.leaseSeconds = 2;
    owner.cutOff.add(ann);
    await campaign.start();
    ann.reports.publish(NAME, active("a.example"));
    await soon(() => owner.counts.writes).toBe(1);
    const first = owner.heard(ann)?.heardMs ?? Number.NaN;
    await soon(() => owner.heard(ann)?.heardMs).toBeGreaterThan(first + 2_000);
    expect(owner.heard(ann)?.isLive).toBe(true);
    expect(owner.counts.writes).toBe(1);
    const seen: unknown[] = [];
    owner.reports.onChange(() => seen.push(owner.heard(ann)?.isLive));
    await ann.stop();
    await soon(() => seen.at(-1)).toBe(false);
  });

  test("a member that stops is silent long before its lease expires, and until it returns", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start();
    ann.reports.publish(NAME, active("a.example"));
    await soon(() => owner.heard(ann)).toMatchObject({ isLive: true, isSilent: false });
    await soon(() => owner.reports.isCaughtUp(NAME)).toBe(true);
    await ann.stop();
    await soon(() => owner.heard(ann)).toMatchObject({ isLive: true, isSilent: true });
    await ann.start();
    await soon(() => owner.heard(ann)?.isSilent).toBe(false);
  });

  test("a member that is heard only through others is silent when it has missed two renewals", async () => {
    const { campaign, owner, ann } = threeMembers();
    owner.cutOff.add(ann);
    await campaign.start();
    ann.reports.publish(NAME, active("a.example"));
    await soon(() => owner.reports.isCaughtUp(NAME) && owner.heard(ann)).toMatchObject({ isSilent: false });
    const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 301_000);
    const later = owner.heard(ann);
    clock.mockRestore();
    expect(later).toMatchObject({ isLive: true, isSilent: true });
  });

  test("members that claim a site at once know of each other when their claims are acknowledged", async () => {
    const { campaign, ann, bob } = threeMembers();
    await campaign.start();
    await soon(() => ann.reports.isCaughtUp(NAME) && bob.reports.isCaughtUp(NAME)).toBe(true);
    for (const one of [ann, bob]) one.reports.publish(NAME, active("a.example"));
    expect(ann.reports.isAcknowledged(NAME)).toBe(false);
    await soon(() => ann.reports.isAcknowledged(NAME)).toBe(true);
    expect(ann.heard(bob)?.status).toEqual(active("a.example"));
    expect(bob.heard(ann)?.status).toEqual(active("a.example"));
  });

  test("the others learn that a member has left, and it deletes its reports", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start();
    ann.reports.publish(NAME, active("b.example"));
    await ann.append("a.example");
    ann.hasJoined = false;
    campaign.changed();
    await soon(() => owner.heard(ann)?.status).toEqual({ ...active(), state: "left" });
    expect(owner.sitesOf(ann)).toEqual(["a.example"]);
    await ann.stop();
    await ann.start();
    expect(ann.rows.size).toBe(0);
  });

  test("the results of an archive that was uninvited reach a late member", async () => {
    const { campaign, owner, ann, bob } = threeMembers();
    await campaign.start(owner, ann);
    await ann.append("a.example");
    await soon(() => owner.sitesOf(ann)).toEqual(["a.example"]);
    campaign.invited = [owner, bob];
    campaign.changed();
    await bob.start();
    await soon(() => bob.sitesOf(ann)).toEqual(["a.example"]);
    const query = { owner: owner.id, campaign: NAME, id: ID };
    expect(owner.reports.server.summary(ann.keys, query)).toBeUndefined();
    expect(await owner.reports.server.page(ann.keys, { ...query, member: ann.id, run: RUN })).toBeUndefined();
  });

  test("a restored member recovers its log, and keeps what it has added meanwhile", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start(owner, ann);
    await ann.append("a.example");
    const backup = new Map(ann.rows);
    await ann.append("b.example");
    await soon(() => owner.sitesOf(ann)).toHaveLength(2);
    await Promise.all([owner.stop(), ann.stop()]);
    ann.rows = backup;
    await ann.start();
    await ann.append("c.example");
    await owner.start();
    for (const one of [owner, ann]) await soon(() => one.sitesOf(ann)).toEqual(["a.example", "b.example", "c.example"]);
  });

  test("a member that moves to another identity keeps its results", async () => {
    const { campaign, owner, ann, bob } = threeMembers();
    await campaign.start(owner, ann);
    ann.reports.publish(NAME, active("b.example"));
    await ann.append("a.example");
    await soon(() => owner.heard(ann)?.status.claims).toHaveLength(1);
    await ann.stop();
    const former = ann.id;
    ann.keys = newKeys();
    campaign.moves.set(former, ann.id);
    campaign.changed();
    await campaign.start(ann, bob);
    await ann.append("b.example");
    ann.reports.publish(NAME, active());
    for (const one of campaign.members) {
      await soon(() => one.sitesOf(ann)).toEqual(["a.example", "b.example"]);
      await soon(() => one.heard(ann)?.status).toEqual(active());
    }
  });

  test("the results of several former identities stay in the order of their reports", async () => {
    const { campaign, owner, ann } = threeMembers();
    const [present, ...former] = [newKeys(), newKeys(), newKeys()];
    const keys = [...former.toSorted((one, other) => (one.nodeId < other.nodeId ? 1 : -1)), present];
    await campaign.start(owner);
    for (const [at, next] of keys.entries()) {
      await ann.stop();
      for (const { nodeId } of keys.slice(0, at)) campaign.moves.set(nodeId, next.nodeId);
      ann.keys = next;
      campaign.changed();
      await campaign.start(ann);
      await ann.append(`${at}.example`);
      await soon(() => owner.sitesOf(ann)).toHaveLength(at + 1);
    }
    for (const one of [owner, ann]) expect(one.sitesOf(ann)).toEqual(["0.example", "1.example", "2.example"]);
  });

  test("the reports of a later identity count as later, also if the clock was set back", async () => {
    const { campaign, ann } = threeMembers();
    const nowMs = Date.now();
    const clock = vi.spyOn(Date, "now");
    onTestFinished(() => clock.mockRestore());
    for (const at of [0, 1]) {
      clock.mockReturnValue(nowMs - at * 10 * 86_400_000);
      await ann.start();
      await ann.append(`${at}.example`);
      ann.reports.publish(NAME, { ...active(), capacity: at });
      await ann.stop();
      const former = [...campaign.moves.keys(), ann.id];
      ann.keys = newKeys();
      for (const id of former) campaign.moves.set(id, ann.id);
    }
    clock.mockRestore();
    await ann.start();
    expect.soft(ann.sitesOf(ann)).toEqual(["0.example", "1.example"]);
    expect(ann.heard(ann)?.status.capacity).toBe(1);
  });

  test("a member whose clock was far ahead is heard again, also with the results of that time", async () => {
    const { campaign, owner, ann } = threeMembers();
    await ann.start();
    await ann.append("a.example");
    const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 365 * 86_400_000);
    onTestFinished(() => clock.mockRestore());
    for (const site of ["b.example", "c.example"]) await ann.append(site);
    ann.reports.publish(NAME, active("c.example"));
    await ann.stop();
    clock.mockRestore();

    await campaign.start(owner, ann);
    ann.reports.publish(NAME, active("d.example"));
    await soon(() => owner.heard(ann)?.status).toEqual(active("d.example"));
    expect(owner.sitesOf(ann)).toEqual(["a.example", "b.example", "c.example"]);
    await ann.append("d.example");
    await ann.stop();
    await ann.start();
    const sites = ["a.example", "b.example", "c.example", "d.example"];
    for (const one of [owner, ann]) await soon(() => one.sitesOf(ann)).toEqual(sites);
  });

  test("runs that are no longer kept are deleted, which makes room for later ones", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start(owner, ann);
    const runs = Array.from({ length: REPORT_LIMITS.runs }, (_, at) => RUN + at);
    for (const run of runs) await ann.reports.append(NAME, run, [result("a.example")]);
    await soon(() => owner.reports.runs(NAME)).toEqual(runs);
    await ann.reports.append(NAME, 2 * RUN, [result("a.example")]);
    ann.reports.publish(NAME, active());
    await soon(() => owner.heard(ann)).toBeDefined();
    expect(owner.reports.runs(NAME)).toEqual(runs);
    owner.reports.keepFrom(NAME, RUN + 2);
    await soon(() => owner.reports.runs(NAME)).toEqual([...runs.slice(2), 2 * RUN]);
    expect([...owner.rows.keys()].filter((key) => key.includes("/log/"))).toHaveLength(runs.length - 1);
  });

  test("batches are passed on from the store as they were signed, and a lost one is an error", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start(ann);
    const entry = { ...result("a.example"), ofLaterRelease: [1] };
    await ann.reports.append(NAME, RUN, [entry]);
    const query = { owner: owner.id, campaign: NAME, id: ID, member: ann.id, run: RUN };
    const page = () => ann.reports.server.page(owner.keys, query);
    expect(await page()).toMatchObject({
      batches: [{ report: { entries: [entry], delegation: ann.keys.delegation } }],
    });
    ann.rows.clear();
    await expect(page()).rejects.toThrow("no longer stored");
  });

  test("long lists and texts are fitted, and an invalid result is refused", async () => {
    const { campaign, owner, ann } = threeMembers();
    await campaign.start(owner, ann);
    const hashes = Array.from({ length: 9_000 }, (_, at) => hash("sha256", String(at)));
    const long = { ...result("a.example"), detail: `x${"\u{1F600}".repeat(400)}` };
    await ann.reports.append(NAME, RUN, [{ kind: "held", hashes }, long]);
    await soon(() => owner.sitesOf(ann)).toEqual(["a.example"]);
    const entries = arrayOf(owner.reports.logs(NAME, RUN).get(ann.id));
    expect(entries.flatMap((entry) => (entry.kind === "held" ? entry.hashes : []))).toEqual(hashes);
    await expect(ann.append("not a site")).rejects.toMatchObject({ code: "CAMPAIGN_INVALID" });
  });

  test("all members converge after restarts, lost folders and partitions", async () => {
    const at = fc.nat(3);
    const step = fc.record({ action: fc.constantFrom("append", "append", "stop", "restore", "cut"), at, other: at });
    const histories = await fc.sample(fc.array(step, { minLength: 25, maxLength: 40 }), { seed: 7, numRuns: 8 });
    await Promise.all(histories.map(converges));
  });
});

async function converges(steps: readonly { action: string; at: number; other: number }[]): Promise<void> {
  const campaign = new Campaign(4);
  await campaign.start();
  const backups = new Map<Member, Map<string, Edit>>();
  const mayBeLost = new Set<Member>();
  const appended = new Map(campaign.members.map((one) => [one, [] as string[]]));
  for (const [number, { action, at, other }] of steps.entries()) {
    const one = campaign.member(at);
    if (action === "append") {
      backups.set(one, new Map(one.rows));
      await one.start();
      await one.append(`site-${number}.example`);
      appended.get(one)?.push(`site-${number}.example`);
    } else if (action === "cut") one.cutOff.add(campaign.member(other));
    else await one.stop();
    if (action === "restore") {
      one.rows = new Map(other === 0 ? [] : backups.get(one));
      mayBeLost.add(one);
    }
    await pause(40);
  }
  for (const one of campaign.members) one.cutOff.clear();
  await campaign.start();
  const logsAt = (reader: Member) => campaign.members.map((one) => reader.sitesOf(one));
  await soon(() => new Set(campaign.members.map((one) => JSON.stringify(logsAt(one)))).size).toBe(1);
  for (const [one, sites] of appended) {
    const found = campaign.member(0).sitesOf(one);
    expect(found).toEqual(sites.filter((site) => !mayBeLost.has(one) || found.includes(site)));
  }
}

describe("dishonest members", () => {
  /** The relay offers these batches as a log, and the test ends when the owner has asked for them and gone on. */
  async function offered(make: (three: ReturnType<typeof threeMembers>) => readonly unknown[], signer?: string) {
    const three = threeMembers();
    const { campaign, owner, ann, bob } = three;
    const mark = `999999999-${"f".repeat(32)}`;
    bob.summary = (honest) => ({ ...honest, logs: [{ member: signer ?? ann.id, run: RUN, mark }] });
    const pages = [{ batches: [...make(three)], mark: `1-${"f".repeat(32)}` }];
    bob.page = () => pages.shift();
    // The page is sent once, and must go to the owner.
    ann.cutOff.add(bob);
    await campaign.start(bob, ann, owner);
    await soon(() => owner.reports.isCaughtUp(NAME)).toBe(true);
    return three;
  }

  test.each<[string, (three: ReturnType<typeof threeMembers>) => unknown, string]>([
    ["an altered batch", ({ ann }) => ({ ...ann.batch("a.example"), sig: ann.batch("b.example").sig }), "signature"],
    ["a batch in another's name", ({ ann, bob }) => bob.batch("a.example", { member: ann.id }), "another node"],
    ["a batch of another run", ({ ann }) => ann.batch("a.example", { run: 5 }), "another log"],
    ["a batch of another owner", ({ ann, bob }) => ann.batch("a.example", { owner: bob.id }), "another campaign"],
    ["a batch of an earlier campaign", ({ ann }) => ann.batch("a.example", { id: "2".repeat(32) }), "another campaign"],
    ["a batch from the future", ({ ann }) => ann.batch("a.example", { version: 8e15 }), "later than"],
    ["a huge batch", ({ ann }) => ann.batch("a.example", { more: "x".repeat(230_000) }), "too large"],
    ["a lone surrogate", ({ ann }) => ({ report: { ...ann.batch("a").report, x: "\ud800" }, sig: "" }), "malformed"],
    ["no batch", () => null, "malformed"],
  ])("%s is rejected", async (_name, make, reason) => {
    const { owner } = await offered((three) => [make(three)]);
    expect(owner.rejections).toEqual([expect.stringContaining(reason)]);
    expect(owner.rows.size).toBe(0);
  });

  test("a batch counts once however its signature is spelt, and unknown entries are ignored", async () => {
    const { owner, ann } = await offered(({ ann: signer }) => {
      const batch = signer.batch("", { entries: [{ kind: "later" }, result("<b>"), result("a.example")] });
      return [batch, { ...batch, sig: `${batch.sig}=` }];
    });
    expect(arrayOf(owner.reports.logs(NAME, RUN).get(ann.id))).toEqual([result("a.example")]);
  });

  test("a participant cannot introduce a signer", async () => {
    const { nodeId: member, delegation, serviceKey } = newKeys();
    const { owner } = await offered(
      ({ bob }) => [signBatch({ ...bob.batch("a.example").report, member, delegation }, serviceKey)],
      member,
    );
    expect(owner.rows.size).toBe(0);
  });

  test("a log takes nothing more when it is full", async () => {
    const { owner, ann } = await offered(({ ann: signer }) =>
      Array.from({ length: 50 }, (_, at) => signer.batch(`site-${at}.example`, { more: "x".repeat(200 * 1024) })),
    );
    expect(owner.sitesOf(ann)).toHaveLength(Math.floor(REPORT_LIMITS.logBytes / (201 * 1024)));
    expect(owner.refusals).toEqual(["its log of the run has reached the limit of 4 MiB for 0 approved sites"]);
  });

  test("sites bring room only when they are approved", async () => {
    const { campaign, owner, bob } = threeMembers();
    campaign.sites = SiteIndex.of(Array.from({ length: 1_000 }, (_, at) => ({ site: `site-${at}.example`, since: 2 })));
    const batches = Array.from({ length: 25 }, (_, at) =>
      bob.batch(`site-${at}.example`, { more: "x".repeat(204_800) }),
    );
    const packed = new PackedEntries(() => campaign.sites);
    const log = new BatchLog(packed);
    log.add(batches.map((batch) => packBatch(keyed(batch), packed)));
    bob.summary = (honest) => ({ ...honest, logs: [{ member: bob.id, run: RUN, mark: log.mark }] });
    bob.page = () => ({ batches, mark: `1-${"f".repeat(32)}` });
    await campaign.start(bob, owner);
    await soon(() => owner.refusals).toEqual([expect.stringContaining("for 0 approved sites")]);
    expect(owner.sitesOf(bob)).toHaveLength(20);
    campaign.approved = 2;
    campaign.changed();
    await soon(() => owner.sitesOf(bob)).toHaveLength(25);
  });

  test("a member that fills the logs of many runs is stopped at its share, and the others are not", {
    tags: ["full"],
  }, async () => {
    const campaign = new Campaign(8);
    const [owner, ann, bob] = [campaign.member(0), campaign.member(1), campaign.member(2)];
    const runs = Array.from({ length: REPORT_LIMITS.runs }, (_, at) => RUN + at);
    const more = "x".repeat(215 * 1024);
    const batchesOf = (run: number) => Array.from({ length: 19 }, (_, at) => bob.batch(`${at}.example`, { run, more }));
    const mark = `19-${"f".repeat(32)}`;
    const pages = runs.map((run) => () => ({ batches: batchesOf(run), mark }));
    const logs = runs.map((run) => ({ member: bob.id, run, mark }));
    bob.summary = (honest) => ({ ...honest, logs: logs.splice(0) });
    bob.page = () => pages.shift()?.();
    await campaign.start(bob, owner);
    await soon(() => owner.reports.isCaughtUp(NAME) && pages.length === 0).toBe(true);
    await soon(() => owner.sitesOf(bob, runs.at(-1)).length).toBeGreaterThan(0);
    expect(runs.flatMap((run) => owner.sitesOf(bob, run)).length * more.length).toBeLessThan(47 * 1024 ** 2);
    await ann.start();
    await ann.append("a.example");
    await soon(() => owner.sitesOf(ann)).toEqual(["a.example"]);
  });

  test("a forged or replayed status changes nothing", async () => {
    const { campaign, owner, ann, bob } = threeMembers();
    const signed = (by: Member, version: number, site: string) =>
      signStatus({ ...ann.header(version), status: active(site) }, by.keys.serviceKey);
    const statuses = [signed(ann, 2, "new.example"), signed(ann, 1, "old.example"), signed(bob, 3, "forged.example")];
    bob.summary = (honest) => ({ ...honest, statuses });
    await campaign.start(bob, owner);
    await soon(() => owner.rejections).toContainEqual(expect.stringContaining("signature"));
    expect(owner.heard(ann)?.status).toEqual(active("new.example"));
  });

  test("logs that got any batches in any order are equal after they have exchanged pages", async () => {
    const signer = new Campaign(1).member(0);
    // Several batches have each version.
    const signed = Array.from({ length: 300 }, (_, at) => signer.batch(`site-${at}.example`, { version: at % 90 }));
    const sites = SiteIndex.of([]);
    const packed = new PackedEntries(() => sites);
    const all = signed.map((batch) => packBatch(keyed(batch), packed));
    const byHash = new Map(all.map((batch) => [batch.hash, batch]));
    const pull = (to: BatchLog, from: BatchLog): void => {
      for (let reached: string[] = []; reached[0] !== from.mark;) {
        const { keys, mark } = from.pageAfter([...reached, ...to.marks()]);
        to.add(keys.flatMap((key) => byHash.get(key.hash) ?? []));
        reached = [mark];
      }
    };
    const logOf = (batches: typeof all): BatchLog => {
      const log = new BatchLog(packed);
      for (let at = 0; at < batches.length; at += 20) log.add(batches.slice(at, at + 20));
      return log;
    };
    const agree = fc.property(fc.shuffledSubarray(all), fc.shuffledSubarray(all), (some, others) => {
      const [one, other, both] = [logOf(some), logOf(others), logOf([...others, ...some])];
      pull(one, other);
      pull(other, one);
      for (const log of [one, other])
        expect([log.mark, log.bytes, arrayOf(log.entries)]).toEqual([both.mark, both.bytes, arrayOf(both.entries)]);
    });
    await fc.assert(agree, { seed: 7, numRuns: 25 });
  });
});
