/** Partial downloads are kept while a peer is suspended or blocked, and deleted when no policy wants them. */
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test, vi } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import type { FederationDocument } from "../../../contract/documents/documents.ts";
import { policyLines } from "../report.ts";
import { MIGRATIONS, wantedQueries } from "../wanted/queries.ts";
import type { PlannedTarget } from "./plan.ts";
import { PolicyFollower } from "./policy-follower.ts";
import { Puller, type PullerDeps } from "./puller.ts";

const HASH = "f".repeat(64);
const PEER = "a".repeat(64);
const POLICY = { name: "copies", intervalSeconds: 1 };
const PLAN: PlannedTarget = { policy: POLICY, peer: PEER, collection: "web", isNamed: false };

test("a partial file of a suspended peer is kept and reported until the peer is removed", async () => {
  await using dir = await tempDir("puller");
  const folder = join(dir.path, "transfers");
  using database = new DatabaseSync(":memory:");
  for (const migration of MIGRATIONS) database.exec(migration);
  const queries = wantedQueries(database);
  const [pair] = queries.load([PLAN]);
  const item = { hash: HASH, size: 9, filename: undefined, reason: "queued" } as const;
  queries.page({ pair: pair?.id ?? 0, cursor: "e:1", held: 2, items: [item] });
  await mkdir(folder);
  await writeFile(join(folder, `${HASH}.part`), "begun");
  const store = {
    load: async (pairs: readonly PlannedTarget[]) => queries.load(pairs),
    call: async (name: "wanted", input: readonly string[]) => queries[name](input),
  };
  const clocks = { nowMs: () => 0, monotonicMs: () => 0, random: () => 0 };
  const puller = new Puller({
    ...clocks,
    store,
    folder,
    items: { claim: () => new DisposableStack() },
    isBanned: () => false,
    isRequested: () => false,
    meterOf: () => ({}),
  } as unknown as PullerDeps);
  let peers = [{ nodeID: PEER, endpoints: [], suspend: true }];
  const source = {
    federation: () => ({ peers, policies: [POLICY] }) as unknown as FederationDocument,
    nodeId: () => "b".repeat(64),
    collections: () => [{ name: "web", access: "Public" as const, embargoSeconds: 0, exclude: [] }],
    logger: { error: () => {} },
    onSettingsChange: vi.fn<(listener: () => void) => void>(),
  };
  const idle = { follow: async () => {}, stop: async () => {} };
  const follower = new PolicyFollower(source, { policies: puller, announcements: idle, dryRuns: idle });

  follower.start();
  await waitUntil("the suspended target", () => puller.suspended.length > 0, { deadlineMs: 20_000 });
  expect(await readdir(folder)).toEqual([`${HASH}.part`]);
  const missing = [{ hash: HASH, reason: "refused" }];
  expect(await policyLines(puller.suspended)).toMatchObject([{ peer: PEER, wanted: 3, held: 2, missing }]);

  peers = [];
  source.onSettingsChange.mock.lastCall?.[0]();
  await waitUntil("the part file to be deleted", async () => (await readdir(folder)).length === 0, {
    deadlineMs: 20_000,
  });
  await follower.stop();
});
