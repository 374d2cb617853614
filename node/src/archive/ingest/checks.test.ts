/** How a damaged copied file is handled, with and without the requirement that files are intact. */
import { expect, test } from "vitest";
import { createIngestService, type IngestDeps } from "./ingest-service.ts";

const FILE = { path: "copied", hash: "f".repeat(64), size: 100 };
const DAMAGE = { offset: 10, length: 5, reason: "gzip data damaged" };
const DIGESTS = { verified: 1, mismatched: 0, unsupported: 1 };

function parsed(found: object) {
  const reading = { format: "warc", compression: "gzip", records: 2, damaged: [], digests: DIGESTS, ...found };
  return { reading, captures: 1 };
}

/** An archive that does not have this file yet, and records the steps of its ingest. */
function archive(outcome: object, beforeCommit = async (_collection: string): Promise<void> => {}) {
  const steps: string[] = [];
  const step = (name: string) => async () => void steps.push(name);
  const received = { ...FILE, keep: step("keep"), settle: step("settle"), discard: step("discard") };
  const read = async (call: string, { collection }: { readonly collection: string }) =>
    call === "blob" ? { public: FILE }[collection] : call.endsWith("Of") ? [] : undefined;
  const index = { read };
  const deps = {
    blobs: { claim: () => received, keepAll: step("keep"), locations: { inPlace: { release: () => {} } } },
    room: { admit: async () => new DisposableStack() },
    index: { ...index, commit: async () => ({ sequence: steps.push("commit") }) },
    parser: { parse: async () => outcome, parseSmall: async () => [{ ...outcome, rows: [] }] },
    metrics: { outcome: () => {}, indexed: () => {}, stored: () => {} },
    integrity: { damaged: new Set(), replaced: async () => {} },
    spoolFolder: "none",
    beforeCommit,
    afterCommit: async () => {},
    committed: () => {},
    monotonicMs: () => 0,
    now: () => new Date(0),
  };
  return { steps, service: createIngestService(deps as unknown as IngestDeps) };
}

test.each([
  ["a damaged range", parsed({ damaged: [DAMAGE] }), { damaged: 1, mismatched: 0 }],
  ["a wrong digest", parsed({ digests: { ...DIGESTS, mismatched: 2 } }), { damaged: 0, mismatched: 2 }],
  [
    "no end that can be reached",
    parsed({ damaged: [DAMAGE], digests: undefined, reason: "reading took longer than 60 s" }),
    { damaged: 1, mismatched: 0 },
  ],
])(
  "a file with %s is rejected and removed, or accepted when soundness is not required",
  async (_, outcome, details) => {
    const strict = archive(outcome);
    const request = { collection: "web", filename: undefined };
    const taking = strict.service.take(FILE, { ...request, onlySound: true });
    await expect(taking).rejects.toMatchObject({ code: "UNSOUND", details });
    expect(strict.steps).toEqual(["discard"]);
    const other = archive(outcome);
    expect(await other.service.take(FILE, request)).toMatchObject({ created: true });
    expect(other.steps).toEqual(["keep", "commit", "settle"]);
  },
);

test("a sound file is accepted even if one of its digests cannot be computed", async () => {
  const { service, steps } = archive(parsed({}));
  await service.take(FILE, { collection: "web", filename: undefined, onlySound: true });
  expect(steps).toEqual(["keep", "commit", "settle"]);
});

test("a file is not added if the restrictions of its collection cannot be stored first", async () => {
  const { service, steps } = archive(parsed({}), (collection) => Promise.reject(new Error(`rules of ${collection}`)));
  await expect(service.take(FILE, { collection: "letters", filename: undefined })).rejects.toThrow("rules of letters");
  const small = [{ ...FILE, filename: undefined, bytes: new Uint8Array(1) }];
  const together = service.ingestSmallFiles(small, { collection: "letters", onlySound: false });
  await expect(together).rejects.toThrow("rules of letters");
  const moving = service.addStored({ hash: FILE.hash, from: "public", to: "letters" });
  await expect(moving).rejects.toThrow("rules of letters");
  expect(steps).toEqual(["discard"]);
});
