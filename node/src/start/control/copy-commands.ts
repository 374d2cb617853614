/** The commands of the control socket for the copy map. */

import Type, { type Static } from "typebox";
import type { FileCopiesPage } from "../../contract/copy-map.ts";
import { Sha256Hex } from "../../contract/sha256.ts";
import type { CollectionCopies, CopyService } from "../../features/copies/service.ts";
import type { VerifyReceipt } from "../../federation/copy-map/copy-map-service.ts";
import { ControlError } from "../../operations/errors.ts";
import type { ReportReaders } from "../../operations/report-readers.ts";

export interface CopyContext {
  /** Absent when no node runs. */
  readonly copies?: { readonly service: CopyService; readonly reports: ReportReaders };
}

const Collection = Type.Object({ collection: Type.String({ minLength: 1, maxLength: 63 }) });

export const COPY_SCHEMAS = {
  "copies-list": Type.Object({}),
  "copies-show": Collection,
  "copies-at-risk": Type.Object({ ...Collection.properties, after: Type.Optional(Type.String({ maxLength: 256 })) }),
  "copies-verify": Collection,
  "copies-fetch": Type.Object({ ...Collection.properties, hash: Sha256Hex }),
  "copies-report": Type.Object({ ...Collection.properties, format: Type.Enum(["html", "csv"]) }),
  "copies-report-read": Type.Object({ id: Type.String({ maxLength: 64 }) }),
} as const;

export interface CopyResults {
  readonly "copies-list": readonly CollectionCopies[];
  readonly "copies-show": CollectionCopies;
  readonly "copies-at-risk": FileCopiesPage;
  readonly "copies-verify": VerifyReceipt;
  /** Why it failed; `null` if the file is here now. */
  readonly "copies-fetch": string | null;
  /** The id for `copies-report-read`. */
  readonly "copies-report": string;
  /** The next part; `null` after the last. */
  readonly "copies-report-read": string | null;
}

type Commands = {
  readonly [C in keyof CopyResults]: (
    context: CopyContext,
    params: Static<(typeof COPY_SCHEMAS)[C]>,
    signal: AbortSignal,
  ) => Promise<CopyResults[C]>;
};

const FILES_PER_CALL = 1_000;
/** A report outlives the command that opens it. */
const REPORT_MS = 6 * 3_600_000;

export const COPY_COMMANDS: Commands = {
  "copies-list": async (context, _params, signal) => {
    const { service } = running(context);
    const maps = await Promise.all(service.summaries().map(({ collection }) => service.map(collection, signal)));
    return maps.filter((map) => map !== undefined);
  },
  "copies-show": async (context, { collection }, signal) =>
    known(collection, await running(context).service.map(collection, signal)),
  "copies-at-risk": async (context, { collection, after }, signal) => {
    const query = { onlyAtRisk: true, after, limit: FILES_PER_CALL };
    return known(collection, await running(context).service.files(collection, query, signal));
  },
  "copies-verify": async (context, { collection }, signal) =>
    known(collection, await running(context).service.verify(collection, signal)),
  "copies-fetch": async (context, { collection, hash }, signal) =>
    (await running(context).service.fetch(collection, hash, signal)) ?? null,
  "copies-report": async (context, { collection, format }, signal) => {
    const { service, reports } = running(context);
    const map = known(collection, await service.map(collection, signal));
    // Commands on a stopped node load this module too, and need no pages.
    const { signedReport } = await import("../../features/copies/report.ts");
    const request = { map, format, created: new Date().toISOString(), language: "en", csvStart: "" } as const;
    return reports.open(signedReport(service, request, AbortSignal.timeout(REPORT_MS)));
  },
  "copies-report-read": (context, { id }) => running(context).reports.read(id),
};

function running({ copies }: CopyContext): NonNullable<CopyContext["copies"]> {
  if (copies !== undefined) return copies;
  throw new ControlError("REFUSED", { message: "only a running node counts copies, and none runs on this folder" });
}

function known<T>(collection: string, result: T | undefined): T {
  if (result === undefined) throw new ControlError("COLLECTION_UNKNOWN", { collection });
  return result;
}
