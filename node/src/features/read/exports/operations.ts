/** The operations with which a command exports rows. Other clients stream them from the routes of `api.ts`. */

import { setTimeout as delay } from "node:timers/promises";
import Type from "typebox";
import { messageOf } from "../../../contract/coded-error.ts";
import { OperationError } from "../../../operations/errors.ts";
import { ownNameOf } from "../../../operations/invoke.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { ReportId, readReport } from "../../downloads.ts";
import { openExport } from "./exported.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const text = (description: string) => Type.Optional(Type.String({ maxLength: 1_024, description }));

const PART_CHARS = 512 * 1024;
/** Well below the time limit of an operation. Many captures in a row may have no rows. */
const PART_MS = 2_000;

export const EXPORT_OPERATIONS = {
  "export-start": operation.readOnly({
    summary: "Start an export of a collection, or of what a search finds, as JSON Lines",
    description: "`export-read` returns its parts, which are whole lines.",
    input: Type.Object({
      rows: Type.Enum(["captures", "texts", "links"], { description: "What each line describes" }),
      collections: Type.Array(Type.String(), { maxItems: 64, description: "Without `q`, only the first is exported" }),
      q: text("A search query of at most 1,000 characters"),
      from: text("With `q`: only captures from this time on"),
      to: text("With `q`: only captures up to this time, inclusive"),
      sort: Type.Optional(Type.Enum(["newest", "oldest"], { description: "With `q`: the order of the pages" })),
    }),
    output: ReportId,
    role: "reader",
    in: "any-collection",
    run: async (needs, { rows, collections: typed, q, ...search }, { caller, isLocal }) => {
      const { access, readers, draining: signal } = needs;
      const named = typed.map((name) => ownNameOf(needs, name, (own) => access.isReadable(caller, own)));
      const of =
        q === undefined ? (named[0] ?? "default") : { q, ...search, ...(named.length > 0 && { collection: named }) };
      const { toProblem } = await import("../../../web/responses/error-mapping.ts");
      const describe = (error: unknown) => messageOf(isLocal ? error : toProblem(error));
      let current = caller;
      const recipient = { caller, currentCaller: () => current, signal, describe, breakOff: () => {} };
      const { lines, isAllowed } = await openExport(needs, { of, rows }, recipient);
      return readers.open(caller, partsOf(lines, isAllowed), (reading) => {
        current = reading;
      });
    },
  }),
  "export-read": readReport,
};

async function* partsOf(
  lines: AsyncIterator<Uint8Array, void>,
  isAllowed: () => Promise<boolean>,
): AsyncGenerator<string, void> {
  let pending: ReturnType<typeof lines.next> | undefined;
  for (let isDone = false; !isDone; ) {
    let text = "";
    const timeUp = delay(PART_MS, undefined, { ref: false });
    while (text.length < PART_CHARS && !isDone) {
      pending ??= lines.next();
      const next = await Promise.race([pending, timeUp]);
      if (next === undefined) break;
      pending = undefined;
      isDone = next.done === true;
      text += Buffer.from(next.value ?? []).toString();
    }
    if (!(await isAllowed()))
      throw new OperationError("REFUSED", {
        message: "a withdrawal or a stricter rule has ended the export; start it again",
      });
    yield text;
  }
}
