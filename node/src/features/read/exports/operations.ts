/** The operations with which a command exports rows. Other clients stream them from the routes of `api.ts`. */

import { setTimeout as delay } from "node:timers/promises";
import Type from "typebox";
import { messageOf } from "../../../contract/coded-error.ts";
import { OperationError } from "../../../operations/errors.ts";
import { ownNameOf } from "../../../operations/invoke.ts";
import { type Call, operationsWith } from "../../../operations/operation.ts";
import { ReportId, readReport } from "../../downloads.ts";
import { openExport, type WantedExport } from "./exported.ts";
import type { FeatureNeeds } from "./needs.ts";
import { SELECTION_TEXTS } from "./selection.ts";

const operation = operationsWith<FeatureNeeds>();

const text = (description: string) => Type.Optional(Type.String({ maxLength: 1_024, description }));

const Rows = Type.Enum(["captures", "texts", "links"], { description: "What each line describes" });

const PART_CHARS = 512 * 1024;
/** Well below the time limit of an operation. Many captures in a row may have no rows. */
const PART_MS = 2_000;

export const EXPORT_OPERATIONS = {
  "export-start": operation.readOnly({
    summary: "Start an export of a collection, or of what a search finds, as JSON Lines",
    description: "`export-read` returns its parts, which are whole lines.",
    input: Type.Object({
      rows: Rows,
      collections: Type.Optional(
        Type.Array(Type.String(), {
          maxItems: 64,
          description: "At least one. Without `q`, only the first is exported. Absent: all with `q`, else `default`",
        }),
      ),
      q: text("A search query of at most 1,000 characters"),
      from: text("With `q`: only captures from this time on"),
      to: text("With `q`: only captures up to this time, inclusive"),
      sort: Type.Optional(Type.Enum(["newest", "oldest"], { description: "With `q`: the order of the pages" })),
      scope: Type.Optional(
        Type.Enum(["federation", "local"], { description: "With `q`: `local` keeps the query from the peers" }),
      ),
    }),
    output: ReportId,
    role: "reader",
    in: "any-collection",
    run: (needs, { rows, collections, q, ...search }, call) => {
      const ignored = (["from", "to"] as const).find((field) => q === undefined && search[field] !== undefined);
      if (ignored !== undefined)
        throw new OperationError("BAD_PARAMETERS", { field: `/${ignored}`, problem: "needs q; or use export-range" });
      if (collections?.length === 0) {
        const problem = "is empty, so it selects nothing; name collections, or leave it out";
        throw new OperationError("BAD_PARAMETERS", { field: "/collections", problem });
      }
      const named = collections?.map((name) => storedName(needs, name, call));
      const of =
        q === undefined ? { name: named?.[0] ?? "default" } : { q, ...search, ...(named && { collection: named }) };
      return openReport(needs, { of, rows }, call);
    },
  }),
  "export-range": operation.readOnly({
    summary: "Start an export of a part of a collection as JSON Lines, or continue one",
    description: "`export-read` returns its parts, which are whole lines.",
    input: Type.Object({
      collection: Type.String({ description: "The collection" }),
      rows: Rows,
      site: text(SELECTION_TEXTS.site),
      prefix: text(SELECTION_TEXTS.prefix),
      from: text("Only captures from this time on"),
      to: text("Only captures up to this time, inclusive"),
      after: Type.Optional(Type.String({ description: SELECTION_TEXTS.after })),
    }),
    output: ReportId,
    role: "reader",
    in: "any-collection",
    run: (needs, { collection, rows, ...selection }, call) =>
      openReport(needs, { of: { ...selection, name: storedName(needs, collection, call) }, rows }, call),
  }),
  "export-read": readReport,
};

function storedName(needs: FeatureNeeds, name: string, { caller }: Call): string {
  return ownNameOf(needs, name, (own) => needs.access.isReadable(caller, own));
}

async function openReport(needs: FeatureNeeds, wanted: WantedExport, { caller, isLocal }: Call): Promise<string> {
  const { toProblem } = await import("../../../web/responses/error-mapping.ts");
  const describe = (error: unknown) => messageOf(isLocal ? error : toProblem(error));
  let current = caller;
  const recipient = { caller, currentCaller: () => current, signal: needs.draining, describe, breakOff: () => {} };
  const { lines, isAllowed } = await openExport(needs, wanted, recipient);
  return needs.readers.open(caller, partsOf(lines, isAllowed), (reading) => {
    current = reading;
  });
}

async function* partsOf(
  lines: AsyncIterator<Uint8Array, void>,
  isAllowed: () => Promise<boolean>,
): AsyncGenerator<string, void> {
  let pending: ReturnType<typeof lines.next> | undefined;
  for (let isDone = false; !isDone;) {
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
