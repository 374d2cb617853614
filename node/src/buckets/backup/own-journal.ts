/**
 * Proves from the archive's own journal that it contains a backup. That is nearly always so, and saves downloading and
 * comparing the backup's journal. Without a proof, callers compare the contents (`continuity.ts`).
 */

import { createHash, type Hash } from "node:crypto";
import { open } from "node:fs/promises";
import { Readable } from "node:stream";
import { journalPart, lineText, parsedLines } from "../../archive/catalog/journal-state.ts";
import { ONLY_FILES } from "../../archive/catalog/selected-lines.ts";
import type { BackupReader } from "./backup-reader.ts";
import type { StoredBackup } from "./bucket-layout.ts";

const STEP_BYTES = 4 * 1024 ** 2;

/** For one task: it does not notice changes of the bytes that it has read. Calls must not overlap. */
export class OwnJournal {
  readonly #path: string;
  /** Of the first `STEP_BYTES` × index bytes, so that all digests together take one pass. */
  readonly #steps: Hash[] = [createHash("sha256")];
  /** Reused, because the engine collects all garbage after every few megabytes of new buffers. */
  #buffer: Buffer | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** Hex SHA-256 of the first bytes. */
  async digestOf(bytes: number): Promise<string> {
    const whole = Math.floor(bytes / STEP_BYTES);
    while (this.#steps.length <= whole) this.#steps.push(await this.#continued(this.#steps.length - 1, STEP_BYTES));
    return (await this.#continued(whole, bytes % STEP_BYTES)).digest("hex");
  }

  /** Whether the journal of the backup is, byte for byte, the beginning of this one. */
  async beginsWith(reader: BackupReader, backup: StoredBackup): Promise<boolean> {
    const bytes = await this.sharedBytes(reader, backup);
    return bytes !== undefined && bytes === backup.journal.sizeBytes;
  }

  /** The length of the part that the backup has copied from a journal, if this one begins with that. */
  async sharedBytes(reader: BackupReader, backup: StoredBackup): Promise<number | undefined> {
    const copied = await reader.copied(backup);
    return copied !== undefined && copied.sha256 === (await this.digestOf(copied.bytes)) ? copied.bytes : undefined;
  }

  /** Whether it has all lines of the backup before `end`, including the restrictions that were added to it. */
  async contains(reader: BackupReader, backup: StoredBackup, end = Number.POSITIVE_INFINITY): Promise<boolean> {
    const start = backup.journal.sizeBytes;
    if (start > end || !(await this.beginsWith(reader, backup))) return false;
    return hasLines(await reader.restrictions(backup), () => journalPart(this.#path, start, end));
  }

  /** Hashes of the files that were withdrawn from a collection after a position. */
  async withdrawnAfter(start: number): Promise<readonly string[]> {
    const hashes: string[] = [];
    for await (const { withdrawal } of parsedLines(journalPart(this.#path, start), ONLY_FILES))
      if (withdrawal !== undefined) hashes.push(withdrawal.hash);
    return hashes;
  }

  async #continued(step: number, bytes: number): Promise<Hash> {
    const hash = (this.#steps[step] as Hash).copy();
    await using file = await open(this.#path);
    this.#buffer ??= Buffer.allocUnsafe(STEP_BYTES);
    for (let at = 0; at < bytes;) {
      const { bytesRead } = await file.read(this.#buffer, 0, bytes - at, step * STEP_BYTES + at);
      if (bytesRead === 0) break;
      hash.update(this.#buffer.subarray(0, bytesRead));
      at += bytesRead;
    }
    return hash;
  }
}

/** Whether a part of a journal has all of these lines. */
export async function hasLines(lines: string, part: () => Readable): Promise<boolean> {
  const lacking = new Set<string>();
  const kinds = new Set<string>();
  for await (const line of parsedLines(Readable.from([lines]), "all")) {
    lacking.add(lineText(line));
    if (line.edit !== undefined) kinds.add(line.edit.kind);
  }
  if (lacking.size === 0) return true;
  for await (const line of parsedLines(part(), kinds)) lacking.delete(lineText(line));
  return lacking.size === 0;
}
