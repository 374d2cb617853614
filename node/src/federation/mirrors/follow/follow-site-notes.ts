/** Gives a mirror the owner's notes on sites. Those in this archive's configuration come first. */
import { isDeepStrictEqual } from "node:util";
import type { Settings } from "../../../archive/settings/settings.ts";
import { siteEntryKey } from "../../../contract/settings/sites.ts";
import type { CollectionRecord } from "../../../protocol/collection-record.ts";
import { recordSiteNotes, wireSites } from "../../../protocol/record-sites.ts";

/** @throws {StorageError} */
export async function followSiteNotes(
  settings: Pick<Settings, "get" | "list" | "entries" | "write">,
  name: string,
  record: CollectionRecord,
): Promise<void> {
  // The notes of a deleted collection stay for as long as its files do.
  if (record.deleted === true) return;
  const wanted = new Map(recordSiteNotes(record, name).map((note) => [siteEntryKey(name, note.host, note.path), note]));
  // A former owner whose notes never fitted into a record has the only copy of the rest. Only an owner writes `siteCare`.
  const isOnlyHere = (key: string): boolean =>
    settings.get("siteCare", key) !== undefined && wireSites(settings.list("sites"), name).omitted_sites !== undefined;
  const dropped = settings
    .entries("sites")
    .filter(({ key, value, owner }) => value.collection === name && owner === "user" && !wanted.has(key))
    .filter(({ key }) => !isOnlyHere(key));
  const changed = [...wanted].filter(([key, note]) => {
    const stored = settings.get("sites", key);
    return stored === undefined || (stored.owner === "user" && !isDeepStrictEqual(stored.value, note));
  });
  await settings.write(
    [
      ...dropped.map(({ key }) => ({ kind: "sites" as const, key, value: null })),
      ...changed.map(([key, value]) => ({ kind: "sites" as const, key, value })),
    ],
    "",
  );
}
