/**
 * Resumable uploads. The received part stays on the volume, also across restarts, until the file is complete and
 * ingested or the upload has been inactive for a week.
 */

import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { uploadedBy } from "../../model/files/file-origin.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import type { IntakeService, UploadOptions, WaczReceipt } from "../archive.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { storageErrorOf } from "../storage/errors.ts";
import { PartFile } from "../storage/part-file.ts";
import { IngestError } from "./errors.ts";
import type { IngestReceipt } from "./ingest-service.ts";
import { isZipFile } from "./uploads.ts";

export interface PartialUpload extends Pick<UploadOptions, "collection" | "filename" | "again"> {
  /** At least 1. */
  readonly sizeBytes: number;
  /** For the log of changes. */
  readonly author: string;
  /** The client's description of the file, which is returned to it unchanged. */
  readonly metadata?: string | undefined;
}

interface Entry {
  readonly upload: PartialUpload;
  /** Bytes. */
  received: number;
  /** When data was last received. */
  activeAtMs: number;
  part: PartFile | undefined;
  /** The running transfer. */
  transfer: { readonly abort: AbortController; readonly ended: Promise<void> } | undefined;
  /** The ingest, started once all bytes have arrived. */
  ingesting: Promise<void> | undefined;
  receipt?: IngestReceipt | WaczReceipt;
}

export interface PartialUploadsParts {
  readonly folder: string;
  readonly intake: Pick<IntakeService, "take" | "ingestWacz" | "checkRoom">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly now: () => number;
}

const EXPIRY_MS = 7 * 24 * 3_600_000;
const SWEEP_MS = 3_600_000;
/** Disk space is reserved for uploads that were active within this time. */
const ACTIVE_MS = 15 * 60_000;
const FILE = /^([0-9a-f-]{36})\./;

export class PartialUploads implements Component {
  readonly name = "partial uploads";
  readonly #parts: PartialUploadsParts;
  readonly #entries = new Map<string, Entry>();
  readonly #stopped = new AbortController();
  readonly #sweeps = new Scheduler({
    schedule: { intervalMs: SWEEP_MS },
    run: () => this.#sweep().then(() => undefined),
    onError: () => undefined,
  });

  constructor(parts: PartialUploadsParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { folder } = this.#parts;
    const names = existsSync(folder) ? await readdir(folder) : [];
    for (const name of names) {
      const id = FILE.exec(name)?.[1];
      if (id === undefined) continue;
      // Left over from a crash.
      if (!names.includes(`${id}.json`)) await rm(join(folder, name), { force: true });
      if (name !== `${id}.json`) continue;
      const upload = JSON.parse(await readFile(join(folder, name), "utf8")) as PartialUpload;
      const entry = this.#entryOf(upload, await sizeOf(this.#pathOf(id, "part")));
      this.#entries.set(id, entry);
      // The process ended before the file was in the archive.
      if (entry.received === upload.sizeBytes) void this.status(upload.collection, id).catch(() => undefined);
    }
    await this.#sweep();
    this.#sweeps.start();
  }

  async stop(): Promise<void> {
    this.#stopped.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#sweeps.stop();
    for (const entry of this.#entries.values()) {
      await entry.transfer?.ended;
      await entry.part?.[Symbol.asyncDispose]();
    }
  }

  /**
   * @returns the id of the upload. @throws {StorageError} the volume has no space for it in addition to other active
   * uploads
   */
  async create(upload: PartialUpload): Promise<string> {
    // Only the archive files of a package count, which are not known yet.
    const file = upload.filename?.toLowerCase().endsWith(".wacz") === true ? undefined : upload;
    await this.#parts.intake.checkRoom(upload.sizeBytes + this.#reservedBytes(), file);
    await mkdir(this.#parts.folder, { recursive: true });
    const id = randomUUID();
    await writeDurably(this.#pathOf(id, "json"), JSON.stringify(upload));
    this.#entries.set(id, this.#entryOf(upload, 0));
    return id;
  }

  /**
   * Aborts any running transfer of this upload, whose client has evidently lost the connection.
   *
   * @returns the bytes received; if that is all of them, the file is ingested. `undefined` if there is no such upload
   * @throws {IngestError} the complete file was rejected
   */
  async status(collection: string, id: string) {
    const entry = this.#find(collection, id);
    if (entry === undefined) return undefined;
    const offset = await this.#exclusively(entry, this.#stopped.signal, () => this.#settled(id, entry));
    return { offset, sizeBytes: entry.upload.sizeBytes };
  }

  /**
   * Appends to the upload. After the last byte, it returns once the file is ingested.
   *
   * @returns the bytes received; `undefined` if there is no such upload
   * @throws {IngestError} `OFFSET_MISMATCH`, or why the file is rejected
   * @throws whatever the body throws; the bytes received so far are kept
   */
  async append(
    { collection, id, offset }: { readonly collection: string; readonly id: string; readonly offset: number },
    body: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const entry = this.#find(collection, id);
    if (entry === undefined) return undefined;
    return this.#exclusively(entry, signal, async (running) => {
      const { sizeBytes } = entry.upload;
      const received = await this.#receivedOf(id, entry);
      if (received !== offset) throw new IngestError("OFFSET_MISMATCH", { expected: received, actual: offset });
      if (offset < sizeBytes) await this.#parts.intake.checkRoom(sizeBytes - offset);
      const chunks = body[Symbol.asyncIterator]();
      for (;;) {
        const next = await unlessAborted(chunks.next(), running);
        if (next.done === true) return this.#settled(id, entry);
        await this.#add(id, entry, next.value);
      }
    });
  }

  /** What was stored, once the file is ingested. It is kept for at least an hour, but not across a restart. */
  receiptOf(collection: string, id: string): IngestReceipt | WaczReceipt | undefined {
    return this.#find(collection, id)?.receipt;
  }

  /** It waits for an ingest that has begun. `stored`: it came too late, and the file stays in the archive. */
  async remove(collection: string, id: string): Promise<"removed" | "stored" | "unknown"> {
    const entry = this.#find(collection, id);
    if (entry === undefined) return "unknown";
    return this.#exclusively(entry, this.#stopped.signal, async () => {
      if (entry.receipt !== undefined) return "stored";
      await this.#delete(id, entry);
      return "removed";
    });
  }

  metadataOf(collection: string, id: string): string | undefined {
    return this.#find(collection, id)?.upload.metadata;
  }

  /** Once the file is ingested, there is no part file to open. */
  async #receivedOf(id: string, entry: Entry): Promise<number> {
    return entry.ingesting === undefined ? (await this.#open(id, entry)).size : this.#settled(id, entry);
  }

  async #add(id: string, entry: Entry, chunk: Uint8Array): Promise<void> {
    const { sizeBytes } = entry.upload;
    const size = entry.received + chunk.length;
    if (size > sizeBytes) throw new IngestError("SIZE_MISMATCH", { expected: sizeBytes, actual: size });
    const part = await this.#open(id, entry);
    await this.#rollBackOnError(entry, part, part.append(chunk));
    entry.received = size;
    entry.activeAtMs = this.#parts.now();
  }

  #find(collection: string, id: string): Entry | undefined {
    const entry = this.#entries.get(id);
    return entry?.upload.collection === collection ? entry : undefined;
  }

  #pathOf(id: string, ending: "json" | "part"): string {
    return join(this.#parts.folder, `${id}.${ending}`);
  }

  #entryOf(upload: PartialUpload, received: number): Entry {
    const activeAtMs = this.#parts.now();
    return { upload, received, activeAtMs, part: undefined, transfer: undefined, ingesting: undefined };
  }

  /** The remaining bytes of all active uploads, for which the volume must have space. */
  #reservedBytes(): number {
    const activeFrom = this.#parts.now() - ACTIVE_MS;
    return [...this.#entries.values()]
      .filter(({ ingesting, activeAtMs }) => ingesting === undefined && activeAtMs > activeFrom)
      .reduce((sum, { upload, received }) => sum + upload.sizeBytes - received, 0);
  }

  /** Aborts the running transfer, then runs `work` exclusively. */
  async #exclusively<T>(entry: Entry, signal: AbortSignal, work: (running: AbortSignal) => Promise<T>): Promise<T> {
    const before = entry.transfer;
    const abort = new AbortController();
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    entry.transfer = { abort, ended };
    before?.abort.abort(new DOMException("another request has resumed this upload", "AbortError"));
    try {
      await before?.ended;
      return await work(anySignal([signal, abort.signal, this.#stopped.signal]));
    } finally {
      resolve();
    }
  }

  async #open(id: string, entry: Entry): Promise<PartFile> {
    if (entry.part === undefined) {
      const checkRoom = () => this.#parts.intake.checkRoom(0);
      entry.part = await PartFile.open(this.#pathOf(id, "part"), { checkRoom }, this.#stopped.signal);
      entry.received = entry.part.size;
    }
    return entry.part;
  }

  /**
   * After a failed write, the running hash is invalid and unflushed data may be lost. The upload is therefore rolled
   * back to the flushed size, and the part file is reopened and hashed again.
   */
  async #rollBackOnError<T>(entry: Entry, part: PartFile, writing: Promise<T>): Promise<T> {
    try {
      return await writing;
    } catch (error) {
      entry.part = undefined;
      await part[Symbol.asyncDispose]();
      entry.received = part.flushedSize;
      await truncate(part.path, part.flushedSize);
      throw storageErrorOf(error, part.path) ?? error;
    }
  }

  /** @returns the bytes received. If that is all of them, the file is ingested. */
  async #settled(id: string, entry: Entry): Promise<number> {
    const { sizeBytes } = entry.upload;
    if (entry.ingesting === undefined) {
      if (entry.received < sizeBytes) return entry.received;
      // The client may disconnect before the end and request the result later.
      entry.ingesting = this.#ingest(id, entry);
    }
    await entry.ingesting;
    return sizeBytes;
  }

  async #ingest(id: string, entry: Entry): Promise<void> {
    const path = this.#pathOf(id, "part");
    try {
      entry.receipt = await this.#store(id, entry);
      entry.activeAtMs = this.#parts.now();
    } catch (error) {
      // Resumes at the next start.
      if (this.#stopped.signal.aborted) throw error;
      const failure = storageErrorOf(error, path);
      if (failure !== undefined) {
        // The next request retries, or learns how much it must send again.
        entry.received = await sizeOf(path);
        entry.ingesting = undefined;
        throw failure;
      }
      // Keep a rejection, so that a client that lost the connection can ask for it. After any other failure, the file
      // can be sent again.
      if (!(error instanceof IngestError)) this.#entries.delete(id);
      await this.#removeFiles(id);
      throw error;
    } finally {
      await entry.part?.[Symbol.asyncDispose]();
      entry.part = undefined;
    }
    await this.#removeFiles(id);
    const { author, collection, filename = entry.receipt.hash } = entry.upload;
    await this.#parts.changes.record(author, { action: "upload", collection, subject: filename });
  }

  async #store(id: string, entry: Entry): Promise<IngestReceipt | WaczReceipt> {
    const { intake } = this.#parts;
    // Checked first, because ingest deletes a file that it has no space to index.
    await intake.checkRoom(0);
    const part = await this.#open(id, entry);
    const file = { path: part.path, hash: await this.#rollBackOnError(entry, part, part.finish()), size: part.size };
    const options = { ...entry.upload, sha256: undefined, origin: uploadedBy(entry.upload.author) };
    const isPackage = await isZipFile(file.path);
    return isPackage ? intake.ingestWacz(file, options, this.#stopped.signal) : intake.take(file, options);
  }

  async #delete(id: string, entry: Entry): Promise<void> {
    await entry.part?.[Symbol.asyncDispose]();
    entry.part = undefined;
    this.#entries.delete(id);
    await this.#removeFiles(id);
  }

  async #removeFiles(id: string): Promise<void> {
    for (const ending of ["part", "json"] as const) await rm(this.#pathOf(id, ending), { force: true });
  }

  /** Removes expired uploads. */
  async #sweep(): Promise<void> {
    const endMs = this.#parts.now() - EXPIRY_MS;
    for (const [id, entry] of this.#entries) {
      if (entry.receipt !== undefined && entry.activeAtMs > this.#parts.now() - SWEEP_MS) continue;
      const files = [this.#pathOf(id, "part"), this.#pathOf(id, "json")];
      const times = await Promise.all(
        files.map((file) =>
          stat(file).then(
            ({ mtimeMs }) => mtimeMs,
            () => 0,
          ),
        ),
      );
      if (Math.max(...times) < endMs)
        await this.#exclusively(entry, this.#stopped.signal, () => this.#delete(id, entry));
    }
  }
}

async function sizeOf(file: string): Promise<number> {
  return stat(file).then(
    ({ size }) => size,
    () => 0,
  );
}
