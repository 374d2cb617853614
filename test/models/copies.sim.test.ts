/**
 * A federation keeps the required number of copies, makes few new ones after an outage, and never has too few.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { testSeed } from "../testkit/seeded-random.ts";
import { CopyFederation } from "./copies.ts";

const USUAL = { minCopies: 2, targetCopies: 3, maxCopies: 5 };

test("an hour's outage causes no new copies; the files of a lost node are copied once", async () => {
  const federation = new CopyFederation({ nodes: 10, files: 300, counts: USUAL, seed: testSeed() });
  const { files, nodes } = federation;
  await federation.pass(1);
  expect(files.map((file) => federation.copiesOf(file))).toEqual(files.map(() => 3));
  const [lost] = nodes;
  if (lost === undefined) throw new Error("there are nodes");
  const before = federation.made;
  lost.isUp = false;
  await federation.pass(1);
  lost.isUp = true;
  await federation.pass(1);
  expect(federation.made).toBe(before);

  lost.isUp = false;
  await federation.pass(8);
  expect(federation.made - before).toBe(lost.held.size);
  const living = (file: string) => nodes.filter(({ isUp, held }) => isUp && held.has(file)).length;
  expect(Math.min(...files.map(living))).toBe(3);
});

test("when all nodes release all files concurrently, no file falls below its minimum of copies", async () => {
  const counts = { minCopies: 2, targetCopies: 6, maxCopies: 6 };
  const federation = new CopyFederation({ nodes: 8, files: 60, counts, seed: testSeed() });
  await federation.pass(1);
  for (let tries = 0; tries < 4; tries += 1) await federation.freeAll();
  expect(federation.freed).toBeGreaterThan(0);
  expect(federation.fewest).toBeGreaterThanOrEqual(counts.minCopies);
  expect(Math.min(...federation.files.map((file) => federation.copiesOf(file)))).toBeGreaterThanOrEqual(2);
});

test("Sybil nodes that claim all files and promise everything push no file below its minimum of copies", async () => {
  const isFull = process.env["ARCHIVE_TEST_FULL"] !== undefined;
  const counts = { minCopies: 2, targetCopies: 6, maxCopies: 6 };
  const federation = new CopyFederation({ nodes: isFull ? 200 : 10, files: 40, counts, seed: testSeed() });
  const { nodes, files } = federation;
  await federation.pass(1);
  federation.sybilsJoin(4 * nodes.length);
  for (let tries = 0; tries < 4; tries += 1) await federation.freeAll();
  expect(federation.freed).toBeGreaterThan(0);
  expect(federation.fewest).toBeGreaterThanOrEqual(counts.minCopies);

  // A lost node's copies are replaced, whatever the Sybil nodes claim to have.
  const [lost] = nodes.toSorted((one, other) => other.held.size - one.held.size);
  if (lost === undefined) throw new Error("there are nodes");
  lost.isUp = false;
  await federation.pass(1);
  const living = (file: string) => nodes.filter(({ isUp, held }) => isUp && held.has(file)).length;
  expect(Math.min(...files.map(living))).toBeGreaterThanOrEqual(counts.minCopies);
}, 300_000);
