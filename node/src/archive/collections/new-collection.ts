/** Decides whether a new collection may have a name. */
import { type CollectionRules, rulesOf } from "../../contract/collections/collection-rules.ts";
import type { CollectionList } from "./collection-list.ts";

export type NameConflict = "name-taken" | "name-deleted" | "name-has-files" | "public-name-used";

export type NameCheck = (
  name: string,
  rules: CollectionRules,
  signal: AbortSignal,
) => Promise<NameConflict | undefined>;

/** Files of a collection that is no longer declared keep its name, but not its rules. A new one must not publish them. */
export function nameCheck(
  collectionList: Pick<CollectionList, "all" | "isTrashedOrErased" | "publicNames">,
  mayHaveFiles: (name: string, signal: AbortSignal) => Promise<boolean>,
): NameCheck {
  return async (name, rules, signal) => {
    if (collectionList.all().some((collection) => collection.name === name)) return "name-taken";
    if (collectionList.isTrashedOrErased(name)) return "name-deleted";
    if (collectionList.publicNames.collectionOf(name) !== undefined) return "public-name-used";
    if (rules.access === "Private" && rulesOf(rules).networks === undefined) return undefined;
    return (await mayHaveFiles(name, signal)) ? "name-has-files" : undefined;
  };
}
