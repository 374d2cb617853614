import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { type FormerPrimary, fetchLedger } from "./fetch-ledger.ts";

const NEVER = new AbortController().signal;
const PATIENCE_MS = 300_000;

/** Each attempt meets the next ledger, of which the former primary sends four bytes, and takes most of the patience. */
async function fetched(ledgers: readonly (string | undefined)[], isMember = true): Promise<string> {
  await using folder = await tempDir("ledger");
  let attempt = -1;
  const request: FormerPrimary["request"] = async (_method, path) => {
    const start = /start=(\d+)/.exec(path)?.[1];
    if (start === undefined) attempt += 1;
    const ledger = ledgers[attempt];
    if (ledger === undefined) throw new Error("it is down");
    const text =
      start === undefined ? JSON.stringify({ id: ledger, sizeBytes: ledger.length }) : ledger.slice(+start, +start + 4);
    return { status: 200, headers: {}, body: Object.assign(Readable.from([text]), { dump: async () => {} }) };
  };
  const parts = {
    former: { url: "https://former.test", isMember, request },
    folder: folder.path,
    patienceMs: PATIENCE_MS,
    nowMs: () => attempt * 0.6 * PATIENCE_MS,
    checkRoom: async () => {},
    onOffer: () => {},
    onWaiting: () => {},
  };
  await fetchLedger(parts, join(folder.path, "received"), NEVER);
  return await readFile(join(folder.path, "received"), "utf8");
}

test.concurrent("a download that makes progress resumes, however long it takes", async () => {
  expect(await fetched(["abcdefghij", "abcdefghij", "abcdefghij"])).toBe("abcdefghij");
});

test.concurrent("parts of two ledgers are not joined", async () => {
  expect(await fetched(["abcdefgh", "uvw"])).toBe("uvw");
});

test.concurrent("a former primary is given up when it stays away, or is no longer a member", async () => {
  await expect(fetched([])).rejects.toThrow("has arrived for 5 minutes (it is down)");
  await expect(fetched(["abc"], false)).rejects.toThrow("is not among the replicas");
});
