/** The operations with which a command exports rows. Other clients stream them from the routes of `api.ts`. */

import { setTimeout as delay } from "node:timers/promises";
import Type from "typebox";
import { messageOf } from "../../contract/coded-error.ts";
import { OperationError } from "../../operations/errors.ts";
import { operation } from "../declare.ts";
import { ReportId, readReport } from "../downloads.ts";
import { exportedCollection, exportedSearch } from "./exported.ts";
import { jsonLines } from "./json-lines.ts";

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
      q: text("A search query"),
      from: text("With `q`: only captures from this time on"),
      to: text("With `q`: only captures up to this time, inclusive"),
      sort: Type.Optional(Type.Enum(["newest", "oldest"], { description: "With `q`: the order of the pages" })),
    }),
    output: ReportId,
    role: "reader",
    in: "any-collection",
    run: async (needs, { rows, collections: typed, q, ...search }, { caller, isLocal }) => {
      const { access, services, readers, draining: signal } = needs;
      const named = typed.map((name) => {
        const own = access.byPublicName.get(name);
        return own !== undefined && access.isReadable(caller, own) ? own : name;
      });
      let current = caller;
      const source = { services, reader: needs.readerFor(caller), signal, currentCaller: () => current };
      const { toProblem } = await import("../../web/responses/error-mapping.ts");
      const { collections, batches, shortfalls } =
        q === undefined
          ? await exportedCollection(source, named[0] ?? "default", rows)
          : await exportedSearch(source, { q, ...search, ...(named.length > 0 && { collection: named }) }, rows);
      const hasNewRestriction = access.watchRestrictions(collections);
      const lines = jsonLines(batches, {
        requestedRows: Number.POSITIVE_INFINITY,
        allowedRows: Number.POSITIVE_INFINITY,
        shortfalls,
        describe: (error) => messageOf(isLocal ? error : toProblem(error)),
        breakOff: () => {},
      });
      const isAllowed = () => !hasNewRestriction() && collections.every((name) => access.isReadable(current, name));
      return readers.open(caller, partsOf(lines, isAllowed), (reading) => {
        current = reading;
      });
    },
  }),
  "export-read": readReport,
};

async function* partsOf(
  lines: AsyncIterator<Uint8Array, void>,
  isAllowed: () => boolean,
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
    if (!isAllowed())
      throw new OperationError("REFUSED", {
        message: "a withdrawal or a stricter rule has ended the export; start it again",
      });
    yield text;
  }
}
