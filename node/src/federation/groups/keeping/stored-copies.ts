/** Reads what this archive stores of its mirrors, and remembers that until it can have changed. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Shelf } from "../../../archive/history/file-state.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import { refOf } from "../../mirrors/follow/apply-record.ts";
import { RecordError } from "../../mirrors/records/errors.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";

export interface StoredCopiesParts {
  readonly services: {
    readonly intake: { readonly room: Pick<ArchiveServices["intake"]["room"], "bytesOf"> };
    readonly holdings: Pick<ArchiveServices["holdings"], "nextChange" | "heldOf">;
    readonly mirrorStates: Pick<ArchiveServices["mirrorStates"], "all">;
  };
  readonly records: Pick<CollectionRecords, "get" | "listedFiles" | "signedFiles">;
}

export const HASHES_PER_QUERY = 500;

export class StoredCopies {
  readonly #parts: StoredCopiesParts;
  /** By collection. They are valid while the next change of a file is still the same one. */
  #sizes: { readonly until: Promise<void>; readonly bytes: Map<string, number> } | undefined;
  /** By mirror, with the feed and the size for which it was found. */
  readonly #compared = new Map<string, { readonly inputs: string; readonly hasAll: boolean }>();

  constructor(parts: StoredCopiesParts) {
    this.#parts = parts;
  }

  async bytesOf(collection: string, shelf?: Shelf): Promise<number> {
    const { holdings, intake } = this.#parts.services;
    const until = holdings.nextChange();
    if (this.#sizes?.until !== until) this.#sizes = { until, bytes: new Map() };
    const { bytes } = this.#sizes;
    const key = `${collection} ${shelf}`;
    const size = bytes.get(key) ?? (await intake.room.bytesOf(collection, shelf));
    bytes.set(key, size);
    return size;
  }

  /** Whether a mirror has every file of the owner's last record. False without a record that lists them. */
  async hasSignedFiles(local: string, signal: AbortSignal): Promise<boolean> {
    const { services, records } = this.#parts;
    const state = services.mirrorStates.all.get(local);
    const { record, isRevoked } = (state && records.get(refOf(state))) ?? {};
    if (state === undefined || record === undefined || isRevoked || record.excerpt === true) return false;
    const inputs = `${record.feed?.head} ${await this.bytesOf(local)}`;
    const known = this.#compared.get(local);
    if (known?.inputs === inputs) return known.hasAll;
    try {
      const hasAll = await this.#compare(local, refOf(state), signal);
      this.#compared.set(local, { inputs, hasAll });
      return hasAll;
    } catch (error) {
      // The mirror reports a feed that cannot be read. It must not stop the other copies.
      if (error instanceof RecordError) return false;
      throw error;
    }
  }

  async #compare(local: string, ref: CollectionRef, signal: AbortSignal): Promise<boolean> {
    const { services, records } = this.#parts;
    for await (const listed of records.listedFiles(ref, undefined, signal)) {
      for (let at = 0; at < listed.length; at += HASHES_PER_QUERY) {
        const signed = await records.signedFiles(ref, listed.slice(at, at + HASHES_PER_QUERY), signal);
        if ((await services.holdings.heldOf(local, [...signed], signal)).size < signed.size) return false;
      }
    }
    return true;
  }
}
