/** The operation that reads an export or another long report part by part. */

import Type from "typebox";
import { operation } from "../declare.ts";

export const ReportId = Type.String({ maxLength: 64, description: "Id of the open report" });

/** All features share the open reports, so only administrators of the whole archive may open or read one. */
export const readReport = operation.readOnly({
  summary: "The next part of an open report",
  input: Type.Object({ id: ReportId }),
  output: Type.Union([Type.String(), Type.Null()], { description: "It may be empty; `null` after the last part" }),
  run: ({ readers }, { id }) => readers.read(id),
});
