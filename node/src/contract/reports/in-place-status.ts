/** What a source whose files stay in place reports about them. */
import Type, { type Static } from "typebox";
import { count } from "../schemas/schema-fields.ts";

export const InPlaceStatusSchema = Type.Object(
  {
    files: count("Files that are indexed and served from the location"),
    bytes: count("Their size"),
    pendingFiles: count("Files that were found and are not indexed yet"),
    pendingBytes: count("Their size"),
    remainingSeconds: Type.Optional(count("Estimated time until they are indexed; absent while it is unknown")),
    growingFiles: count("Files that are still being written. They are indexed when they stop changing"),
    changedFiles: count("Indexed files whose content was replaced. Their captures are not served"),
    missingFiles: count("Indexed files that the location no longer has. Their captures are not served"),
    unreachable: Type.Optional(
      Type.String({ description: "Why the location cannot be read now. No file counts as lost because of that" }),
    ),
    copy: Type.Optional(
      Type.Object(
        {
          remainingSeconds: Type.Optional(count("Estimated time until they are copied; absent while it is unknown")),
          problem: Type.Optional(Type.String({ description: "Why the last attempt did not copy all of them" })),
        },
        { description: "Only of a source with `copy`. `files` and `bytes` are then those that remain to be copied" },
      ),
    ),
  },
  { description: "The files of a source with `inPlace`" },
);
export type InPlaceStatus = Readonly<Static<typeof InPlaceStatusSchema>>;

export const MAX_REPORTED_SOURCES = 64;

/** For the operator. */
export const SourceReportSchema = Type.Object({
  name: Type.String({ maxLength: 63 }),
  /** False until the first check of this process has found files to read, or has ended. */
  isKnown: Type.Boolean(),
  ...InPlaceStatusSchema.properties,
});
export type SourceReport = Static<typeof SourceReportSchema>;
