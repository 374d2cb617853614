/**
 * Keeps a confined source from taking the name of another collection's source. It would displace that one, and the
 * files that stay in place under this name would be read from its own location. The operator knows neither.
 */
import type { InPlaceFiles } from "../../../archive/locations/in-place/in-place-files.ts";
import type { Entry, Settings } from "../../../archive/settings/settings.ts";
import { prepared } from "../../../archive/storage/database.ts";
import { confinementOf, type SourceConfig } from "../../../contract/settings/sources.ts";
import type { CollectionCause } from "../../../platform/lifecycle/node-state.ts";

/** @returns a function that lists the sources that are left out */
export function refuseTakenNames(
  settings: Pick<Settings, "of" | "derive">,
  files: Pick<InPlaceFiles, "exists" | "database">,
): () => readonly CollectionCause[] {
  let refused: readonly Entry<SourceConfig>[] = [];
  const ofUsers = (name: string) => settings.of("user", "sources")?.get(name);
  const isTaken = ({ name, collection }: SourceConfig): boolean => {
    const known = files.exists
      ? prepared(files.database, "SELECT collection FROM sources WHERE name = ?").get(name)
      : undefined;
    return [ofUsers(name)?.collection, known?.["collection"]].some((one) => (one ?? collection) !== collection);
  };
  settings.derive("sources", (entries) => {
    refused = entries.filter((entry) => confinementOf(entry) !== undefined && isTaken(entry.value));
    return entries.flatMap((entry): readonly Entry<SourceConfig>[] => {
      if (!refused.includes(entry)) return [entry];
      const value = ofUsers(entry.key);
      return value === undefined ? [] : [{ key: entry.key, value, owner: "user" }];
    });
  });
  return () =>
    refused.map(({ key, value }) => ({
      collection: value.collection,
      cause: `source ${key} does not run, because a source of another collection has or had this name: choose another`,
    }));
}
