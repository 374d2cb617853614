/** Converts between a watch and the fields of its form. Pure. */
import { DEFAULT_PAUSE_MINUTES, type WatchEntry } from "../../../contract/settings/watches.ts";
import { filled, type TypedValues, withoutUndefined } from "../../../web/ui/typed-values.ts";

export type WatchKind = "page" | "search";

/** Each collection and destination has a checkbox, whose name is this prefix and its own. */
export const TICKED = { collections: "collection:", destinations: "destination:" } as const;

export function valuesOf(watch: Partial<WatchEntry>): TypedValues {
  const { name, url, query, collections = [], destinations = [], pauseMinutes = DEFAULT_PAUSE_MINUTES } = watch;
  const ticks = [
    ...collections.map((one) => TICKED.collections + one),
    ...destinations.map((one) => TICKED.destinations + one),
  ];
  return { name, url, query, pause: String(pauseMinutes), ...Object.fromEntries(ticks.map((tick) => [tick, "on"])) };
}

/** Not validated yet. */
export function watchOf(values: TypedValues): WatchEntry {
  const ticked = (prefix: string) => {
    const names = Object.keys(values).flatMap((field) => (field.startsWith(prefix) ? field.slice(prefix.length) : []));
    return names.length === 0 ? undefined : names;
  };
  const pause = filled(values["pause"]);
  return withoutUndefined({
    name: values["name"]?.trim() ?? "",
    url: filled(values["url"]),
    query: filled(values["query"]),
    collections: ticked(TICKED.collections),
    destinations: ticked(TICKED.destinations),
    pauseMinutes: pause === undefined ? undefined : Number(pause),
  }) as WatchEntry;
}
