/** Selects what a caller exports, and finds out what the export will lack. For the API and for the command. */

import type { ArchiveServices } from "../../archive/archive.ts";
import { AccessError } from "../../archive/errors.ts";
import type { CurrentCaller } from "../../archive/original-sources.ts";
import type { Reader } from "../../archive/reader.ts";
import type { ExportBatch, ExportContent } from "../../archive/services/export-service.ts";
import { searchOf } from "../../web/requests/search-request.ts";
import type { Shortfall } from "./json-lines.ts";

export interface ExportSource {
  readonly services: Pick<ArchiveServices, "pendingText" | "lacksFiles">;
  readonly reader: Reader;
  readonly signal: AbortSignal;
  readonly currentCaller?: CurrentCaller;
}

export interface Exported {
  /** The start of the file name. */
  readonly name: string;
  readonly collections: readonly string[];
  readonly batches: AsyncIterable<ExportBatch>;
  readonly shortfalls: readonly Shortfall[];
}

type Matches = Omit<Parameters<typeof searchOf>[0], "limit" | "offset" | "scope" | "collapse">;

/** @throws {AccessError} */
export async function exportedCollection(source: ExportSource, name: string, rows: ExportContent): Promise<Exported> {
  const batches = source.reader.export(name, rows, source.signal, source.currentCaller);
  return { name, collections: [name], batches, shortfalls: await dividedOf(source, [name]) };
}

/** @throws {AccessError} */
export async function exportedSearch(source: ExportSource, matches: Matches, rows: ExportContent): Promise<Exported> {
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
  return { name: "search", collections, batches: search.export(rows, signal, source.currentCaller), shortfalls };
}

async function dividedOf({ services }: ExportSource, collections: readonly string[]): Promise<readonly Shortfall[]> {
  const divided: string[] = [];
  for (const name of collections) if (await services.lacksFiles(name)) divided.push(name);
  return shortfall("divided", "other archives hold parts of", divided);
}

function shortfall(code: Shortfall["code"], detail: string, collections: readonly string[]): readonly Shortfall[] {
  return collections.length === 0 ? [] : [{ code, detail: `${detail} ${collections.join(", ")}` }];
}
