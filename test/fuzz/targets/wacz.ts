/** WACZ files: for any package, its files are read completely or rejected with a typed error. */
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { IngestError } from "../../../node/src/archive/ingest/errors.ts";
import { pageTexts } from "../../../node/src/archive/ingest/page-texts.ts";
import { openWacz, type PackedFile } from "../../../node/src/archive/ingest/wacz-file.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { type FuzzTarget, mustHold, plainSeeds } from "../target.ts";

const RECORD = Buffer.from("WARC/1.0\r\nWARC-Type: metadata\r\nContent-Length: 0\r\n\r\n\r\n\r\n");
const PACKAGE = await waczFile({ "archive/a.warc": RECORD, "archive/b.warc.gz": RECORD, "pages/pages.jsonl": RECORD });
const SEEDS = [
  PACKAGE,
  await waczFile({ "crawler-0.wacz": PACKAGE }),
  await waczFile({ "archive/a.warc": RECORD }, { "archive/a.warc": "no digest" }),
  await waczFile({ "notes.txt": RECORD }),
  await waczFile({
    "archive/a.warc": RECORD,
    "pages/pages.jsonl": Buffer.from(
      '{"url":"http://a.example/","ts":"2026-01-02T03:04:05Z","title":"A","text":"words"}\n',
    ),
  }),
];
const FIRST_LINE = Buffer.from("WARC/1.0\r\n");
/** A file with a larger declared size is not read completely here. */
const MAX_READ = 1 << 24;

export const wacz: FuzzTarget = {
  watched: /\/node\/src\/|\/node_modules\/yauzl\//,
  seeds: () => plainSeeds(SEEDS),
  words: [
    "archive/",
    ".warc.gz",
    ".wacz",
    "datapackage.json",
    "../",
    '{"resources":[{"path":"archive/a.warc","hash":1}]}',
    "PK\u0001\u0002",
    "PK\u0003\u0004",
    "PK\u0005\u0006",
    "PK\u0006\u0006",
    "PK\u0006\u0007",
    Buffer.alloc(4, 0xff),
    Buffer.alloc(8, 0xff),
    Buffer.of(8, 0),
    Buffer.of(1, 0),
  ],
  maxCpuMs: 500,
  exercise: async (bytes, folder) => {
    const path = join(folder, randomUUID());
    await writeFile(path, bytes);
    await unlessRefused(async () => {
      await using opened = await openWacz(path);
      mustHold(opened.files.length > 0, "a package without files");
      await opened.verify(new AbortController().signal);
      for (const file of opened.files) await unlessRefused(() => readWhole(file));
      await unlessRefused(async () => {
        for await (const record of (await pageTexts(opened.pages())) ?? []) {
          mustHold(gunzipSync(record).subarray(0, 10).equals(FIRST_LINE), "a text that is no record");
        }
      });
    });
  },
};

async function readWhole({ filename, sizeBytes, read }: PackedFile): Promise<void> {
  mustHold(!filename.includes("/"), "a name with a folder in it");
  let size = 0;
  for await (const chunk of read()) {
    size += chunk.length;
    if (size > MAX_READ) return;
  }
  mustHold(size === sizeBytes, `${size} bytes of a file of ${sizeBytes}`);
}

async function unlessRefused(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
  }
}
