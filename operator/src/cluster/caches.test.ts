/** What thousands of ArchiveNodes and their children cost in memory, through the very reflectors that fill the caches. */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { emptyCaches, fill, NODES } from "../../../test/testkit/operator/filled-caches.ts";

/** Measured: 10.4 kB. Sharing only labels and owner references takes 20 kB. */
const BYTES_PER_NODE = 14_000;
const MEASUREMENT = resolve(import.meta.dirname, "../../../test/testkit/operator/filled-caches.ts");
const stop = new AbortController();
const caches = emptyCaches();

beforeAll(() => fill(caches, stop.signal));
afterAll(() => stop.abort());

test("every object is there", () => {
  expect(caches.archiveNodes.list()).toHaveLength(NODES);
  expect(caches.secrets.list()).toHaveLength(6 * NODES);
  expect(caches.pods.list()).toHaveLength(NODES);
});

test("pods keep their status, and of their spec only the machine", () => {
  const pod = caches.pods.get({ namespace: "archives", name: "node-7-0" });
  expect(pod?.status?.podIP).toBe("198.18.0.1");
  expect(pod?.spec).toEqual({ nodeName: "m1" });
});

test("StatefulSets keep their spec, in which drift is looked for", () => {
  expect(caches.statefulSets.get({ namespace: "archives", name: "node-7" })?.spec.replicas).toBe(1);
});

test("an ArchiveNode with all its children fits its share of memory", { tags: "system" }, async () => {
  const bytesPerNode = Number((await promisify(execFile)(process.execPath, [MEASUREMENT])).stdout);
  expect(bytesPerNode).toBeLessThan(BYTES_PER_NODE);
  expect(bytesPerNode).toBeGreaterThan(5_000); // less would mean that nothing was measured
});
