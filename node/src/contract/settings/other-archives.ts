/** Entries of the kind `otherArchives`: archives that do not speak ASFP, but Memento or CDX. They are never trusted as nodes. */
import Type, { type Static } from "typebox";
import { otherArchiveName } from "../config/other-archive-names.ts";
import type { EntryKind, FieldProblem } from "./entry-kind.ts";
import { urlProblem } from "./fields.ts";

/** Each lookup of a reader is sent to all of them. */
export const MAX_OTHER_ARCHIVES = 32;
/** Shorter than a node id, so that the two are never confused. */
export const OTHER_ARCHIVE_ID = { pattern: "^[a-z0-9]([-_.a-z0-9]*[a-z0-9])?$", maxLength: 63 } as const;
const ADDRESS = { minLength: 1, maxLength: 2048 } as const;

export const OtherArchiveSchema = Type.Object({
  id: Type.String({ ...OTHER_ARCHIVE_ID, description: "Identifies it in commands and in the API." }),
  protocol: Type.Union([Type.Literal("memento"), Type.Literal("cdx")], { description: "How it lists its captures." }),
  url: Type.String({
    ...ADDRESS,
    description:
      "For `memento`, the base to which `timemap/link/` is appended. For `cdx`, the endpoint of the CDX server.",
  }),
  name: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 128,
      description: "The name that readers see.",
      "x-absent": "the host of `url`",
    }),
  ),
  replayUrl: Type.Optional(
    Type.String({
      ...ADDRESS,
      description: "The base to which `TIMESTAMPid_/URL` is appended to read a capture. OutbackCDX needs it.",
      "x-absent": "taken from the TimeMap, or derived from `url`",
    }),
  ),
  requestsPerMinute: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: 60_000,
      description: "Limit for requests to its index.",
      "x-absent": "see [Other archives](other-archives.md)",
    }),
  ),
  suspend: Type.Optional(Type.Boolean({ description: "Nothing is sent to it.", "x-absent": "false" })),
});
export type OtherArchiveSetting = Static<typeof OtherArchiveSchema>;

export const OTHER_ARCHIVES: EntryKind<OtherArchiveSetting> = {
  schema: OtherArchiveSchema,
  editKind: "other-archive",
  keyOf: ({ id }) => id,
  problemOf: ({ url, replayUrl }) =>
    baseProblem("/url", url) ?? (replayUrl === undefined ? undefined : baseProblem("/replayUrl", replayUrl)),
  // The mistake may be in an attempt to stop sending readers' addresses there.
  fallback: (valid, { suspend = false }) =>
    valid !== undefined && suspend !== false ? { ...valid, suspend: true } : valid,
};

function baseProblem(path: string, url: string): FieldProblem | undefined {
  const hasQuery = /[?#]/.test(url);
  return urlProblem(path, url) ?? (hasQuery ? { path, problem: "remove the part from ? or # on" } : undefined);
}

/** The entries that are switched on, each with the name that readers see. */
export function activeOtherArchives(
  entries: readonly OtherArchiveSetting[],
): readonly (OtherArchiveSetting & { readonly name: string })[] {
  return entries
    .filter(({ suspend }) => suspend !== true)
    .slice(0, MAX_OTHER_ARCHIVES)
    .map((entry) => ({ ...entry, name: otherArchiveName(entry) }));
}
