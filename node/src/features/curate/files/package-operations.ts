/** The operations with which a command downloads the WACZ file of a site. Other clients use the route of `api.ts`. */
import { setTimeout as delay } from "node:timers/promises";
import Type from "typebox";
import { AccessError } from "../../../archive/errors.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { ReportId, readReport } from "../../downloads.ts";
import type { FeatureNeeds } from "./needs.ts";
import { openSelection, SELECTION, selectionOf } from "./selected-package.ts";

const PART_BYTES = 384 * 1024;
/** Well below the time limit of an operation. Nothing is written while resources are looked up. */
const PART_MS = 2_000;
/** A command that is killed does not end its export, which has a file open. */
const IDLE_MS = 120_000;

export const PACKAGE_OPERATIONS = {
  "wacz-start": operationsWith<FeatureNeeds>().readOnly({
    summary: "Start an export of a site or a period as a WACZ file",
    description: "`wacz-read` returns its parts, each in Base64. It needs the right to download whole files.",
    input: Type.Object({ collection: CollectionName, ...SELECTION }),
    output: ReportId,
    role: "reader",
    // A public collection needs no role in it.
    in: "any-collection",
    run: async (needs, { collection, ...typed }, { caller }) => {
      const selection = selectionOf(needs.access.downloadable(caller, collection).name, typed);
      if (selection === undefined)
        throw new OperationError("BAD_PARAMETERS", { field: "/site", problem: "is needed without a period" });
      let current = caller;
      const chunks = await openSelection(needs, selection, () => current, needs.draining);
      return needs.readers.open(caller, partsOf(chunks), (reading) => {
        current = reading;
      });
    },
  }),
  "wacz-read": readReport,
};

const refusal = (cause: string) => new OperationError("REFUSED", { message: `${cause}; start it again` });

function explained(error: unknown): never {
  throw error instanceof AccessError ? refusal("a withdrawal or a stricter rule has ended the export") : error;
}

async function* partsOf(chunks: AsyncGenerator<Uint8Array, void>): AsyncGenerator<string, void> {
  let pending: ReturnType<typeof chunks.next> | undefined;
  for (let isDone = false; !isDone;) {
    const part: Uint8Array[] = [];
    const timeUp = delay(PART_MS, undefined, { ref: false });
    for (let bytes = 0; bytes < PART_BYTES && !isDone;) {
      pending ??= chunks.next();
      const next = await Promise.race([pending, timeUp]).catch(explained);
      if (next === undefined) break;
      pending = undefined;
      isDone = next.done === true;
      const chunk = next.value ?? new Uint8Array();
      part.push(chunk);
      bytes += chunk.length;
    }
    yield* unlessAbandoned(Buffer.concat(part).toString("base64"), chunks);
  }
}

/** Closes the export if nobody asks for the part after this one. */
function* unlessAbandoned(part: string, chunks: AsyncGenerator<Uint8Array, void>): Generator<string, void> {
  const idle = { hasEnded: false };
  const timer = setTimeout(() => {
    idle.hasEnded = true;
    chunks.return().catch(() => undefined);
  }, IDLE_MS).unref();
  yield part;
  clearTimeout(timer);
  if (idle.hasEnded) throw refusal("the export was not read for two minutes");
}
