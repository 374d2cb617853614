/**
 * Carries out the owner's replacements of files that have grown. A mirror shows the shorter file until it has the latest
 * version, so that it never has neither. The shorter one then moves to the quarantine, like a withdrawn file.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { latestVersions } from "../../../archive/withdrawals/replacements.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import type { IndexFiles } from "../index-only/index-files.ts";
import type { CollectionRecords, StoredRecord } from "../records/interfaces.ts";
import { OWNERS_DECISION } from "./owner-withdrawals.ts";
import { type FileParts, WITHOUT_WAITING } from "./stored-files.ts";

interface Parts extends FileParts {
  readonly services: Pick<ArchiveServices, "holdings" | "mirrorStates">;
  readonly records: Pick<CollectionRecords, "feed">;
  readonly indexFiles: Pick<IndexFiles, "withdraw">;
}

export class ReplacedFiles {
  readonly #parts: Parts;
  /** The longer files that the mirror of a record waits for. */
  readonly #awaited = new WeakMap<StoredRecord, readonly string[]>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Whether a longer file has arrived since the record was applied. */
  async hasArrived(name: string, stored: StoredRecord, signal: AbortSignal): Promise<boolean> {
    const awaited = this.#awaited.get(stored) ?? [];
    return awaited.length > 0 && (await this.#parts.services.holdings.heldOf(name, awaited, signal)).size > 0;
  }

  isWaiting(stored: StoredRecord): boolean {
    return (this.#awaited.get(stored) ?? []).length > 0;
  }

  /** @returns whether files may have moved to the quarantine @throws {StorageError} */
  async apply(name: string, ref: CollectionRef, stored: StoredRecord, signal: AbortSignal): Promise<boolean> {
    if (this.#awaited.has(stored) && !(await this.hasArrived(name, stored, signal))) return false;
    const { services, records, withdraw, indexFiles } = this.#parts;
    const replacements = new Map((await records.feed(ref, signal)).replacements);
    const done = await services.holdings.withdrawnOf(name, [...replacements.keys()], signal);
    const open = [...replacements.keys()].filter((file) => !done.has(file));
    const latest = latestVersions(replacements, open);
    const held = await services.holdings.heldOf(name, [...latest.values()], signal);
    const awaited: string[] = [];
    for (const [file, longest] of latest) {
      signal.throwIfAborted();
      if (services.mirrorStates.all.get(name)?.isIndexOnly) await indexFiles.withdraw(name, file, "deleted", signal);
      const withdrawn = await withdraw(name, file, WITHOUT_WAITING, {
        ...OWNERS_DECISION,
        cause: "replaced",
        successor: replacements.get(file),
        unlessHeld: !held.has(longest),
      });
      if (withdrawn === undefined) awaited.push(longest);
    }
    this.#awaited.set(stored, awaited);
    return awaited.length < latest.size;
  }
}
