/** The operations on the copy map, and those that verify or free the copies of this archive. */

import Type from "typebox";
import type { Verification } from "../../../archive/integrity/verify-all.ts";
import { CopySummarySchema } from "../../../contract/reports/copy-map.ts";
import { OperationError } from "../../../operations/errors.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { downloadsWith, readReport } from "../../downloads.ts";
import type { FeatureNeeds } from "./needs.ts";
import { found, overseenSummaries } from "./oversight.ts";
import type { ReportRequest } from "./report.ts";
import { CopiesSchema, Cursor, FilesSchema, FreedRowSchema, ReceiptSchema, StoredFilesCheck } from "./schemas.ts";

const download = downloadsWith<FeatureNeeds>();
const operation = operationsWith<FeatureNeeds>();

const Collection = Type.Object({ collection: CollectionName });
const File = Type.Object({ collection: CollectionName, hash: Hash });
const OF_ANY = { role: "administrator", in: "any-collection", allowsMirrors: true } as const;
const OF_ONE = { ...OF_ANY, in: "collection" } as const;

const MAX_FILES = 1_000;
const HOUR_MS = 3_600_000;

export const COPY_OPERATIONS = {
  "copies-summaries": operation.readOnly({
    summary: "The state of the copies of all collections that the caller administers",
    output: Type.Array(CopySummarySchema),
    ...OF_ANY,
    run: async (needs, _input, { caller }) => overseenSummaries(needs, caller),
    http: {
      route: "GET /api/v1/copies",
      list: { name: "collections", keyOf: ({ collection }) => collection, isWholeByDefault: true },
    },
  }),
  "copies-list": operation.readOnly({
    summary: "The copy maps of all collections that the caller administers",
    output: Type.Array(CopiesSchema),
    ...OF_ANY,
    run: async (needs, _input, { caller, signal }) => {
      const maps = overseenSummaries(needs, caller).map(({ collection }) => needs.copies.map(collection, signal));
      return (await Promise.all(maps)).filter((map) => map !== undefined);
    },
  }),
  "copies-show": operation.readOnly({
    summary: "The copy map of a collection",
    description: "How many verified copies its files have, and who holds them. For administrators of the collection.",
    input: Collection,
    output: CopiesSchema,
    ...OF_ONE,
    run: async ({ copies }, { collection }, { signal }) => found(collection, await copies.map(collection, signal)),
    http: "GET /api/v1/collections/:collection/copies",
  }),
  "copies-at-risk": operation.readOnly({
    summary: "Files at risk, and their holders",
    description: "Files with fewer verified copies than the minimum; without a minimum, those with none.",
    input: Type.Object({
      collection: CollectionName,
      all: Type.Optional(Type.Boolean({ description: "List all files, not only those at risk" })),
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: MAX_FILES, description: "Files per page" })),
      after: Type.Optional(Cursor),
    }),
    output: FilesSchema,
    ...OF_ONE,
    run: async ({ copies }, { collection, all = false, limit = MAX_FILES, after }, { signal }) =>
      found(collection, await copies.files(collection, { onlyAtRisk: !all, limit, after }, signal)),
  }),
  "copies-verify": operation({
    summary: "Make the holders verify their copies",
    description: "A run in progress continues. `holders[].verification` of the copy map shows the progress.",
    input: Collection,
    output: ReceiptSchema,
    ...OF_ONE,
    run: async ({ copies }, { collection }, { signal }) => found(collection, await copies.verify(collection, signal)),
    audit: ({ collection }) => ({ action: "verify-copies", collection, subject: collection }),
    http: { route: "POST /api/v1/collections/:collection/copies/verification", status: 202 },
  }),
  "copies-fetch": operation({
    summary: "Fetch a file that only other holders have",
    input: File,
    output: Type.Union([Type.String(), Type.Null()], { description: "Why it failed; `null` if the file is here now" }),
    // For a mirror, the result says that this archive does not own it.
    ...OF_ONE,
    timeoutMs: 6 * HOUR_MS,
    run: async ({ copies }, { collection, hash }, { signal }) => (await copies.fetch(collection, hash, signal)) ?? null,
    audit: ({ collection, hash }, problem) =>
      problem === null ? { action: "upload", collection, subject: hash } : undefined,
  }),
  "copies-report": download({
    ...OF_ONE,
    summary: "Start a dated, signed report about the copies",
    description: "`copies-report-read` returns its parts.",
    input: Type.Object({
      collection: CollectionName,
      format: Type.Enum(["html", "csv"], { description: "HTML is a summary, and CSV lists every file" }),
    }),
    open: async (
      { copies },
      { collection, format },
      { signal },
      style?: Pick<ReportRequest, "language" | "csvStart">,
    ) => {
      const map = found(collection, await copies.map(collection, signal));
      const { reportFileName, signedReport } = await import("./report.ts");
      const request = {
        map,
        format,
        created: new Date().toISOString(),
        language: "en",
        csvStart: "",
        ...style,
      } as const;
      return { fileName: reportFileName(request), parts: signedReport(copies, request, signal) };
    },
  }),
  "copies-report-read": readReport,
  free: operation({
    summary: "Delete the copy of a file that enough peers keep",
    input: File,
    output: FreedRowSchema.properties.holders,
    localOnly: true,
    // Peers are contacted one after another, with half a minute for each unresponsive one.
    timeoutMs: 10 * 60_000,
    run: async ({ free }, { collection, hash }, { signal }) => {
      const holders = await free(collection, hash, signal);
      if (holders === undefined) throw new OperationError("FILE_UNKNOWN", { collection, hash });
      return holders;
    },
    preview: async ({ access, freeableBytes, withdrawnPages }, { collection, hash }, { caller, signal }) => {
      const bytes = await freeableBytes(collection, hash, signal);
      if (bytes === undefined) throw new OperationError("FILE_UNKNOWN", { collection, hash });
      // Nobody here may know what a mirror hides, and the count includes captures under an embargo.
      const isOwn = access.isManageable(caller, collection);
      const loss = isOwn ? await withdrawnPages.previewLoss(collection, { file: hash }, signal) : {};
      return { ...loss, files: 1, bytes, notes: [{ code: "needs-promises" }], canUndo: false };
    },
    audit: ({ collection, hash }) => ({ action: "free-copy", collection, subject: hash }),
  }),
  freed: operation.readOnly({
    summary: "The copies that were deleted because peers keep the files",
    output: Type.Array(FreedRowSchema),
    run: async ({ freed }, _input, { signal }) =>
      (await freed(signal)).map(({ atMs, ...copy }) => ({ ...copy, freed_at: new Date(atMs).toISOString() })),
  }),
  verify: operation.readOnly({
    summary: "Read all stored files, and list those that are missing or damaged",
    output: StoredFilesCheck,
    localOnly: true,
    timeoutMs: 14 * 24 * HOUR_MS,
    run: ({ verify }, _input, { signal }): Promise<Verification & { readonly member?: "replica" }> => verify(signal),
  }),
};
