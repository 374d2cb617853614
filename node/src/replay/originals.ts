/**
 * Finds the original of a revisit for an export: in the collection of the revisit, or else in another one that the caller
 * may read. Hidden captures are never found, and the result does not tell them from missing ones.
 */
import type { AccessScope } from "../archive/catalog/access.ts";
import type { CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { FileIntegrity } from "../archive/integrity/file-integrity.ts";
import { digestKey } from "../archive/warc/digest.ts";
import { joinCaptures, openScope } from "./cdx-queries/joined-captures.ts";
import { EMPTY_DIGEST, type OriginalLookUp, originalLookUp } from "./raw-capture.ts";
import { isReadable, unlessDamaged } from "./record-copy.ts";

export interface OriginalParts {
  readonly index: CaptureReader;
  readonly integrity: Pick<FileIntegrity, "open">;
  readonly scopeOf: (collection: string) => AccessScope | undefined;
}

export type HeldCapture = StoredCapture & { readonly collection: string };

/** Unreadable records that are passed over in search of another copy. */
const MAX_UNREADABLE = 3;

export const recordKey = ({ hash, place }: StoredCapture): string => `${hash} ${place.offset} ${place.skip}`;

/**
 * Remembers the contents of one URL while captures pass in index order. Most revisits repeat an earlier capture of their
 * own URL, so their records need not be read.
 */
export class EarlierContents {
  readonly #byDigest = new Map<string, StoredCapture>();
  #urlkey = "";

  /** @returns for a revisit, the earlier capture with its content */
  pass(capture: StoredCapture): StoredCapture | undefined {
    const { urlkey, type, digest, original } = capture;
    if (urlkey !== this.#urlkey) this.#byDigest.clear();
    this.#urlkey = urlkey;
    // Writers repeat a digest as they first wrote it. One in another encoding is found by reading the record.
    if (type !== "revisit" && original === undefined) this.#byDigest.set(digest, capture);
    const earlier = type === "revisit" ? this.#byDigest.get(digest) : undefined;
    return earlier === undefined || digest === "-" || digestKey(digest) === EMPTY_DIGEST ? undefined : earlier;
  }
}

/** Finds nothing for a revisit whose own record cannot be read. */
export async function lookUpOf(
  { integrity }: OriginalParts,
  revisit: StoredCapture,
  signal: AbortSignal,
): Promise<OriginalLookUp> {
  const isHeld = revisit.original === undefined;
  const lookUp = isHeld ? await unlessDamaged(originalLookUp(integrity.open, revisit, signal)) : undefined;
  return lookUp ?? (() => Promise.resolve(undefined));
}

/** @param place.collection - of the revisit @param place.readable - all that may have the original */
export async function readableOriginal(
  { index, integrity, scopeOf }: OriginalParts,
  lookUp: OriginalLookUp,
  place: { readonly collection: string; readonly readable: readonly string[] },
  signal: AbortSignal,
): Promise<HeldCapture | undefined> {
  const unreadable = new Set<string>();
  const isOwn = (name: string): boolean => name === place.collection;
  const among = (names: readonly string[]) => {
    const scopes = names.flatMap((name) => scopeOf(name) ?? []);
    return lookUp(joinCaptures(index, scopes), openScope(""), (other) => unreadable.has(recordKey(other)));
  };
  while (unreadable.size < MAX_UNREADABLE) {
    const found =
      (await among(place.readable.filter(isOwn))) ?? (await among(place.readable.filter((name) => !isOwn(name))));
    if (found?.collection === undefined) return undefined;
    if (await isReadable(integrity.open, found, signal)) return { ...found, collection: found.collection };
    unreadable.add(recordKey(found));
  }
  return undefined;
}
