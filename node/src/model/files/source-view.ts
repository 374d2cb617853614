/** A source with its status, as the API and the command line show it. */
import Type, { type Static } from "typebox";
import { InPlaceStatusSchema } from "../../contract/reports/in-place-status.ts";

const time = (description: string) => Type.Optional(Type.String({ format: "date-time", description }));

export const SourceViewSchema = Type.Object({
  name: Type.String(),
  collection: Type.String(),
  /** Absent from a node of an earlier release. */
  from: Type.Optional(
    Type.Object(
      {},
      {
        additionalProperties: true,
        description: "The location. Queries of URLs are masked, and stay if the mask is sent back",
      },
    ),
  ),
  schedule: Type.Optional(Type.String()),
  timeZone: Type.Optional(Type.String()),
  copy: Type.Optional(Type.Boolean()),
  location: Type.String({ description: "Where its files are, without queries" }),
  managedBy: Type.String({ description: "`user` for a source that can be changed here; otherwise who declares it" }),
  state: Type.Enum(["checking", "current", "incomplete", "failed", "waiting"], {
    description: "`incomplete`: some files have problems. `waiting`: its collection does not exist",
  }),
  checkedAt: time("When the last check ended"),
  nextCheckAt: time("When the next check is due"),
  importedFiles: Type.Optional(Type.Integer({ minimum: 0 })),
  problems: Type.Array(Type.String(), { description: "Of the last check, for people" }),
  inPlace: Type.Optional(InPlaceStatusSchema),
});
export type SourceView = Readonly<Static<typeof SourceViewSchema>>;
