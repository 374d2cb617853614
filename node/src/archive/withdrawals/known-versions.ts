/**
 * Which files of a collection are versions of each other. A replacement in the journal says so. Where the shorter file
 * stays, or only the collection's record had the replacement, an edit does: its value is the hash of the longer file.
 */
import type { JournalEntry } from "../catalog/journal.ts";
import type { EditService, NewEdit } from "../edits/edits.ts";
import type { WithdrawnFiles } from "../ingest/withdrawn-files.ts";
import { LONGER_VERSION, type Replacements } from "./replacements.ts";

export type FileName = Pick<JournalEntry, "collection" | "hash">;

interface KnownVersionParts {
  readonly edits: Pick<EditService, "list">;
  readonly ingest: { readonly withdrawnFiles: Pick<WithdrawnFiles, "everReplacedIn"> };
}

const PAGE = 1_000;

/** Writes those that are new. @throws {StorageError} */
export async function noteVersions(
  edits: Pick<EditService, "list" | "write">,
  collection: string,
  versions: Replacements,
): Promise<void> {
  const noted = await notedVersions(edits, collection);
  const added = [...versions].flatMap(([hash, value]): NewEdit | [] =>
    noted.get(hash) === value
      ? []
      : { kind: LONGER_VERSION, key: `${collection}/${hash}`, value, collection, author: "" },
  );
  for (let at = 0; at < added.length; at += PAGE) await edits.write(...added.slice(at, at + PAGE));
}

/** Also of the files that were taken down, or added again. */
export async function knownVersions({ edits, ingest }: KnownVersionParts, collection: string): Promise<Replacements> {
  const noted = await notedVersions(edits, collection);
  return new Map([...noted, ...(await ingest.withdrawnFiles.everReplacedIn(collection))]);
}

async function notedVersions(edits: KnownVersionParts["edits"], collection: string): Promise<Replacements> {
  const noted = new Map<string, string>();
  const prefix = `${collection}/`;
  for (let after: string | undefined; ;) {
    const page = await edits.list({ kind: LONGER_VERSION, prefix, after, limit: PAGE });
    for (const { key, value } of page) if (typeof value === "string") noted.set(key.slice(prefix.length), value);
    if (page.length < PAGE) return noted;
    after = page.at(-1)?.key;
  }
}
