/** Finds the captures of a collection that have certain content, and the revisits that may refer to certain captures. */
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { ContentPosition } from "../catalog/content-keys.ts";
import type { FilePosition } from "../catalog/file-pieces.ts";
import type { KeyPosition } from "../catalog/revisits.ts";
import type { StoredCapture } from "../catalog/stored-capture.ts";
import { digestKey } from "../warc/digest.ts";

type Index = Pick<CaptureIndex, "read">;
type Batches = AsyncGenerator<readonly StoredCapture[], void>;

interface Contents {
  readonly collection: string;
  /** As `digestKey` spells them. */
  readonly digests: ReadonlySet<string>;
  /** Otherwise only revisits are found. */
  readonly isAnyType: boolean;
}

const BATCH = 1_000;
/** Each may need a few pages from the disk, and other lookups wait meanwhile. */
const ASKED_PER_CALL = 200;

function* inParts(all: ReadonlySet<string>): Generator<readonly string[], void> {
  const sorted = [...all].sort();
  for (let at = 0; at < sorted.length; at += ASKED_PER_CALL) yield sorted.slice(at, at + ASKED_PER_CALL);
}

/** Complete even while the takedown index is being built, which only makes it slower. It may yield a capture twice. */
export async function* withContent(index: Index, contents: Contents, signal: AbortSignal): Batches {
  const { collection, digests, isAnyType } = contents;
  if (digests.size === 0) return;
  const fits = ({ type, digest }: StoredCapture) => (isAnyType || type === "revisit") && digests.has(digestKey(digest));
  const indexed = await index.read("takedownPosition", undefined as never, signal);
  for (const part of inParts(digests)) {
    const query = { collection, digests: part, isAnyType, limit: BATCH };
    let after: ContentPosition | undefined;
    do {
      const { ids, next } = await index.read("contentIds", { ...query, after }, signal);
      if (ids.length > 0) yield (await index.read("capturesOf", { collection, ids }, signal)).filter(fits);
      after = next;
    } while (after !== undefined);
  }
  const rest = { collection, digests: digests.size <= BATCH ? [...digests] : undefined, isAnyType, limit: BATCH };
  let after: FilePosition | undefined = indexed;
  do {
    const { captures, next }: Page = await index.read("revisits", { ...rest, after }, signal);
    yield captures.filter(fits);
    after = next;
  } while (after !== undefined);
}

interface Page {
  readonly captures: readonly StoredCapture[];
  readonly next: FilePosition | undefined;
}

/** The revisits that have one of these keys. */
export async function* revisitsAt(
  index: Index,
  collection: string,
  keys: ReadonlySet<string>,
  signal: AbortSignal,
): Batches {
  for (const part of inParts(keys)) {
    let after: KeyPosition | undefined;
    do {
      const { ids, next } = await index.read(
        "revisitIdsOfKeys",
        { collection, keys: part, after, limit: BATCH },
        signal,
      );
      if (ids.length > 0) yield await index.read("capturesOf", { collection, ids }, signal);
      after = next;
    } while (after !== undefined);
  }
}
