/** Writes the captures of one copy into WARC files, and hands these to the ingest path. */
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { IntakeService } from "../../../archive/archive.ts";
import { ingestCrawlFile } from "../../../collect/crawl/lifecycle/crawl-files.ts";
import { blockOf, type NewRecord, WarcWriter } from "../../../collect/crawl/warc/warc-writer.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import type { ArchiveCopy } from "../../../model/crawls/archive-copies.ts";
import type { FileOrigin } from "../../../model/files/file-origin.ts";

export class CopyFiles {
  readonly #folder: string;
  readonly #intake: IntakeService;
  readonly #copy: ArchiveCopy;
  readonly #origin: FileOrigin;
  readonly #writer: WarcWriter;

  /** @param folder - is emptied when the node starts */
  constructor(folder: string, intake: IntakeService, copy: ArchiveCopy, author: string) {
    this.#folder = folder;
    this.#intake = intake;
    this.#copy = copy;
    this.#origin = { kind: "other-archive", archive: copy.archive_name, ...(author !== "" && { author }) };
    this.#writer = new WarcWriter(folder);
  }

  get unstoredBytes(): number {
    return this.#writer.open?.size ?? 0;
  }

  write(record: NewRecord): Promise<void> {
    return this.#writer.write([record], () => {
      const date = new Date();
      const name = `copy-${this.#copy.id}-${timestampOf(date)}-${randomBytes(2).toString("hex")}`;
      const lines = [
        "software: archive-node",
        "format: WARC File Format 1.1",
        `description: ${this.#copy.scope} ${this.#copy.url}, copied from ${this.#copy.archive_name}`,
      ];
      const fields = { "WARC-Filename": `${name}.warc.gz` };
      const block = blockOf(`${lines.join("\r\n")}\r\n`);
      return { name, first: { type: "warcinfo", date, contentType: "application/warc-fields", fields, block } };
    });
  }

  /** What was written is in the collection, durably, when this resolves. @throws {IngestError} {StorageError} */
  async store(): Promise<void> {
    const { open } = this.#writer;
    if (open === undefined) return;
    await this.#writer.finish();
    const path = join(this.#folder, `${open.name}.warc.gz`);
    try {
      await ingestCrawlFile(
        path,
        { collection: this.#copy.collection, origin: this.#origin, isExempt: true },
        this.#intake,
      );
    } finally {
      await rm(path, { force: true });
    }
  }
}
