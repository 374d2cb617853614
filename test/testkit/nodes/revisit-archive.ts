/** An archive with revisits whose originals are in other places, for tests of exports. */
import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import { NodeArchive, sha256Of } from "../clients/uploads.ts";
import {
  arcHeader,
  arcRecord,
  gzipEach,
  httpResponse,
  warcinfo,
  warcRecord,
  zstdEach,
} from "../samples/warc-builder.ts";
import { tempDir } from "../temp-dir.ts";
import { startTestNode } from "./node-in-process.ts";
import type { TestNode } from "./test-node.ts";

export const REVISIT_TIME = "20260601000000";
/** That of `arcRecord`. */
const ORIGINAL_DATE = "2026-01-02T03:04:05Z";

/** Where the original of each revisit is. */
const PLACES = ["file", "address", "arc", "zstd", "member", "other", "private", "excluded", "nowhere"] as const;
type Place = (typeof PLACES)[number];

export const revisitUrl = (place: Place): string => `http://again.example/${place}`;
export const revisitText = (place: Place): string => `otters of ${place}`;

const originalUrl = (place: Place) => (place === "file" ? revisitUrl(place) : `http://first.example/${place}`);
const bodyOf = (place: Place) => `<html><title>${place}</title><p>${revisitText(place)}</p></html>`;
const blockOf = (place: Place) => httpResponse({ body: bodyOf(place) });
const digestOf = (place: Place) => ({
  "WARC-Payload-Digest": `sha1:${toBase32(createHash("sha1").update(bodyOf(place)).digest())}`,
});
const original = (place: Place) =>
  warcRecord({ uri: originalUrl(place), date: ORIGINAL_DATE, fields: digestOf(place), block: blockOf(place) });
const revisit = (place: Place) =>
  warcRecord({
    type: "revisit",
    uri: revisitUrl(place),
    date: "2026-06-01T00:00:00Z",
    contentType: "application/http; msgtype=response",
    fields: {
      ...digestOf(place),
      "WARC-Profile": "http://netpreserve.org/warc/1.0/revisit/identical-payload-digest",
      "WARC-Refers-To-Target-URI": originalUrl(place),
      "WARC-Refers-To-Date": ORIGINAL_DATE,
    },
    block: httpResponse({ body: "" }),
  });

const RULES = { access: "Public", embargoSeconds: 0, exclude: [] } as const;
const COLLECTIONS = [
  { ...RULES, name: "default" },
  { ...RULES, name: "other", exclude: [originalUrl("excluded")] },
  { ...RULES, name: "private", access: "Private" },
] as const;

export const PLAIN_FILE = Buffer.concat([original("file"), original("address")]);

/** With the collection of each. The last one has the revisits. */
const FILES: readonly (readonly [string, Buffer])[] = [
  ["other", gzipEach([original("other"), original("excluded")])],
  ["private", gzipEach([original("private")])],
  ["default", PLAIN_FILE],
  ["default", Buffer.concat([arcHeader(), arcRecord(originalUrl("arc"), blockOf("arc"))])],
  ["default", zstdEach([original("zstd")])],
  ["default", gzipSync(Buffer.concat([warcinfo(), original("member")]))],
  ["default", gzipEach(PLACES.map(revisit))],
];

/** The revisits whose originals the public may read. */
export const PUBLIC_PLACES = PLACES.slice(0, PLACES.indexOf("private"));

export async function startRevisitArchive(open: AsyncDisposableStack): Promise<TestNode> {
  const config = join(open.use(await tempDir("revisits")).path, "config.json");
  await writeFile(config, JSON.stringify({ collections: COLLECTIONS }));
  const node = open.use(await startTestNode({ web: true, args: ["--config", config] }));
  await using archive = new NodeArchive(node);
  for (const [collection, bytes] of FILES) {
    await archive.upload(bytes, collection);
    await archive.searchable(sha256Of(bytes), collection);
  }
  return node;
}
