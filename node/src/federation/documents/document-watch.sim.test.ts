import { expect, onTestFinished, test } from "vitest";
import { world } from "../../../../test/testkit/simulation/world.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import { DocumentTags, DocumentWaits, waitFor } from "./document-tags.ts";
import { DocumentWatch } from "./document-watch.ts";
import { cursorOf, PeerWatches } from "./peer-watches.ts";

const CALLER = { kind: "peer", nodeId: "follower", isTrusted: true } as const;
const NAMES = Array.from({ length: 200 }, (_, at) => `c${at}`);

class Peer {
  readonly versions = new Map<string, number>();
  readonly tags = new DocumentTags(() => Array.from(this.versions, (entry) => entry.join(" ")));
  readonly waits = new DocumentWaits();
  down = new AbortController();

  constructor(names: readonly string[]) {
    this.waits.add(this.tags);
    for (const name of names) this.change(name);
  }

  change(name: string): void {
    this.versions.set(name, (this.versions.get(name) ?? 0) + 1);
    this.tags.changed();
  }
}

/** Follows all documents of `owner`. The holder has the first one. */
function following(hasTags: boolean) {
  const peers = { owner: new Peer(NAMES), holder: new Peer(["c0"]), other: new Peer([]) };
  const counts = { pulls: 0, polls: 0, calls: 0 };
  const reach = (id: string): Peer => {
    const peer = peers[id as keyof typeof peers];
    peer.down.signal.throwIfAborted();
    return peer;
  };
  const json: PeerCalls["json"] = async (id, { path }, { signal }) => {
    counts.polls += 1;
    const { pathname, searchParams } = new URL(path, "https://peer.invalid");
    const { waits, tags, down } = reach(id);
    expect(pathname).toBe(hasTags ? "/documents/wait" : "/mirrors/wait");
    const next = hasTags ? waits.next : waitFor(tags);
    const body = await next(CALLER, searchParams.get("state") ?? "", AbortSignal.any([signal, down.signal]));
    down.signal.throwIfAborted();
    return { status: 200, headers: {}, body };
  };
  const watches = new PeerWatches({ json }, () => hasTags);
  const held = new Map<string, number>();
  const all = NAMES.map(
    (name) =>
      new DocumentWatch({
        ...{ watches, owner: () => "owner", candidates: () => ["holder", "other"] },
        changed: () => void counts.calls++,
        pull: async (id) => {
          counts.pulls += 1;
          const { versions, tags } = reach(id);
          const version = versions.get(name);
          if (version === undefined) return { state: "not-offered" };
          held.set(name, version);
          const { state, tag } = tags.cursorFor(CALLER, `${name} ${version}`);
          return {
            state: "current",
            local: name,
            cursor: cursorOf({ state, ...(hasTags && { tag }) }, "/mirrors/wait"),
          };
        },
      }),
  );
  const stopped = new AbortController();
  const running = all.map((watch) => watch.run(AbortSignal.any([stopped.signal])));
  onTestFinished(async () => {
    stopped.abort();
    await Promise.all(running);
  });
  /** @returns what happened meanwhile */
  const advance = async (seconds: number) => {
    Object.assign(counts, { pulls: 0, polls: 0, calls: 0 });
    for (let left = seconds; left > 0; left -= 1) await world.skip("1s", "0s");
    return { ...counts };
  };
  return { peers, all, held, advance };
}

test("nothing happens while nothing changes, and only a changed document is requested", async () => {
  const { peers, held, advance } = following(true);
  await advance(3);
  expect(await advance(120)).toEqual({ pulls: 0, polls: 0, calls: 0 });
  peers.owner.change("c7");
  expect(await advance(3)).toEqual({ pulls: 1, polls: 1, calls: 1 });
  expect(held.get("c7")).toBe(2);
});

test("a lost owner is retried once for all documents, and holders are asked again only when they have news", async () => {
  const { peers, all, held, advance } = following(true);
  await advance(3);
  peers.owner.down.abort();
  await advance(10);
  expect([all[0]?.owner?.state, all[0]?.holders.length, all[1]?.holders.length]).toEqual(["unreachable", 1, 0]);
  const idle = await advance(120);
  expect([idle.pulls, idle.calls, idle.polls <= 40]).toEqual([0, 0, true]);

  peers.holder.change("c1");
  await advance(3);
  expect(all[1]?.holders).toEqual([{ nodeID: "holder", collection: "c1" }]);

  peers.owner.down = new AbortController();
  peers.owner.change("c9");
  await advance(6);
  expect([held.get("c9"), all.every(({ owner }) => owner?.state === "current"), all[0]?.holders]).toEqual([
    2,
    true,
    [],
  ]);
});

test("a peer without tags is followed with one long poll of its own route", async () => {
  const { peers, held, advance } = following(false);
  await advance(3);
  expect((await advance(60)).pulls).toBe(0);
  peers.owner.change("c7");
  expect((await advance(3)).polls).toBe(1);
  await expect.poll(() => held.get("c7"), { timeout: 1_000 }).toBe(2);
});
