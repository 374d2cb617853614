/** Finds the captures of a collection that have certain content, and the revisits that may refer to certain captures. */
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { type ContentPosition, contentKey } from "../catalog/content-keys.ts";
import type { FilePosition } from "../catalog/file-pieces.ts";
import type { StoredCapture } from "../catalog/stored-capture.ts";
import { digestKey } from "../warc/digest.ts";

type Index = Pick<CaptureIndex, "read">;
type Batches = AsyncGenerator<readonly StoredCapture[], void>;

interface Contents {
  readonly collection: string;
  /** As `digestKey` spells them. */
  readonly digests: ReadonlySet<string>;
  /** The revisits with these URL keys are found too, whatever their digest. */
  readonly urlkeys?: ReadonlySet<string>;
  /** Otherwise only revisits are found. */
  readonly isAnyType: boolean;
}

interface Page {
  readonly captures: readonly StoredCapture[];
  readonly next: FilePosition | undefined;
}

const BATCH = 1_000;
/** Each may need a few pages from the disk, and other lookups wait meanwhile. */
const KEYS_PER_CALL = 400;

/** Complete even while the takedown index is being built, which only makes it slower. It may yield a capture twice. */
export async function* withContent(index: Index, contents: Contents, signal: AbortSignal): Batches {
  const { collection, digests, urlkeys = new Set(), isAnyType } = contents;
  const asked = digests.size + urlkeys.size;
  if (asked === 0) return;
  const fits = ({ type, digest, urlkey }: StoredCapture): boolean =>
    type === "revisit"
      ? urlkeys.has(urlkey) || digests.has(digestKey(digest))
      : isAnyType && digests.has(digestKey(digest));
  let after: FilePosition | undefined = await index.read("takedownPosition", undefined as never, signal);
  const keys = [
    ...[...digests, ...urlkeys].map((one) => contentKey(collection, one, true)),
    ...(isAnyType ? [...digests] : []).map((one) => contentKey(collection, one, false)),
  ];
  for await (const batch of indexed(index, collection, keys, signal)) yield batch.filter(fits);
  const filter = asked <= 2 * BATCH ? { digests: [...digests], urlkeys: [...urlkeys] } : { digests: undefined };
  const query = { collection, ...filter, isAnyType, limit: BATCH };
  while (after !== undefined) {
    const { captures, next }: Page = await index.read("revisits", { ...query, after }, signal);
    yield captures.filter(fits);
    after = next;
  }
}

/** Asks in the order of the index, so that none of its pages is read twice. */
async function* indexed(index: Index, collection: string, all: readonly number[], signal: AbortSignal): Batches {
  const sorted = [...new Set(all)].sort((a, b) => a - b);
  for (let at = 0; at < sorted.length; at += KEYS_PER_CALL) {
    const keys = sorted.slice(at, at + KEYS_PER_CALL);
    let after: ContentPosition | undefined;
    do {
      const { ids, next } = await index.read("contentIds", { keys, after, limit: BATCH }, signal);
      if (ids.length > 0) yield await index.read("capturesOf", { collection, ids }, signal);
      after = next;
    } while (after !== undefined);
  }
}
