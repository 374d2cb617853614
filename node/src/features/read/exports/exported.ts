/** Opens an export: what its caller may read, for how long, and its lines. The routes and the operation only deliver it. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Caller } from "../../../archive/caller.ts";
import { AccessError } from "../../../archive/errors.ts";
import type { CurrentCaller } from "../../../archive/original-sources.ts";
import type { Reader } from "../../../archive/reader.ts";
import type { ExportBatch, ExportContent } from "../../../archive/services/export-service.ts";
import { omittedArchives } from "../../../model/search/omitted-archives.ts";
import { searchOf } from "../../../web/requests/search-request.ts";
import { permissionCheck } from "../../../web/responses/running-permission.ts";
import type { Services } from "../../services.ts";
import { jsonLines, type LinesOptions, type Shortfall } from "./json-lines.ts";
import { rowLimitOf } from "./row-limit.ts";
import { selectionOf, type TypedSelection } from "./selection.ts";
import { UsedOriginals } from "./used-originals.ts";

export interface WantedExport {
  /** A collection by its stored name, or a search. */
  readonly of: Part | Matches;
  readonly rows: ExportContent;
  readonly limit?: number | undefined;
}

interface Recipient extends Pick<LinesOptions, "describe" | "breakOff"> {
  readonly caller: Caller;
  readonly currentCaller: CurrentCaller;
  readonly signal: AbortSignal;
}

interface OpenExport {
  readonly fileName: string;
  readonly lines: AsyncGenerator<Uint8Array, void>;
  /** Ask it before each delivery of lines. */
  readonly isAllowed: () => Promise<boolean>;
}

interface ExportSource {
  readonly services: Pick<ArchiveServices, "pendingText" | "lacksFiles">;
  readonly reader: Reader;
  readonly peerName: Services["peerName"];
  readonly signal: AbortSignal;
  readonly currentCaller: CurrentCaller;
}

interface Exported extends Pick<LinesOptions, "omitted"> {
  /** The start of the file name. */
  readonly name: string;
  readonly collections: readonly string[];
  readonly batches: AsyncIterable<ExportBatch>;
  readonly shortfalls: readonly Shortfall[];
}

type Part = TypedSelection & { readonly name: string };
type Matches = Omit<Parameters<typeof searchOf>[0], "limit" | "offset" | "scope" | "collapse"> & {
  readonly scope?: "federation" | "local";
};

/** @throws {AccessError} */
export async function openExport(
  { access, services, readerFor, peerName }: Pick<Services, "access" | "peerName" | "services" | "readerFor">,
  { of, rows, limit: requestedRows = Number.POSITIVE_INFINITY }: WantedExport,
  { caller, currentCaller, signal, describe, breakOff }: Recipient,
): Promise<OpenExport> {
  const source = { services, peerName, reader: readerFor(caller), signal, currentCaller };
  const { name, collections, batches, shortfalls, omitted } =
    "name" in of ? await exportedCollection(source, of, rows) : await exportedSearch(source, of, rows);
  const allowedRows = rowLimitOf(caller) ?? Number.POSITIVE_INFINITY;
  const maxRows = Math.min(requestedRows, allowedRows);
  const mayRead = permissionCheck({ access, collections }, caller, currentCaller);
  const originals = new UsedOriginals();
  return {
    fileName: `${name}-${rows}${Number.isFinite(maxRows) ? `-at-most-${maxRows}` : ""}.jsonl`,
    lines: jsonLines(originals.noting(batches), {
      requestedRows,
      allowedRows,
      shortfalls,
      omitted,
      describe,
      breakOff,
    }),
    isAllowed: async () => (await mayRead()) && originals.areAllowed(),
  };
}

async function exportedCollection(source: ExportSource, part: Part, rows: ExportContent): Promise<Exported> {
  const { name } = part;
  const batches = source.reader.export(name, rows, source.signal, source.currentCaller, selectionOf(part));
  return { name, collections: [name], batches, shortfalls: await dividedOf(source, [name]) };
}

async function exportedSearch(source: ExportSource, matches: Matches, rows: ExportContent): Promise<Exported> {
  const { services, reader, signal } = source;
  const search = searchOf({ ...matches, limit: 1, offset: 0, scope: "local", collapse: "none" }, reader);
  const { collections, named = [], withoutFullText = [] } = search;
  const unknown = named.find((name) => !collections.includes(name));
  if (unknown !== undefined) throw new AccessError("COLLECTION_UNKNOWN", { collection: unknown });
  const shortfalls = [
    ...shortfall("without-full-text", "full text is switched off for", withoutFullText),
    ...shortfall("indexing", "text is still being indexed in", await services.pendingText(collections, signal)),
    ...(await dividedOf(source, collections)),
  ];
  const batches = search.export(rows, signal, source.currentCaller);
  return { name: "search", collections, batches, shortfalls, omitted: () => omittedBy(source, matches) };
}

/** Asks the peers as the search itself does. The rows are valid even if that fails. */
async function omittedBy({ reader, peerName, signal }: ExportSource, matches: Matches) {
  if (matches.scope === "local") return {};
  const search = searchOf({ ...matches, limit: 1, offset: 0, scope: "federation", collapse: "none" }, reader);
  const response = await search.run(signal).catch(() => undefined);
  const omitted = response === undefined ? null : omittedArchives(response, peerName);
  return omitted?.length === 0 ? {} : { omittedArchives: omitted };
}

async function dividedOf({ services }: ExportSource, collections: readonly string[]): Promise<readonly Shortfall[]> {
  const divided: string[] = [];
  for (const name of collections) if (await services.lacksFiles(name)) divided.push(name);
  return shortfall("divided", "other archives hold parts of", divided);
}

function shortfall(code: Shortfall["code"], detail: string, collections: readonly string[]): readonly Shortfall[] {
  return collections.length === 0 ? [] : [{ code, detail: `${detail} ${collections.join(", ")}` }];
}
