/** When a file that was left to other nodes is fetched again. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { noEvidence } from "../../../../../test/testkit/components/no-evidence.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { ReportedTarget } from "../report.ts";
import { DueFiles } from "../target/due-files.ts";
import { TargetFiles } from "../target/target-files.ts";
import { WantedStore } from "../wanted/store.ts";
import { CopyPlacement, type CopyPlacementParts } from "./copy-placement.ts";
import { type PlacedFilesParts, reviewStandingBy } from "./placed-files.ts";
import type { CopyCounts } from "./placement.ts";

const A = "a".repeat(64);
const B = "b".repeat(64);
const HASH = "f".repeat(64);
const POLICY = {
  name: "counting",
  intervalSeconds: 1,
  replication: { minCopies: 2, targetCopies: 3, maxCopies: 3 },
};

function deciding({ place }: CopyPlacement, counts: CopyCounts): PlacedFilesParts {
  return { decide: (items) => place("web", items, counts), nowMs: () => Date.now() };
}

test.each<[how: string, ends: (peer: TargetFiles) => Promise<void>]>([
  ["withdraw it", (peer) => peer.drop([HASH], true)],
  ["do not list it when all is compared", (peer) => peer.replace("e:2", 0, [])],
])("peers that promised to keep a file count before their lists are read again, until they %s", async (_how, ends) => {
  await using dir = await tempDir("copy-placement");
  await using closing = new AsyncDisposableStack();
  const store = closing.adopt(new WantedStore(join(dir.path, "sync.db"), () => expect.unreachable()), (one) =>
    one.close(),
  );
  const pairs = await store.load(
    [A, B].map((peer) => ({ peer, collection: "web" })),
    AbortSignal.timeout(30_000),
  );
  const planned = [A, B].map((peer) => ({ policy: POLICY, peer, collection: "web", isNamed: false }));
  const targets = planned.map((one) => ({ planned: one, isKnown: true, report: () => ({ state: "Synced" }) }));
  const site = (nodeId: string) => ({ nodeId, freeBytes: 1, group: nodeId, answers: true, isTrusted: true });
  const placement = new CopyPlacement({
    store,
    evidence: noEvidence,
    custodyOf: () => undefined,
    heldOf: async () => new Set(),
    monotonicMs: () => performance.now(),
    sites: { own: async () => site("c".repeat(64)), of: site },
    targets: () => targets as unknown as readonly ReportedTarget[],
  } as unknown as CopyPlacementParts);
  const [atA, atB] = [A, B].map((peer) => {
    const pair = pairs.find((one) => one.peer === peer);
    if (pair === undefined) throw new Error("both pairs are remembered");
    return new TargetFiles(store, pair);
  }) as [TargetFiles, TargetFiles];
  const toCopy = async () =>
    new DueFiles({ files: atA, random: () => 0, ...deciding(placement, POLICY.replication) }).next(false);

  await store.call("freed", { collection: "web", hash: HASH, size: 5, atMs: 0, holders: [A, B] });
  await atA.takePage("e:1", 0, [{ hash: HASH, size: 5, filename: undefined, reason: "queued" }]);
  expect(await toCopy()).toEqual([]);
  await ends(atB);
  expect(await toCopy()).toMatchObject([{ hash: HASH }]);
});

test("a file stops standing by once it has enough copies, and its wait is not restarted before", async () => {
  await using dir = await tempDir("copy-placement");
  await using closing = new AsyncDisposableStack();
  const store = closing.adopt(new WantedStore(join(dir.path, "sync.db"), () => expect.unreachable()), (one) =>
    one.close(),
  );
  const planned = [A, B].map((peer) => ({ policy: POLICY, peer, collection: "web", isNamed: false }));
  const pairs = await store.load(planned, AbortSignal.timeout(30_000));
  const [atA, atB] = pairs.map((pair) => new TargetFiles(store, pair)) as [TargetFiles, TargetFiles];
  const targets = planned.map((one) => ({ planned: one, isKnown: true, report: () => ({ state: "Synced" }) }));
  const site = (nodeId: string, freeBytes = 1e15) => ({ nodeId, freeBytes, group: nodeId, isTrusted: true });
  const placement = new CopyPlacement({
    store,
    evidence: noEvidence,
    custodyOf: () => undefined,
    heldOf: async () => new Set(),
    monotonicMs: () => performance.now(),
    sites: { own: async () => site("c".repeat(64), 1), of: site },
    targets: () => targets,
  } as unknown as CopyPlacementParts);
  const counts = { minCopies: 2, targetCopies: 2, maxCopies: 2 };
  const listed = [{ hash: HASH, size: 5, filename: undefined, reason: "queued" } as const];
  await atA.takePage("e:1", 0, listed);
  expect(await new DueFiles({ files: atA, random: () => 0, ...deciding(placement, counts) }).next(false)).toEqual([]);
  const waiting = await atA.standingBy("", 9);
  expect(waiting).toHaveLength(1);
  await reviewStandingBy(atA, deciding(placement, counts));
  expect(await atA.standingBy("", 9)).toEqual(waiting);

  // The other peer's list is read while the decision to stand by is being stored.
  await atB.takePage("e:1", 0, listed);
  await atA.place(waiting.map((item) => ({ item, ...item })));
  await reviewStandingBy(atA, deciding(placement, counts));
  expect([...atA.counts]).toEqual([["placed-elsewhere", 1]]);
});
