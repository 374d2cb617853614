/** Gives a mirror the owner's notes on sites. Those in this archive's configuration come first. */
import { isDeepStrictEqual } from "node:util";
import type { Settings } from "../../../archive/settings/settings.ts";
import { siteEntryKey } from "../../../contract/settings/sites.ts";
import { type CollectionRecord, recordSiteNotes } from "../../../protocol/collection-record.ts";

/** @throws {StorageError} */
export async function followSiteNotes(
  settings: Pick<Settings, "get" | "entries" | "save" | "remove">,
  name: string,
  record: CollectionRecord,
): Promise<void> {
  const wanted = new Map(recordSiteNotes(record, name).map((note) => [siteEntryKey(name, note.host), note]));
  const dropped = settings
    .entries("sites")
    .filter(({ key, value, owner }) => value.collection === name && owner === "user" && !wanted.has(key));
  const changed = [...wanted].filter(([key, note]) => {
    const stored = settings.get("sites", key);
    return stored === undefined || (stored.owner === "user" && !isDeepStrictEqual(stored.value, note));
  });
  await Promise.all([
    ...dropped.map(({ key }) => settings.remove("sites", key, "")),
    ...changed.map(([, note]) => settings.save("sites", note, "")),
  ]);
}
