/**
 * Writes the records of a crawl into gzipped WARC files, one record after another. A file that is being written has the
 * extension `.open`; without it the file is finished, and the archive may take it.
 */
import { createHash, randomUUID } from "node:crypto";
import { createReadStream, createWriteStream, existsSync } from "node:fs";
import { open as openFile, readdir, rename, rm, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGzip, gzipSync } from "node:zlib";
import { toBase32 } from "../../../archive/warc/digest.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";
import { bytesOf, type HeldBody, streamOf } from "./held-body.ts";

const OPEN = ".open";
/** Extension of temporary body files, which an earlier process may have left. */
export const BODY = ".body";
const EXTENSION = ".warc.gz";
const REJECTED = `${EXTENSION}.rejected`;
/** Compressing this much blocks the thread for a few milliseconds. */
const SMALL_BYTES = 256 * 1024;
const END_OF_RECORD = Buffer.from("\r\n\r\n");

/** The block of a record: a head, then a body. */
export interface Block {
  readonly head: Buffer;
  readonly body?: HeldBody;
  /** SHA-1 of the whole block. */
  readonly sha1: Buffer;
  /** Nearly all of it is compressed already, so compressing it again would only take time. */
  readonly isCompressed?: boolean;
}

export interface NewRecord {
  readonly type: "warcinfo" | "request" | "response" | "revisit" | "resource";
  /** Absent for `warcinfo`. */
  readonly url?: string;
  readonly date: Date;
  /** Related records have the same id. */
  readonly id?: string;
  readonly contentType: string;
  /** A field with several values is repeated. */
  readonly fields?: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly block: Block;
}

export const newRecordId = (): string => `<urn:uuid:${randomUUID()}>`;
export const sha1Field = (digest: Buffer): string => `sha1:${toBase32(digest)}`;

export function blockOf(content: string | Buffer): Block {
  const head = Buffer.from(content);
  return { head, sha1: createHash("sha1").update(head).digest() };
}

export interface OpenFile {
  readonly name: string;
  /** Bytes up to the end of the last whole record. */
  readonly size: number;
}

export class WarcWriter {
  readonly #folder: string;
  #open: OpenFile | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(folder: string) {
    this.#folder = folder;
  }

  get open(): OpenFile | undefined {
    return this.#open;
  }

  /**
   * Writes records contiguously, without interleaving those of other callers.
   *
   * @param begin - names a new file and gives its first record, when none is open
   * @throws system errors; the call can be repeated
   */
  write(
    records: readonly NewRecord[],
    begin: () => { readonly name: string; readonly first: NewRecord },
  ): Promise<void> {
    return this.#exclusively(async () => {
      if (this.#open === undefined) {
        const { name, first } = begin();
        this.#open = { name, size: 0 };
        await this.#append(first);
      }
      if (records.every(isSmall)) await this.#appendAtOnce(records);
      else for (const record of records) await this.#append(record);
    });
  }

  /** Finishes the open file, if there is one. */
  finish(): Promise<void> {
    return this.#exclusively(async () => {
      const open = this.#open;
      if (open === undefined) return;
      const path = this.#pathOf(open);
      if (open.size === 0) {
        // Not even its first record could be written.
        await rm(path, { force: true });
      } else {
        await flush(path, open.size);
        await rename(path, join(this.#folder, `${open.name}${EXTENSION}`));
      }
      // It counts as open until the new name is durable, or recovery would take it for an orphan.
      await syncFolder(this.#folder).finally(() => {
        this.#open = undefined;
      });
    });
  }

  async #append(record: NewRecord): Promise<void> {
    const { name, size } = this.#open ?? { name: "", size: 0 };
    const path = this.#pathOf({ name });
    // Overwrites whatever a failed write left after the last complete record.
    const file = createWriteStream(path, { flags: size === 0 ? "w" : "r+", start: size });
    await pipeline(Readable.from(recordBytes(record)), createGzip(gzipOptions(record)), file);
    this.#open = { name, size: size + file.bytesWritten };
  }

  /** For small records, streams cost several times as much as the compression. */
  async #appendAtOnce(records: readonly NewRecord[]): Promise<void> {
    const members: Buffer[] = [];
    for (const record of records) {
      const { head, body } = record.block;
      const content = body === undefined ? [] : [await bytesOf(body)];
      members.push(gzipSync(Buffer.concat([headerOf(record), head, ...content, END_OF_RECORD]), gzipOptions(record)));
    }
    const bytes = Buffer.concat(members);
    const { name, size } = this.#open ?? { name: "", size: 0 };
    await using file = await openFile(this.#pathOf({ name }), size === 0 ? "w" : "r+");
    for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at, bytes.length - at, size + at)).bytesWritten;
    this.#open = { name, size: size + bytes.length };
  }

  #pathOf({ name }: { readonly name: string }): string {
    return openFilePath(this.#folder, name);
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }
}

export const openFilePath = (folder: string, name: string): string => join(folder, `${name}${EXTENSION}${OPEN}`);

/** Finished files in a folder, oldest name first. */
export async function finishedFiles(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch(() => []);
  return names
    .filter((name) => name.endsWith(EXTENSION))
    .sort()
    .map((name) => join(folder, name));
}

/** The paths of the finished and open files in a folder. */
export async function unstoredFiles(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder).catch((): string[] => []);
  return names.filter((name) => name.endsWith(EXTENSION) || name.endsWith(OPEN)).map((name) => join(folder, name));
}

/** Whether the file with this name is open, or waits for the archive to take it. */
export const isUnstored = (folder: string, name: string): boolean =>
  existsSync(openFilePath(folder, name)) || existsSync(join(folder, `${name}${EXTENSION}`));

/** The name that a finished file had as an open file. */
export const nameOfFile = (path: string): string => basename(path, EXTENSION);

export async function contentOfFile(path: string): Promise<{ readonly hash: string; readonly size: number }> {
  const hash = createHash("sha256");
  let size = 0;
  for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
    hash.update(chunk);
    size += chunk.length;
  }
  return { hash: hash.digest("hex"), size };
}

async function flush(path: string, size: number): Promise<void> {
  await using file = await openFile(path, "r+");
  await file.truncate(size);
  await file.sync();
}

/** Leaves a finished file for its crawl to find with `rejectedFiles`. */
export const markRejected = (path: string): Promise<void> =>
  rename(path, `${path.slice(0, -EXTENSION.length)}${REJECTED}`);

/** @returns each with the name that it had as an open file */
export async function rejectedFiles(folder: string): Promise<readonly { name: string; path: string }[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith(REJECTED));
  return names.map((name) => ({ name: name.slice(0, -REJECTED.length), path: join(folder, name) }));
}

/**
 * Finishes the file that an interrupted run was writing, up to its last whole record, and removes orphaned files.
 *
 * @param noted - the open file as last recorded
 * @returns false if records of it are missing, as after a power failure; the file is then removed
 */
export async function recoverOpenFiles(folder: string, noted: OpenFile | undefined): Promise<boolean> {
  const names = await readdir(folder).catch((): string[] => []);
  let isWhole = noted === undefined || names.includes(`${noted.name}${EXTENSION}`);
  for (const name of names) {
    if (!name.endsWith(OPEN) && !name.endsWith(BODY)) continue;
    const path = join(folder, name);
    const isNoted = noted !== undefined && name === `${noted.name}${EXTENSION}${OPEN}`;
    if (isNoted && noted.size > 0 && (await stat(path)).size >= noted.size) {
      await flush(path, noted.size);
      await rename(path, path.slice(0, -OPEN.length));
      await syncFolder(folder);
      isWhole = true;
    } else {
      await rm(path, { force: true });
    }
  }
  return isWhole;
}

const gzipOptions = ({ block }: NewRecord) => (block.isCompressed === true ? { level: 0 } : {});
const sizeOf = ({ head, body }: Block): number => head.length + (body?.size ?? 0);
const isSmall = ({ block }: NewRecord): boolean => sizeOf(block) <= SMALL_BYTES;

function headerOf({ type, url, date, id, contentType, fields = {}, block }: NewRecord): Buffer {
  const all: NonNullable<NewRecord["fields"]> = {
    "WARC-Type": type,
    "WARC-Target-URI": url,
    "WARC-Date": date.toISOString(),
    "WARC-Record-ID": id ?? newRecordId(),
    ...fields,
    "WARC-Block-Digest": sha1Field(block.sha1),
    "Content-Type": contentType,
    "Content-Length": String(sizeOf(block)),
  };
  // A line break in a value would begin another field, or another record.
  const lines = Object.entries(all).flatMap(([name, value = []]) =>
    [value].flat().map((one) => `${name}: ${one.replace(/[\r\n]/g, encodeURIComponent)}\r\n`),
  );
  return Buffer.from(`WARC/1.1\r\n${lines.join("")}\r\n`);
}

async function* recordBytes(record: NewRecord) {
  const { block } = record;
  yield headerOf(record);
  yield block.head;
  if (block.body !== undefined) yield* streamOf(block.body) as AsyncIterable<Buffer>;
  yield END_OF_RECORD;
}
