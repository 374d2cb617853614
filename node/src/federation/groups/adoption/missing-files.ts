/** Compares an adopted collection with the files that its lost owner has signed. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";

export interface MissingParts {
  readonly services: Pick<ArchiveServices, "history">;
  readonly records: Pick<CollectionRecords, "listedFiles" | "signedFiles">;
}

/** Files that this archive has withdrawn are not missing. */
export async function countMissing(
  { services, records }: MissingParts,
  name: string,
  ref: CollectionRef,
  signal: AbortSignal,
): Promise<number> {
  let missing = 0;
  for await (const listed of records.listedFiles(ref, undefined, signal)) {
    const signed = await records.signedFiles(ref, listed, signal);
    const states = await services.history.states(name, [...signed], signal);
    missing += signed.size - [...states.values()].filter(({ isHeld, mayCopyHere }) => isHeld || !mayCopyHere).length;
  }
  return missing;
}
