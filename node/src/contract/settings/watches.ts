/** Entries of the kind `watches`: pages and searches about whose changes staff are notified. */
import Type, { type Static } from "typebox";
import type { EntryKind } from "./entry-kind.ts";
import { NAME, urlListProblem } from "./fields.ts";

export const MAX_WATCHES = 256;
export const DEFAULT_PAUSE_MINUTES = 60;

export const WatchSchema = Type.Object({
  name: Type.String({ ...NAME, description: "Name of the watch. Notifications quote it." }),
  url: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 2048,
      description: "Address of a page. A notification is sent when it changes.",
      "x-absent": "`query` is required",
    }),
  ),
  query: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 1024,
      description: "A search of at most 1,000 characters. A notification is sent when a new page matches it.",
      "x-absent": "`url` is required",
    }),
  ),
  collections: Type.Optional(
    Type.Array(Type.String(NAME), {
      minItems: 1,
      maxItems: 64,
      description: "Collections that are watched.",
      "x-absent": "all",
    }),
  ),
  destinations: Type.Optional(
    Type.Array(Type.String(NAME), {
      minItems: 1,
      maxItems: 16,
      description: "Names of the destinations that are notified.",
      "x-absent": "all",
    }),
  ),
  pauseMinutes: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: 44_640,
      description: "Minimum time between two notifications. What is found in between is sent in one.",
      "x-absent": String(DEFAULT_PAUSE_MINUTES),
    }),
  ),
});
export type WatchEntry = Static<typeof WatchSchema>;

export const WATCHES: EntryKind<WatchEntry> = {
  schema: WatchSchema,
  editKind: "watch",
  keyOf: ({ name }) => name,
  problemOf: ({ url, query }) => {
    if ((url === undefined) === (query === undefined)) return { path: "", problem: "give either a URL or a query" };
    const found = url === undefined ? undefined : urlListProblem("", [url]);
    return found && { ...found, path: "/url" };
  },
};
