import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { expect, onTestFinished, test } from "vitest";
import { world } from "../../../../../test/testkit/simulation/world.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { type Edit, Edits } from "../../../archive/edits/edits.ts";
import { signDelegation } from "../../../contract/identity/delegation.ts";
import { nodeIdOf } from "../../../contract/identity/node-id.ts";
import { literalId, sameId } from "../../../contract/identity/present-id.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { isRemovedBy, signGroupList, standingOf } from "../../../protocol/group-list.ts";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import { DocumentWaits } from "../../documents/document-tags.ts";
import { PeerWatches } from "../../documents/peer-watches.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { HeldGroup, ReceiveList } from "../interfaces.ts";
import { createExchange, type Exchange } from "./create-exchange.ts";

const NEVER = new AbortController().signal;
const GROUP = "heritage";
const GRACE_SECONDS = 100;

class Archive {
  static readonly all = new Map<string, Archive>();
  readonly id: string;
  readonly requests: string[] = [];
  status: MemberStatus = { space: 100, used: 1, available: 99, approved: [], collections: [], kept: [] };
  /** Changes what this archive responds. */
  tamper = (text: string): string => text;
  exchange!: Exchange;
  /** Aborts when it can no longer be reached. */
  down = new AbortController();
  readonly #rows = new Map<string, Edit>();
  readonly #signer;
  readonly #dataDir: string;
  #waits = new DocumentWaits();
  #components: Component[] = [];

  constructor(dataDir: string) {
    const [identity, service] = [generateKeyPairSync("ed25519").privateKey, generateKeyPairSync("ed25519")];
    const period = { notBefore: Date.now(), notAfter: Date.now() + 86_400_000 };
    this.#signer = { delegation: signDelegation(identity, service.publicKey, period), serviceKey: service.privateKey };
    this.id = nodeIdOf(createPublicKey(identity));
    this.#dataDir = dataDir;
    Archive.all.set(this.id, this);
  }

  get held() {
    return this.exchange.lists.get(GROUP);
  }

  healthOf({ id }: Archive): string {
    return this.exchange.statuses.presenceOf(GROUP, id).health;
  }

  statusOf({ id }: Archive) {
    return this.exchange.statuses.of(GROUP, id);
  }

  async list(...archives: readonly Archive[]): Promise<void> {
    const members = archives.map(({ id }) => ({ node_id: id, name: "", addresses: [] }));
    const previous = this.held?.signed.list ?? { name: GROUP, nonce: "0".repeat(32) };
    const signer = { ...this.#signer, nowMs: Date.now() };
    const signed = signGroupList(previous, { grace_seconds: GRACE_SECONDS, members }, signer);
    await this.exchange.lists.save(GROUP, { signed });
  }

  async start(): Promise<void> {
    const edits = new Edits({
      store: async (written) => {
        for (const edit of written) this.#rows.set(edit.key, JSON.parse(JSON.stringify(edit)) as Edit);
      },
      get: async () => undefined,
      list: async ({ kind }) => [...this.#rows.values()].filter((edit) => edit.kind === kind && edit.value !== null),
      ...{ isReplica: false, now: () => new Date() },
    });
    edits.cached("group-list");
    await edits.start(NEVER);
    [this.#waits, this.down] = [new DocumentWaits(), new AbortController()];
    const links = { json: this.#call, withoutSession: async () => undefined };
    this.exchange = createExchange({
      ...{ config: { dataDir: this.#dataDir }, services: { edits }, peers: { links } },
      documents: { watches: new PeerWatches(links, () => true), serve: (tags) => this.#waits.add(tags) },
      ...{ nodeId: () => this.id, presentId: sameId, logger: { warn: () => expect.unreachable() } },
    });
    const memberships = { all: () => this.#groups(), get: () => undefined, onChange: this.exchange.lists.onChange };
    const { stored, work } = this.exchange.connect({
      memberships,
      statusFor: () => this.status,
      receive: this.#receive,
    });
    this.#components = [stored, work];
    for (const component of this.#components) await component.start(NEVER);
  }

  async stop(): Promise<void> {
    for (const component of this.#components.toReversed()) await component.stop(NEVER);
    this.down.abort();
  }

  #groups(): readonly HeldGroup[] {
    if (this.held === undefined) return [];
    const { id, members, grace_seconds: graceSeconds } = this.held.signed.list;
    const flags = { addresses: [], isApproved: true, isBlocked: false, isRemoved: false };
    const others = members.flatMap(({ node_id }) =>
      node_id === this.id ? [] : { nodeId: literalId(node_id), ...flags },
    );
    const state = this.held.removedBy ? "Removed" : "Member";
    return [{ setting: { name: GROUP, space: 100 }, state, id, graceSeconds, successors: [], members: others }];
  }

  readonly #receive: ReceiveList = async (group, _from, received) => {
    const { held } = this;
    const head = "signed" in received ? received.signed.list : received.notice.notice;
    if (held === undefined || standingOf(head, held.signed.list, sameId) !== "newer") return;
    if ("signed" in received) await this.exchange.lists.save(group, received);
    else if (isRemovedBy(received.notice, [this.id]))
      await this.exchange.lists.save(group, { ...held, removedBy: received.notice });
  };

  readonly #call: PeerCalls["json"] = async (id, { path }, { signal }) => {
    const peer = Archive.all.get(id) as Archive;
    const { pathname, searchParams } = new URL(path, "https://peer.invalid");
    const query = Object.fromEntries(searchParams);
    const caller = { kind: "peer", nodeId: this.id, isTrusted: false } as const;
    const ended = AbortSignal.any([signal, peer.down.signal, this.down.signal]);
    this.requests.push(pathname);
    ended.throwIfAborted();
    const routes: Record<string, () => unknown> = {
      "/documents/wait": () => peer.#waits.next(caller, query["state"] ?? "", ended),
      "/groups/list": () => peer.exchange.server.list(caller, query),
      "/groups/status": () => peer.exchange.server.status(caller, query["id"] ?? ""),
    };
    const body = await routes[pathname]?.();
    ended.throwIfAborted();
    if (body === undefined) return { status: 404, headers: {}, body };
    return { status: 200, headers: {}, body: JSON.parse(peer.tamper(JSON.stringify(body))) as unknown };
  };
}

/** `a` coordinates `b` and `c`. */
async function group() {
  const started = new AsyncDisposableStack();
  onTestFinished(() => started.disposeAsync());
  const archive = async () => {
    const one = new Archive(started.use(await tempDir("exchange")).path);
    await one.start();
    started.defer(() => one.stop());
    return one;
  };
  const advance = async (seconds: number) => {
    for (let left = seconds * 2; left > 0; left -= 1) await world.skip("0.5s", "0s");
  };
  const [a, b, c, stranger] = [await archive(), await archive(), await archive(), await archive()];
  await a.list(a, b, c);
  for (const member of [b, c]) {
    const received = await member.exchange.fetchList(a.id, { name: GROUP }, NEVER);
    await member.exchange.lists.save(GROUP, received && "signed" in received ? received : expect.unreachable());
  }
  await advance(5);
  return { a, b, c, stranger, advance };
}

test("members pass a list on, a removed one learns only that, and a stranger nothing", async () => {
  const { a, b, c, stranger, advance } = await group();
  expect(await stranger.exchange.fetchList(a.id, { name: GROUP }, NEVER)).toBeUndefined();
  await c.stop();
  await a.list(a, b, stranger);
  await advance(2);
  await a.stop();
  b.status = { ...b.status, site: "secret" };
  b.exchange.statusChanged();
  await c.start();
  await advance(5);
  expect(b.held?.signed.sig).toBe(a.held?.signed.sig);
  expect(c.held?.removedBy?.notice.version).toBe(a.held?.signed.list.version);
  expect(JSON.stringify([c.held, c.statusOf(b)])).not.toMatch(new RegExp(`${stranger.id}|secret`));

  await a.start();
  await a.list(a, b, c);
  await advance(10);
  expect([c.held?.removedBy, c.statusOf(b)?.site, a.healthOf(c)]).toEqual([undefined, "secret", "connected"]);
});

test("changes of state arrive at once, numbers of bytes rarely, and idle members ask nothing", async () => {
  const { a, b, advance } = await group();
  b.requests.length = 0;
  await advance(90);
  expect(b.requests).toEqual([]);
  for (let used = 2; used <= 60; used += 1) {
    a.status = { ...a.status, used };
    a.exchange.statusChanged();
    await advance(1);
  }
  expect(b.requests.filter((path) => path === "/groups/status").length).toBeLessThanOrEqual(3);
  await advance(62);
  expect(b.statusOf(a)?.used).toBe(60);
  a.status = { ...a.status, departure: "leaving" };
  a.exchange.statusChanged();
  await advance(1);
  expect(b.statusOf(a)?.departure).toBe("leaving");
});

test("a member is lost after the grace period, counted only while this archive runs and reaches others", async () => {
  const { a, b, c, advance } = await group();
  await c.stop();
  await advance(60);
  await a.stop();
  await advance(200);
  // It has reached nobody since `a` stopped.
  expect([b.healthOf(a), b.healthOf(c)]).toEqual(["away", "away"]);
  await a.start();
  expect([a.healthOf(b), a.healthOf(c), a.statusOf(c)]).toEqual(["unknown", "away", c.status]);
  const heard: string[] = [];
  a.exchange.statuses.onChange(() => heard.push(a.healthOf(c)));
  await advance(30);
  expect([a.healthOf(b), a.healthOf(c)]).toEqual(["connected", "away"]);
  await advance(15);
  expect(heard.at(-1)).toBe("lost");
  await c.start();
  await advance(6);
  expect([a.healthOf(c), b.healthOf(c)]).toEqual(["connected", "connected"]);
});

test("an invalid list or status is not taken, and unknown members of a status are dropped", async () => {
  const { a, b, c, advance } = await group();
  const before = b.held;
  await c.stop();
  a.tamper = (text) => text.replace('"grace_seconds":100', '"grace_seconds":1').replace('"used":2', '"used":-2');
  a.status = { ...a.status, used: 2, site: "new" };
  await a.list(a, b);
  await advance(5);
  expect([b.held === before, b.statusOf(a)?.site, b.healthOf(a)]).toEqual([true, undefined, "away"]);
  a.tamper = (text) => text.replace('"used":2', '"used":2,"padding":"x"');
  await advance(6);
  expect([b.held?.signed.sig, b.statusOf(a)]).toEqual([a.held?.signed.sig, a.status]);
});
