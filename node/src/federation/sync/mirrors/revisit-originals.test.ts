import Value from "typebox/value";
import { expect, test } from "vitest";
import type { RevisitTarget } from "../../../archive/services/file-selection.ts";
import { FILE_SELECTION, OriginalsRequestSchema } from "../../../protocol/file-selection.ts";
import { RevisitOriginals, type RevisitOriginalsParts } from "./revisit-originals.ts";

const ORIGINAL = "a".repeat(64);
const VALID = { url: "https://example.org/", timestamp: "20260101000000", digest: "sha1:A" };

test.each<[string, RevisitTarget]>([
  ["an empty address", { ...VALID, url: "" }],
  ["an invalid time", { ...VALID, timestamp: "2026" }],
  ["a long digest", { ...VALID, digest: "A".repeat(FILE_SELECTION.digestChars + 1) }],
  ["an address that is too long as JSON", { ...VALID, url: "\u0001".repeat(FILE_SELECTION.urlChars) }],
])("revisits with %s do not keep a mirror from finding the original of another", async (_case, invalid) => {
  const wanted: string[] = [];
  const originals = async (_source: unknown, revisits: readonly RevisitTarget[]) => {
    const body = { collection: "web", revisits };
    const fits = Buffer.byteLength(JSON.stringify(body)) <= FILE_SELECTION.requestBytes;
    if (!fits || !Value.Check(OriginalsRequestSchema, body)) throw new Error("the request is malformed");
    return revisits.map(({ url }) => (url === VALID.url ? ORIGINAL : undefined));
  };
  const { queue } = new RevisitOriginals({
    plans: () => [{ collection: "web", owner: "owner", sites: ["example.org"], sources: [{ peer: "owner" }] }],
    answers: () => true,
    holdings: { changes: async () => ({ blobs: [{ hash: "b".repeat(64) }], next: 1, more: false }) },
    fileSelection: {
      revisitsIn: async function* () {
        yield [...Array.from({ length: FILE_SELECTION.items - 1 }, () => ({ ...invalid })), VALID];
      },
      originalsOf: async () => [],
    },
    lists: { originals },
    store: {
      call: async (name: string, input: { readonly hashes: readonly string[] }) => {
        if (name === "addOriginals") return wanted.push(...input.hashes);
        return name === "unresolved" ? [] : undefined;
      },
    },
    wake: () => {},
    monotonicMs: () => 0,
    logger: { info: () => {}, error: () => {} },
  } as unknown as RevisitOriginalsParts);
  queue.start();
  await queue.run("mirrors");
  await queue.stop();
  expect(new Set(wanted)).toEqual(new Set([ORIGINAL]));
});
