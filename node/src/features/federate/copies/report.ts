/** Streams the signed report about the copies of a collection. */
import type { Incident } from "../../../archive/integrity/incident-log.ts";
import type { CopyMap, FileCopies, FileCopiesPage } from "../../../contract/reports/copy-map.ts";
import type { FileCopiesQuery } from "../../../federation/copy-map/copy-map-service.ts";
import { type ReportFormat, withSignature } from "../../../protocol/report-signature.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import type { Language } from "../../../web/ui/language.ts";
import { csvColumns, reportCsv } from "./report-csv.ts";
import { reportPage } from "./report-page.ts";
import type { CopyService } from "./service.ts";

export interface ReportRequest {
  readonly map: CopyMap;
  readonly format: ReportFormat;
  /** RFC 3339. */
  readonly created: string;
  /** Of HTML. CSV is in English. */
  readonly language: Language;
  /** What precedes the first line of CSV. */
  readonly csvStart: string;
}

const FILES_PER_READ = 1_000;
const PRINTED_FILES = 200;

export function reportFileName({ map, created, format }: ReportRequest): string {
  return `copies-${map.summary.collection}-${created.slice(0, 10)}.${format}`;
}

/** A report that fails midway gets no signature. @throws {HttpProblem} */
export async function* signedReport(
  copies: Pick<CopyService, "files" | "issuer" | "incidents">,
  request: ReportRequest,
  signal: AbortSignal,
): AsyncGenerator<string, void> {
  const { map, format, created, language } = request;
  const { collection, files } = map.summary;
  if (files === undefined) throw new HttpProblem("overloaded", "the copies have not been counted yet; try again soon");
  const read = async (query: FileCopiesQuery): Promise<FileCopiesPage> => {
    const page = await copies.files(collection, query, signal);
    if (page === undefined) throw new HttpProblem("not-found", "the collection no longer exists");
    return page;
  };
  const issuer = copies.issuer();
  const facts = { ...request, nodeId: issuer.nodeId, version: issuer.version };
  const incidents = copies.incidents(collection, signal);
  const parts =
    format === "csv"
      ? reportCsv(facts, allFiles(read), incidents)
      : [
          reportPage(
            {
              ...facts,
              atRisk: await read({ onlyAtRisk: true, limit: PRINTED_FILES }),
              incidents: await newest(incidents),
            },
            language,
          ),
        ];
  yield* withSignature(parts, { collection, created, format, columns: csvColumns(map).length }, issuer);
}

async function newest(all: AsyncIterable<Incident>) {
  const listed: Incident[] = [];
  for await (const incident of all) {
    if (listed.length === PRINTED_FILES) return { listed, hasMore: true };
    listed.push(incident);
  }
  return { listed, hasMore: false };
}

async function* allFiles(
  read: (query: FileCopiesQuery) => Promise<FileCopiesPage>,
): AsyncGenerator<readonly FileCopies[], void> {
  let after: string | undefined;
  do {
    const page = await read({ onlyAtRisk: false, after, limit: FILES_PER_READ });
    yield page.files;
    after = page.next;
  } while (after !== undefined);
}
