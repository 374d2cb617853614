/** @module-tag system */
import { copyFile, rm, writeFile } from "node:fs/promises";
import { expect, onTestFinished, test } from "vitest";
import {
  hashOf,
  type MappedArchive,
  MappedArchives,
} from "../../../../test/testkit/components/copy-maps-in-process.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { CopyMap } from "../../contract/reports/copy-map.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { COPY_LISTS } from "../../protocol/copy-lists.ts";

const NEVER = new AbortController().signal;
const POLL = { timeout: 60_000, interval: 50 };
const SLOW = { timeout: 180_000 };

async function archives(): Promise<MappedArchives> {
  const folder = await tempDir("copy-map");
  const network = new MappedArchives(folder.path);
  onTestFinished(async () => {
    await network[Symbol.asyncDispose]();
    await folder[Symbol.asyncDispose]();
  });
  return network;
}

/** The state, and the number of files by their number of copies. */
const levelsOf = ({ summary, verified }: CopyMap) => ({
  state: summary.state,
  ...Object.fromEntries(verified.map(({ copies, files }) => [copies, files])),
});
const expectLevels = (at: MappedArchive, levels: object) =>
  expect.poll(async () => levelsOf(await at.map()), POLL).toEqual(levels);
const expectHolder = (at: MappedArchive, { nodeId }: MappedArchive, holder: object) =>
  expect.poll(async () => (await at.map()).holders.find((one) => one.nodeId === nodeId), POLL).toMatchObject(holder);

test("the owner finds its mirrors, and follows their copies through damage, freeing and withdrawal", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 3 } }).add([1, 2, 3]);
  const [b, c] = [network.mirror("b", owner).add([1, 2, 3]), network.mirror("c", owner).add([1, 2])];
  await Promise.all([owner.start(), b.start()]);
  await expectLevels(owner, { state: "Unattainable", 2: 3 });
  await c.start();
  await expectLevels(owner, { state: "TooFew", 2: 1, 3: 2 });
  await expectHolder(owner, c, { collection: "c", state: "current", verified: { files: 2, bytes: 2_000 } });
  expect(await owner.service.files("news", { onlyAtRisk: true, limit: 10 }, NEVER)).toMatchObject({
    files: [{ hash: hashOf(3), verifiedBy: [owner.nodeId, b.nodeId] }],
  });
  c.add([3]);
  await expect.poll(() => owner.service.summaries(), POLL).toMatchObject([{ state: "Enough", fewestCopies: 3 }]);

  b.rotten.add(hashOf(1));
  expect((await owner.service.verify("news", NEVER))?.accepted).toHaveLength(3);
  await expectHolder(owner, b, { verification: { state: "done", checked: { files: 3 }, damagedFiles: 1 } });
  expect(levelsOf(await owner.map())).toEqual({ state: "TooFew", 2: 1, 3: 2 });
  await expectHolder(owner, c, { audits: { confirmed: { files: 3 }, failedFiles: 0 } });
  b.repair(1);
  c.freed.add(hashOf(2));
  c.add([-2]);
  owner.add([-3]);
  await expectLevels(owner, { state: "TooFew", 2: 1, 3: 1 });
  await expectLevels(b, { state: "NoMinimum", 2: 2 });

  network.dead.add(owner.nodeId);
  await expectLevels(b, { state: "NoMinimum", 1: 2 });
  await expectHolder(b, owner, { isOwner: true, state: "unreachable", claimed: { files: 2 } });
});

test("a holder that is rolled back or emptied is read again, and one that restarts is not", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1, 2, 3]);
  const b = network.mirror("b", owner).add([1]);
  await network.start();
  await expectLevels(owner, { state: "TooFew", 1: 2, 2: 1 });
  await expectLevels(b, { state: "NoMinimum", 1: 2, 2: 1 });
  await b.stop();
  await copyFile(b.file, `${b.file}.old`);
  network.traffic.length = 0;
  await b.add([2]).start();
  await expectLevels(owner, { state: "TooFew", 1: 1, 2: 2 });
  expect(network.traffic.reduce((sum, { entries }) => sum + entries, 0)).toBe(1);

  // The same position of its list is now used for another file.
  await b.stop();
  await copyFile(`${b.file}.old`, b.file);
  b.journal = [1, 3];
  await b.start();
  const atRisk = async () => (await owner.service.files("news", { onlyAtRisk: true, limit: 9 }, NEVER))?.files;
  await expect.poll(atRisk, POLL).toMatchObject([{ hash: hashOf(2) }]);

  // Only the catalog is replaced.
  await b.stop();
  Object.assign(b, { journal: [2], epoch: "second" });
  await b.start();
  await expectLevels(owner, { state: "TooFew", 1: 2, 2: 1 });

  await owner.stop();
  await writeFile(owner.file, "not a database, but long enough to be read as one");
  await owner.start();
  network.skippedMs += COPY_LISTS.confirmationMs;
  await expectLevels(owner, { state: "TooFew", 1: 2, 2: 1 });
});

test("verifications are renewed without sending lists, and audits expose a careless holder", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1, 2]);
  const b = network.mirror("b", owner).add([1, 2]);
  await network.start();
  await expectLevels(owner, { state: "Enough", 2: 2 });
  await expectLevels(b, { state: "NoMinimum", 2: 2 });
  network.traffic.length = 0;
  network.skippedMs += 40 * DAY_MS;
  const sinceMs = async () => Date.parse((await b.map()).holders[0]?.allVerifiedSince ?? "");
  await expect.poll(sinceMs, POLL).toBeGreaterThan(Date.now() + 39 * DAY_MS);
  await expectLevels(owner, { state: "Enough", 2: 2 });
  expect(network.traffic.filter(({ entries, bytes }) => entries > 0 || bytes > 1_000)).toEqual([]);

  b.isCareless = true;
  b.rotten.add(hashOf(2));
  await owner.service.verify("news", NEVER);
  await expectHolder(owner, b, { claimed: { files: 2 }, verified: { files: 1 }, audits: { failedFiles: 1 } });
  await expectLevels(owner, { state: "TooFew", 1: 1, 2: 1 });
  b.rotten.clear();
  await owner.service.verify("news", NEVER);
  await expectLevels(owner, { state: "Enough", 2: 2 });
});

test("a holder that denies or avoids audits stops counting until it passes, also across restarts", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1, 2, 3, 4, 5]);
  const b = network.mirror("b", owner).add([1, 2, 3, 4, 5]);
  await network.start();
  await expectLevels(owner, { state: "Enough", 2: 5 });
  const stateAfterAnHour = async () => {
    network.skippedMs += 3_600_000;
    await expect.poll(async () => (await owner.map()).holders[1]?.state, POLL).toMatch(/current|unproven/);
    return (await owner.map()).holders[1]?.state;
  };
  for (const outcome of ["unclear", "absent"] as const) {
    b.auditOutcome = outcome;
    await owner.service.verify("news", NEVER);
    await expect.poll(stateAfterAnHour, { ...POLL, interval: 600 }).toBe("unproven");
    expect(levelsOf(await owner.map())).toMatchObject({ 1: 5 });
    await owner.stop();
    await owner.start();
    await expectHolder(owner, b, { state: "unproven" });
    expect(levelsOf(await owner.map())).toMatchObject({ 1: 5 });
    b.auditOutcome = undefined;
    await owner.service.verify("news", NEVER);
    await expectHolder(owner, b, { state: "current" });
  }
});

test("policies count collections of the same name; except those of plain peers", SLOW, async () => {
  const network = await archives();
  const [a, b, old] = [
    network.create("a").add([1, 2]),
    network.create("b").add([1, 2]),
    network.create("old").add([1, 2]),
  ];
  old.isPlain = true;
  a.policies = [{ peers: [b.nodeId, old.nodeId], replication: { minCopies: 3, targetCopies: 3 } }];
  await network.start();
  await expectLevels(a, { state: "Unattainable", 2: 2 });
  expect((await a.map()).claimed).toEqual([{ copies: 2, files: 2, bytes: 2_000 }]);
  await expectHolder(a, old, { state: "too-old", claimed: { files: 0 }, verified: { files: 0 } });
  // The source has no policy, and knows only the archive that copies from it.
  await expectLevels(b, { state: "Unattainable", 2: 2 });

  b.refused.add(a.nodeId);
  network.skippedMs += COPY_LISTS.confirmationMs;
  await expectLevels(a, { state: "Unattainable", 1: 2 });
  await expectHolder(b, a, { state: "unadmitted" });
});

test.each(["absent", "unclear"] as const)(
  "an %s policy copy is cleared only by an audit of itself",
  SLOW,
  async (rottenOutcome) => {
    const network = await archives();
    const [a, b] = [network.create("a").add([1, 2, 3]), network.create("b").add([1, 2, 3])];
    a.policies = [{ peers: [b.nodeId], replication: { minCopies: 2, targetCopies: 2 } }];
    Object.assign(b, { isCareless: true, rottenOutcome }).rotten.add(hashOf(2));
    await network.start();
    await expectLevels(a, { state: "Enough", 2: 3 });
    const afterAnHour = () => {
      network.skippedMs += 3_600_000;
      return a.unreliable(2);
    };
    await expect.poll(afterAnHour, { ...POLL, interval: 600 }).toEqual([b.nodeId]);
    await expectHolder(a, b, { audits: { confirmed: { files: 2 }, failedFiles: 1 } });

    // It sends its whole list again.
    await b.stop();
    await rm(b.file);
    await b.add([4]).start();
    await a.service.verify("news", NEVER);
    await expectHolder(a, b, { state: "current", claimed: { files: 4 } });
    expect(levelsOf(await a.map())).toEqual({ state: "TooFew", 1: 2, 2: 2 });
    b.rotten.clear();
    await expect.poll(afterAnHour, { ...POLL, interval: 600 }).toEqual([]);
  },
);

test("placement relies on an unverified copy only for some hours", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1]);
  const b = Object.assign(network.mirror("b", owner).add([1]), { receivedMs: 1, isUnreadable: true });
  await network.start();
  await expectHolder(owner, b, { state: "current", claimed: { files: 1 }, verified: { files: 0 } });
  expect(await owner.unreliable(1)).toEqual([]);
  network.skippedMs += DAY_MS;
  expect(await owner.unreliable(1)).toEqual([b.nodeId]);
  b.repair(1);
  await expect.poll(() => owner.unreliable(1), POLL).toEqual([]);
});

test("a trusted mirror that is no longer admitted counts for as long as it confirms its copies", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1]);
  const b = network.mirror("b", owner).add([1]);
  await network.start();
  await expectLevels(owner, { state: "Enough", 2: 1 });
  owner.refused.add(b.nodeId);
  expect(levelsOf(await owner.map())).toEqual({ state: "Enough", 2: 1 });
  b.refused.add(owner.nodeId);
  network.skippedMs += COPY_LISTS.confirmationMs;
  await expectHolder(owner, b, { state: "unadmitted", claimed: { files: 1 } });
  for (const { refused } of [owner, b]) refused.clear();
  await expectLevels(owner, { state: "Enough", 2: 1 });
});

test("a holder that lacks a file learns from the owner that a copy of it has failed an audit", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1, 2]);
  const [b, c] = [network.mirror("b", owner).add([1, 2]), network.mirror("c", owner)];
  c.mirrors = [b.nodeId];
  b.isCareless = true;
  b.rotten.add(hashOf(1));
  await network.start();
  await expectLevels(owner, { state: "Enough", 2: 2 });
  await owner.service.verify("news", NEVER);
  await expect.poll(() => c.unreliable(1), POLL).toEqual([b.nodeId]);
  expect(await c.unreliable(2)).toEqual([]);
  b.rotten.clear();
  await owner.service.verify("news", NEVER);
  await expect.poll(() => c.unreliable(1), POLL).toEqual([]);
});

test("a failed file that is repaired later is audited again within the hour", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 2 } }).add([1, 2]);
  const b = network.mirror("b", owner).add([1]);
  b.rotten.add(hashOf(1));
  await network.start();
  await expectLevels(owner, { state: "TooFew", 1: 1, 2: 1 });
  network.skippedMs += 3_600_000;
  await expectHolder(owner, b, { damaged: { files: 1 } });
  b.add([2]);
  await expectHolder(owner, b, { verified: { files: 1 } });
  await owner.service.verify("news", NEVER);
  await expectHolder(owner, b, { audits: { confirmed: { files: 1 } } });
  b.repair(1);
  await expectHolder(owner, b, { damaged: { files: 0 } });
  network.skippedMs += 3_600_000;
  await expectLevels(owner, { state: "Enough", 2: 2 });
});

test("a mirror accepts a refusal only for a hidden file that has not failed otherwise", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner").add([1, 2, 3]);
  const b = network.mirror("b", owner).add([1, 2, 3]);
  owner.isCareless = true;
  owner.rotten.add(hashOf(1));
  await network.start();
  await expectLevels(b, { state: "NoMinimum", 2: 3 });
  network.skippedMs += 3_600_000;
  await expectHolder(b, owner, { audits: { confirmed: { files: 2 }, failedFiles: 1 } });
  owner.auditOutcome = "refused";
  network.skippedMs += 3_600_000;
  await expectHolder(b, owner, { state: "unproven" });
  for (const file of [1, 2, 3]) b.hidden.add(hashOf(file));
  network.skippedMs += 3_600_000;
  await expectHolder(b, owner, { state: "current", audits: { failedFiles: 1 } });
  expect(await b.unreliable(1)).toEqual([owner.nodeId]);
});

test(
  "a hidden file that was absent counts again when its holder has it, although no audit can pass",
  SLOW,
  async () => {
    const network = await archives();
    const owner = network.create("owner").add([1]);
    const b = network.mirror("b", owner).add([1]);
    b.hidden.add(hashOf(1));
    await network.start();
    await expectLevels(b, { state: "NoMinimum", 2: 1 });
    owner.auditOutcome = "absent";
    network.skippedMs += 3_600_000;
    await expectHolder(b, owner, { audits: { failedFiles: 1 } });
    owner.auditOutcome = "refused";
    network.skippedMs += 3_600_000;
    await expectHolder(b, owner, { audits: { failedFiles: 0 } });
    await expectLevels(b, { state: "NoMinimum", 2: 1 });
  },
);

test("a holder that denies the collection for a while returns with its failures", SLOW, async () => {
  const network = await archives();
  const [a, b] = [network.create("a").add([1]), network.create("b").add([1])];
  a.policies = [{ peers: [b.nodeId], replication: { minCopies: 2, targetCopies: 2 } }];
  b.auditOutcome = "absent";
  await network.start();
  await expectLevels(a, { state: "Enough", 2: 1 });
  await a.service.verify("news", NEVER);
  await expectLevels(a, { state: "TooFew", 1: 1 });
  b.auditOutcome = "unclear";
  b.refused.add(a.nodeId);
  network.skippedMs += COPY_LISTS.confirmationMs;
  await expectLevels(a, { state: "Unattainable", 1: 1 });
  b.refused.clear();
  network.skippedMs += COPY_LISTS.confirmationMs;
  await expectHolder(a, b, { state: "current" });
  expect(levelsOf(await a.map())).toEqual({ state: "TooFew", 1: 1 });
});

test("audits that a restarting holder has not answered are repeated within a minute", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner").add([1]);
  const b = network.mirror("b", owner).add([1]);
  await network.start();
  await expectLevels(owner, { state: "NoMinimum", 2: 1 });
  await owner.service.verify("news", NEVER);
  await expectHolder(owner, b, { audits: { confirmed: { files: 1 } } });
  b.auditOutcome = "unclear";
  await owner.service.verify("news", NEVER);
  await expectHolder(owner, b, { audits: { confirmed: { files: 0 } } });
  b.auditOutcome = undefined;
  network.skippedMs += 60_000;
  await expectHolder(owner, b, { audits: { confirmed: { files: 1 } } });
});

test("a file that only an uncounted holder has is unavailable", SLOW, async () => {
  const network = await archives();
  const owner = network.create("owner", { copies: { minCopies: 1 } }).add([1]);
  const b = network.mirror("b", owner).add([1, 2]);
  await Promise.all([owner.start(), b.start()]);
  await expectLevels(owner, { state: "Enough", 1: 1, 2: 1 });
  expect((await owner.map()).summary).not.toHaveProperty("filesUnavailable");
  network.dead.add(b.nodeId);
  expect((await owner.map()).summary).toMatchObject({ filesUnavailable: 1 });
});
