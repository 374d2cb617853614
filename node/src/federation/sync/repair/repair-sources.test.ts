import { expect, test } from "vitest";
import { StorageError } from "../../../archive/storage/errors.ts";
import { type RepairSources, repairPass } from "./repair-sources.ts";

const FILE = { hash: "f".repeat(64), size: 9 };

/** @returns where the file was looked for, and whether it was repaired */
async function repaired(fromBucket: () => Promise<boolean>) {
  const asked: string[] = [];
  const sources = {
    claim: () => new DisposableStack(),
    fromBucket: (file: object) => {
      asked.push("bucket");
      expect(file).toEqual(FILE);
      return fromBucket();
    },
    peers: async () => {
      asked.push("peers");
      return [];
    },
    logger: { warn: () => {}, info: () => {} },
  };
  const isRepaired = await repairPass(sources as unknown as RepairSources)(FILE, new AbortController().signal);
  return { asked, isRepaired };
}

test("a file is read out of the bucket, when that has its bytes", async () => {
  expect(await repaired(async () => true)).toEqual({ asked: ["bucket"], isRepaired: true });
});

test("a repair waits for its turn among the transfers from a peer", async () => {
  const steps: string[] = [];
  const sources = {
    claim: () => new DisposableStack(),
    fromBucket: async () => false,
    peers: async () => ["a"],
    slot: async (peer: string) => {
      steps.push(`slot of ${peer}`);
      return { [Symbol.dispose]: () => steps.push("released") };
    },
    checkRoom: async () => {
      steps.push("repair");
      throw new StorageError("DISK_FULL", { reason: "a test" });
    },
    folder: "unused",
    logger: { info: () => {} },
  };
  await repairPass(sources as unknown as RepairSources)(FILE, new AbortController().signal);
  expect(steps).toEqual(["slot of a", "repair", "released"]);
});

test.each([
  ["does not have it", async () => false],
  ["is away", () => Promise.reject(new StorageError("BUCKET_LOST", { hash: FILE.hash }))],
])("peers are tried when the bucket %s", async (_, fromBucket) => {
  expect(await repaired(fromBucket)).toEqual({ asked: ["bucket", "peers"], isRepaired: false });
});
