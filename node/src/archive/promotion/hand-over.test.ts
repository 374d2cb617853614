import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { type HandOverParts, handOver } from "./hand-over.ts";

const textOf = (lines: readonly object[]) => lines.map((line) => `${JSON.stringify(line)}\n`).join("");

function primaryWith(...own: readonly object[]): HandOverParts["primary"] {
  const lines = Buffer.from(textOf(own));
  return { page: async () => ({ lines, end: lines.length }) };
}

test("a copy that was only freed is not withdrawn at the promoted primary", async () => {
  const freed = "a".repeat(64);
  const withdrawn = "b".repeat(64);
  const at = "2026-01-02T03:04:05Z";
  const lines = [
    { kind: "freed-copy", key: `web/${freed}`, value: true, author: "", editedAt: at },
    ...[freed, withdrawn].map((hash) => ({ collection: "web", hash, withdrawnAt: at })),
  ];
  const dir = await tempDir("hand-over");
  await using _removed = { [Symbol.asyncDispose]: () => dir.remove() };
  const journal = join(dir.path, "journal.ndjson");
  await writeFile(journal, textOf(lines));
  const sent: string[] = [];
  const connection: HandOverParts["connection"] = {
    request: async ({ method, path }) => {
      sent.push(`${method} ${path}`);
      return { status: 204, headers: {}, body: Object.assign(Readable.from([]), { dump: async () => {} }) };
    },
  };
  const stored = {} as HandOverParts["stored"];
  await handOver(
    { journal, connection, stored, primary: primaryWith(), credentials: async () => ({}) },
    0,
    AbortSignal.timeout(20_000),
  );
  expect(sent).toEqual([`DELETE /api/v1/collections/web/warcs/${withdrawn}`]);
});

test("the lines of a mirror do not keep a former primary from rejoining, and delete nothing without consent", async () => {
  const [copied, kept, withdrawn] = ["a".repeat(64), "d".repeat(64), "b".repeat(64)];
  const at = "2026-01-02T03:04:05Z";
  const origin = { kind: "peer", peer: "c".repeat(64), via: "mirror" };
  const lines = [
    { collection: "news", hash: copied, size: 1, origin, receivedAt: at },
    { collection: "withdrawn.news", hash: kept, size: 1, receivedAt: at },
    { collection: "news", hash: kept, withdrawnAt: at },
    { collection: "news", hash: withdrawn, withdrawnAt: at },
  ];
  await using dir = await tempDir("hand-over");
  const journal = join(dir.path, "journal.ndjson");
  await writeFile(journal, textOf(lines));
  const sent: string[] = [];
  const connection: HandOverParts["connection"] = {
    request: async ({ method, path, headers }) => {
      sent.push(`${method} ${path} ${decodeURIComponent(headers["archive-file-origin"] ?? "")}`.trim());
      const status = path.startsWith("/api/v1/members") ? 204 : 403;
      return { status, headers: {}, body: Object.assign(Readable.from([]), { dump: async () => {} }) };
    },
  };
  const stored = { sizeOf: async () => 1, check: async () => true, read: async () => Readable.from([Buffer.alloc(1)]) };
  const parts = { journal, connection, stored, primary: primaryWith(), credentials: async () => ({}) };
  expect((await handOver(parts, 0, AbortSignal.timeout(20_000))).skipped).toEqual([copied]);
  expect(sent).toEqual([
    `DELETE /api/v1/collections/news/warcs/${withdrawn}`,
    `PUT /api/v1/members/withdrawals/news/${withdrawn}?cause=takedown&by=archive`,
    `POST /api/v1/collections/news/warcs ${JSON.stringify(origin)}`,
  ]);
});

const [SHORT, LONG, AT] = ["a".repeat(64), "b".repeat(64), "2026-01-02T03:04:05Z"];
const GROWN = [
  { collection: "web", hash: LONG, size: 1, receivedAt: AT },
  { collection: "web", hash: SHORT, replacedBy: LONG, withdrawnAt: AT },
];
const WITHDRAWAL = "PUT /api/v1/members/withdrawals/web";
const BOTH = [
  "POST /api/v1/collections/web/warcs",
  `${WITHDRAWAL}/${SHORT}?replacedBy=${LONG}&cause=replaced&by=archive`,
];

/** @param ofShorter - what the primary says of that file @returns the requests that change something */
async function changesFor(
  lines: readonly object[],
  size: number | undefined,
  ofShorter: object,
  atPrimary: readonly object[] = [],
) {
  await using dir = await tempDir("hand-over");
  const journal = join(dir.path, "journal.ndjson");
  await writeFile(journal, textOf(lines));
  const sent: string[] = [];
  const connection: HandOverParts["connection"] = {
    request: async ({ method, path }) => {
      if (method !== "GET") sent.push(`${method} ${path}`);
      const body = Object.assign(Readable.from([JSON.stringify(ofShorter)]), { dump: async () => {} });
      return { status: { GET: 200, POST: path.endsWith("/warcs") ? 201 : 204 }[method] ?? 204, headers: {}, body };
    },
  };
  const stored = {
    sizeOf: async () => size,
    check: async () => true,
    read: async () => Readable.from([Buffer.alloc(1)]),
  };
  await handOver(
    { journal, connection, stored, primary: primaryWith(...atPrimary), credentials: async () => ({}) },
    0,
    AbortSignal.timeout(20_000),
  );
  return sent;
}

test.each([1, undefined])("a replaced file is withdrawn after the longer one was sent (its size: %s)", async (size) => {
  expect(await changesFor(GROWN, size, {})).toEqual(size === undefined ? [] : BOTH);
});

test.each([
  [{ withdrawnAt: AT }, "takedown", [`POST /api/v1/members/trash/web/${LONG}`]],
  [{ withdrawnAt: AT }, undefined, [`POST /api/v1/members/trash/web/${LONG}`]],
  [{ withdrawnAt: AT }, "freed", BOTH],
])("a longer file is only trashed if the primary took down the shorter one: %j", async (ofShorter, cause, expected) => {
  expect(await changesFor(GROWN, 1, ofShorter, [{ collection: "web", hash: SHORT, cause, withdrawnAt: AT }])).toEqual(
    expected,
  );
});

test("the primary's shorter file goes into the trash, and is not erased, if the longer one is in the trash", async () => {
  const trashed = [
    { collection: "trash.web", hash: LONG, size: 1, receivedAt: AT },
    { collection: "web", hash: LONG, withdrawnAt: AT },
  ];
  const expected = [LONG, SHORT].map(
    (hash) => `${WITHDRAWAL}/${hash}?trashedAt=${encodeURIComponent(AT)}&cause=trashed&by=archive`,
  );
  expect(await changesFor([...GROWN, ...trashed], 1, {})).toEqual(expected);
});

test("an upload does not end a takedown that the primary has made in the same second as the former one", async () => {
  const takedown = { collection: "web", hash: LONG, withdrawnAt: AT };
  expect(await changesFor([takedown, ...GROWN.slice(0, 1)], 1, takedown, [takedown])).toEqual([]);
});

test("a mirror's shorter file is not erased while the longer one waits for the holder's consent", async () => {
  const mirror = {
    kind: "mirror-state",
    key: "web",
    value: { owner: LONG, collection: "web" },
    author: "",
    editedAt: AT,
  };
  const kept = [
    { collection: "withdrawn.web", hash: LONG, size: 1, receivedAt: AT },
    { collection: "web", hash: LONG, cause: "takedown", by: "owner", withdrawnAt: AT },
  ];
  expect(await changesFor([...GROWN, ...kept], 1, {}, [mirror, { ...GROWN[0], hash: SHORT }])).toEqual([]);
});

test("an upload that the primary has in its trash is marked for review", async () => {
  const trashed = [
    { ...GROWN[0], collection: "trash.web" },
    { collection: "web", hash: LONG, withdrawnAt: AT },
  ];
  expect(await changesFor(GROWN.slice(0, 1), 1, {}, trashed)).toEqual(["POST /api/v1/members/edits"]);
});
