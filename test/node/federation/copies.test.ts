/**
 * Three real nodes keep as many copies of each file as their policy requires.
 *
 * @module-tag full
 */
import { afterEach, expect, test } from "vitest";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import type { PolicyRow } from "../../../node/src/features/federate/sync-policies/policy-rows.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import {
  SYNC_TIMEOUT_MS,
  type SyncNode,
  startSyncProcess,
  stopNodes,
  upload,
} from "../../testkit/federation/sync-nodes.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const FILES = 8;

afterEach(stopNodes);

/**
 * Nodes that all added each other and sync with the same policy. The first has the files beforehand, because nodes
 * that learn of a file at different times may make one copy too many.
 */
async function counting(
  replication: { minCopies: number; targetCopies: number; maxCopies: number },
  files: readonly SampleFile[],
) {
  const nodes = await Promise.all([startSyncProcess(), startSyncProcess(), startSyncProcess()]);
  for (const one of nodes) {
    for (const { node } of nodes.filter((other) => other !== one)) {
      await one.ask("peer-add", { endpoint: federationUrl(node.url) ?? "", nodeId: node.nodeId });
    }
  }
  const isMet = async (one: SyncNode) => (await one.ask("peer-list", {})).every(({ state }) => state === "alive");
  const areMet = async () => (await Promise.all(nodes.map(isMet))).every(Boolean);
  await waitUntil("all to have met", areMet, { deadlineMs: SYNC_TIMEOUT_MS });
  for (const [at, file] of files.entries()) await upload(nodes[0] as SyncNode, file, `${at}.warc.gz`);
  for (const one of nodes) await one.ask("policy-add", { name: "counting", intervalSeconds: 1, replication });
  return nodes;
}

const hashesAt = async ({ node }: SyncNode) => {
  await using archive = new NodeArchive(node);
  return await archive.hashes();
};

const mapIs = (at: SyncNode, map: object) =>
  expect.poll(() => at.ask("copies-show", { collection: "default" }), { timeout: SYNC_TIMEOUT_MS }).toMatchObject(map);

/** Waits until every node has either each file or a reason why others have it. */
async function placed(nodes: readonly SyncNode[], files: readonly SampleFile[]): Promise<ReadonlyMap<string, number>> {
  let seen: readonly (readonly PolicyRow[])[] = [];
  const isPlaced = async () => {
    seen = await Promise.all(nodes.map((one) => one.ask("policy-list", {})));
    const held = await Promise.all(nodes.map(hashesAt));
    const copies = new Map(files.map(({ sha256 }) => [sha256, held.filter((at) => at.includes(sha256)).length]));
    const isQuiet = seen.flat().every(({ missing }) => missing.every(({ reason }) => reason === "placed-elsewhere"));
    return isQuiet && [...copies.values()].every((count) => count >= 2) ? copies : undefined;
  };
  return waitUntil("all files to be placed", isPlaced, { deadlineMs: SYNC_TIMEOUT_MS }).catch((error: unknown) => {
    throw new Error(JSON.stringify(seen), { cause: error });
  });
}

test("each file gets two copies on its assigned nodes, and the third node reports where they are", async () => {
  const files = Array.from({ length: FILES }, (_, at) => sampleFile({ name: `copy${at}`, pages: 1 }));
  const nodes = await counting({ minCopies: 1, targetCopies: 2, maxCopies: 3 }, files);
  const copies = await placed(nodes, files);
  expect([...copies.values()]).toEqual(files.map(() => 2));
  const left = await Promise.all(
    nodes.slice(1).map((one) => one.metric('archivestream_sync_missing_files{reason="placed-elsewhere"}')),
  );
  expect(left.reduce((sum, count) => sum + count, 0)).toBeGreaterThanOrEqual(FILES);

  // A file is uploaded to a node that already has a copy of it.
  const [second, third] = (await Promise.all(nodes.slice(1).map(hashesAt))) as [readonly string[], readonly string[]];
  const [receiver, sent] = second.length > 0 ? [nodes[1], second[0]] : [nodes[2], third[0]];
  await using archive = new NodeArchive((receiver as SyncNode).node);
  expect((await archive.upload(files.find(({ sha256 }) => sha256 === sent)?.bytes ?? Buffer.alloc(0))).status).toBe(
    200,
  );

  const fewer = { name: "counting", intervalSeconds: 1, replication: { minCopies: 1, targetCopies: 1, maxCopies: 1 } };
  for (const one of nodes) {
    await one.ask("policy-remove", { name: "counting" });
    await one.ask("policy-add", fewer);
  }
  const held = async () => (await Promise.all(nodes.map(hashesAt))).map((hashes) => hashes.toSorted().join());
  // A file that was uploaded to a node stays there regardless of policies.
  const uploaded = nodes.map((one) => {
    if (one === nodes[0])
      return files
        .map(({ sha256 }) => sha256)
        .toSorted()
        .join();
    return one === receiver ? sent : "";
  });
  await waitUntil("all other copies to go", async () => (await held()).join(" ") === uploaded.join(" "), {
    deadlineMs: SYNC_TIMEOUT_MS,
  });
});

test("a copy is freed once enough peers promise to keep theirs, and comes back when one of them withdraws it", async () => {
  const file = sampleFile({ name: "freed", pages: 1 });
  const contested = sampleFile({ name: "contested", pages: 1 });
  const replication = { minCopies: 2, targetCopies: 3, maxCopies: 3 };
  const [a, b, c] = (await counting(replication, [file, contested])) as [SyncNode, SyncNode, SyncNode];
  const all = [a, b, c];
  const hash = file.sha256;
  const holding = async (of = hash) => (await Promise.all(all.map(hashesAt))).filter((at) => at.includes(of)).length;
  const isSpread = async () => (await holding()) === 3 && (await holding(contested.sha256)) === 3;
  await waitUntil("three copies of each", isSpread, { deadlineMs: SYNC_TIMEOUT_MS });

  // Concurrently: at most one of them finds two others that promise to keep it.
  const tries = all.map((one) => one.ask("free", { collection: "default", hash: contested.sha256 }));
  const freed = (await Promise.allSettled(tries)).filter(({ status }) => status === "fulfilled").length;
  expect(freed).toBeLessThanOrEqual(1);
  expect(await holding(contested.sha256)).toBe(3 - freed);

  const { stdout } = await runCommandInProcess("free", hash, "--json", "--data", a.dataDir);
  const { holders } = JSON.parse(stdout) as { holders: readonly string[] };
  // Scripts read node ids from these tables.
  const listed = await runCommandInProcess("freed", "--data", a.dataDir);
  expect(listed.stdout).toContain(`  ${holders.join(" ")}\n`);
  expect(listed.stderr).toContain(`${b.node.nodeId} is `);
  expect((await runCommandInProcess("policy", "list", "--data", a.dataDir)).stdout).toContain(b.node.nodeId);
  expect([...holders].sort()).toEqual([b.node.nodeId, c.node.nodeId].sort());
  const told = async () => (await a.ask("freed", {})).filter((one) => one.hash === hash);
  expect(await told()).toMatchObject([{ collection: "default", hash, size: file.bytes.length, holders }]);
  for (const one of [b, c]) await expect(one.ask("free", { collection: "default", hash })).rejects.toThrow("promised");

  const looks = () => a.metric('archivestream_sync_runs_total{result="synced"}');
  const before = await looks();
  await waitUntil("some more looks", async () => (await looks()) >= before + 4, { deadlineMs: SYNC_TIMEOUT_MS });
  expect([await holding(), (await hashesAt(a)).includes(hash)]).toEqual([2, false]);
  // The freed file stays in the copy map.
  await mapIs(a, { summary: { state: "Enough", files: 2, fewestCopies: 2 } });
  // An owner can always withdraw a file permanently. Then there are too few copies.
  await b.ask("withdraw", { collection: "default", hash, erase: true });
  await waitUntil("the copy to come back", async () => (await hashesAt(a)).includes(hash), {
    deadlineMs: SYNC_TIMEOUT_MS,
  });
  expect([await holding(), await told()]).toEqual([2, []]);
});
