/** The worker thread that computes MD5 and SHA-1 of stored files, one at a time, and stores them in a database. */
import { createHash } from "node:crypto";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import { FileLocations } from "../locations/file-locations.ts";
import { openForWriting, prepared } from "../storage/database.ts";
import { storageErrorOf } from "../storage/errors.ts";
import { chunksFrom } from "../warc/index.ts";
import type { ChecksumCalls, Checksums, ChecksumThreadData } from "./checksums.ts";

const MIGRATIONS = [
  "CREATE TABLE checksums (hash TEXT PRIMARY KEY, md5 TEXT NOT NULL, sha1 TEXT NOT NULL) WITHOUT ROWID",
];
const READ = "SELECT md5, sha1 FROM checksums WHERE hash = ?";
const WRITE = "INSERT OR IGNORE INTO checksums (hash, md5, sha1) VALUES (:hash, :md5, :sha1)";
/** Maximum length of the queue. Further files are queued by a later request. */
const MAX_WAITING = 100_000;

export const main = await threadMain(({ file, locations }: ChecksumThreadData) => {
  const files = new FileLocations(locations);
  /** The queue: hashes, each with whether the file may be read from a bucket. */
  const waiting = new Map<string, boolean>();
  /** Files that are damaged or cannot be read: they are not read again before the next start. */
  const failed = new Set<string>();
  let opened: ReturnType<typeof openForWriting> | undefined;
  let isReading = false;
  let isClosing = false;

  function database(): ReturnType<typeof openForWriting> {
    opened ??= openForWriting(file, MIGRATIONS);
    return opened;
  }

  function knownOf(hash: string): Checksums | undefined {
    const row = prepared(database(), READ).get(hash);
    return row === undefined ? undefined : { md5: String(row["md5"]), sha1: String(row["sha1"]) };
  }

  async function readWaiting(): Promise<void> {
    if (isReading) return;
    isReading = true;
    try {
      for (const [hash, readsBucket] of waiting) {
        await readFile(hash, readsBucket);
        if (isClosing) return;
        waiting.delete(hash);
      }
    } catch {
      // The database cannot be written. The next request starts again, and its own database read reports the error.
      waiting.clear();
    } finally {
      isReading = false;
    }
  }

  async function readFile(hash: string, readsBucket: boolean): Promise<void> {
    if (!readsBucket && (await files.stateOf(hash))?.location.isLocal === false) return;
    const checksums = await checksumsOf(hash);
    if (isClosing) return;
    if (checksums !== undefined) prepared(database(), WRITE).run({ hash, ...checksums });
    else failed.add(hash);
  }

  /** Returns `undefined` for a damaged or unreadable file, so that a downloader does not mistake it for intact. */
  async function checksumsOf(hash: string): Promise<Checksums | undefined> {
    const sha256 = createHash("sha256");
    const md5 = createHash("md5");
    const sha1 = createHash("sha1");
    try {
      await using source = await files.open(hash);
      for await (const chunk of chunksFrom(source, 0)) {
        if (isClosing) return undefined;
        for (const digest of [sha256, md5, sha1]) digest.update(chunk);
      }
    } catch {
      return undefined;
    }
    return sha256.digest("hex") === hash ? { md5: md5.digest("hex"), sha1: sha1.digest("hex") } : undefined;
  }

  const calls: ChecksumCalls = {
    known: ({ hashes, readsBucket }) => {
      const known: [string, Checksums][] = [];
      for (const hash of hashes) {
        const checksums = knownOf(hash);
        if (checksums !== undefined) known.push([hash, checksums]);
        else if (!failed.has(hash) && waiting.size < MAX_WAITING) {
          waiting.set(hash, readsBucket || waiting.get(hash) === true);
        }
      }
      void readWaiting();
      return known;
    },
    waiting: () => waiting.size,
  };

  handleCalls(() => calls, {
    name: "checksums",
    errorOf: (error) => storageErrorOf(error, file),
    close: () => {
      isClosing = true;
      opened?.close();
      void files[Symbol.asyncDispose]();
    },
  });
});
