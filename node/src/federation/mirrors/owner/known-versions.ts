/**
 * The versions of its records that this archive knows. A mirror with another one shows that the archive was restored
 * from an older state: the number alone does not tell, because the archive may have signed a later one since.
 */
import type { Edit, EditService, NewEdit } from "../../../archive/edits/edits.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { type HistoryPart, HistoryPartSchema, historyUpTo } from "../../../protocol/collection-messages.ts";
import type { CollectionRecord } from "../../../protocol/collection-record.ts";

const KIND = "collection-record-version";
/** Holds the newest version that was restored. It includes all earlier ones. */
const RESTORED = "restored";
const UNCONFIRMED = "unconfirmed";
const isHistoryPart = lazyValidator(HistoryPartSchema);
const PAGE = 500;

export const versionEdit = (collection: string, version: number): NewEdit => edit(`${collection}/${version}`, true);

/** The reverse of {@link versionEdit}; `undefined` for any other edit. */
export function versionIn({
  kind,
  key,
}: Pick<Edit, "kind" | "key">): Pick<CollectionRecord, "collection" | "version"> | undefined {
  const [collection = "", version = ""] = key.split("/");
  return kind === KIND && /^\d+$/.test(version) ? { collection, version: Number(version) } : undefined;
}

export const restoredEdit = (collection: string, version: number): NewEdit =>
  edit(`${collection}/${RESTORED}`, version);

/** For a record from a backup or a holder. This archive cannot know what it decided afterwards. */
export function unconfirmedEdit(record: CollectionRecord, furtherBlocks = 0): NewEdit {
  const { version, blocks } = historyUpTo(record);
  return edit(`${record.collection}/${UNCONFIRMED}`, { version, blocks: blocks + furtherBlocks });
}

export async function unconfirmedPart(
  edits: Pick<EditService, "get">,
  collection: string,
): Promise<HistoryPart | undefined> {
  const value = (await edits.get(KIND, `${collection}/${UNCONFIRMED}`))?.value;
  return value !== undefined && isHistoryPart(value) ? value : undefined;
}

/** When this archive last took the collection's record from a backup, a replica or a holder, or recovered it. */
export async function lastRestoreMs(edits: Pick<EditService, "get">, collection: string): Promise<number | undefined> {
  const stored = await edits.get(KIND, `${collection}/${UNCONFIRMED}`);
  return stored && Date.parse(stored.editedAt);
}

export async function isKnownVersion(
  edits: Pick<EditService, "get">,
  collection: string,
  version: number,
): Promise<boolean> {
  const restored = (await edits.get(KIND, `${collection}/${RESTORED}`))?.value;
  if (typeof restored === "number" && version <= restored) return true;
  return hasOwnEntry(edits, collection, version);
}

/** Whether this archive has signed or dealt with this very version. A restore makes all earlier ones known without that. */
export async function hasOwnEntry(
  edits: Pick<EditService, "get">,
  collection: string,
  version: number,
): Promise<boolean> {
  return (await edits.get(KIND, `${collection}/${version}`)) !== undefined;
}

/** The known versions that exceed this one, as after a clock was set back. */
export async function versionsAbove(
  edits: Pick<EditService, "list">,
  collection: string,
  version: number,
): Promise<readonly number[]> {
  const prefix = `${collection}/`;
  const found: number[] = [];
  // Keys are sorted as text, and times before September 2001 have fewer digits.
  let after: string | undefined = version < 1e12 ? prefix : `${prefix}${version}`;
  while (after !== undefined) {
    const page: readonly Edit[] = await edits.list({ kind: KIND, prefix, after, limit: PAGE });
    found.push(...page.map(({ key }) => Number(key.slice(prefix.length))).filter((one) => one > version));
    after = page[PAGE - 1]?.key;
  }
  return found;
}

const edit = (key: string, value: unknown): NewEdit => ({ kind: KIND, key, value, collection: "", author: "" });
