/**
 * How the settings of a site or crawl on trial are stored. Released nodes would crawl it and publish the captures. They skip a
 * value without `collection`, so that member has another name. Pure.
 */
import type { EntryKind, Members } from "./entry-kind.ts";

export function hiddenWhileOnTrial<V extends { readonly collection: string }>(
  isOnTrial: (entry: V) => boolean,
): NonNullable<EntryKind<V>["stored"]> {
  return {
    write: (entry) => {
      const { collection, ...others } = entry;
      return isOnTrial(entry) ? { ...others, onTrialIn: collection } : entry;
    },
    read: (value) => {
      const { onTrialIn, ...others } = Object(value) as Members;
      return onTrialIn === undefined ? value : { ...others, collection: onTrialIn };
    },
  };
}
