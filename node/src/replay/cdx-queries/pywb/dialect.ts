/**
 * Serves capture lookups like pywb's CDX server.
 *
 * It differs where pywb is unbounded or unsafe: a response has at most `maxRows` rows, regular expressions are those of
 * RE2, and invalid numbers are rejected instead of causing a server error. Pages are cut from the rows that match, so
 * only the last one can be short. There is no fuzzy matching: a response holds captures of the URL that was requested.
 *
 * A capture of a POST is found by the URL derived from its body (`…?__wb_method=POST&…`, see `post-append.ts`). Two
 * features of pywb's inner server are left out: sending the body itself (`/postreq`), and blocks of a compressed index
 * (`showPagedIndex`).
 */
import type { AccessScope } from "../../../archive/catalog/access.ts";
import type { CaptureCounter, CaptureReader } from "../../../archive/catalog/stored-capture.ts";
import { badQuery, CdxError } from "../errors.ts";
import { chosenRows, countRows, inOrder, numberedRows } from "./order.ts";
import { CONTENT_TYPES, responseText } from "./output.ts";
import { BLOCK_ROWS, type PageChoice, type PywbQuery, parseQuery } from "./params.ts";
import type { PywbRow } from "./row.ts";
import { createSelection, type RowBatches, type Selection } from "./selection.ts";

/** pywb's own default for `limit`; more requires paging. */
const MAX_ROWS = 100_000;

export interface CdxResponse {
  readonly contentType: string;
  /** Each text is one or more whole lines. */
  readonly lines: AsyncIterable<string>;
  /** Set if the server's limit applies, and not one that the client chose: the lines end after this many rows. */
  readonly maxRows?: number;
}

export interface CdxService {
  /**
   * `params` as the client sent them.
   *
   * @throws {CdxError} `BAD_QUERY` names the parameter, `COLLECTION_UNKNOWN`
   */
  query(collection: string, params: URLSearchParams, signal: AbortSignal, pathPrefix?: string): Promise<CdxResponse>;
}

export interface CdxServiceDeps {
  readonly captures: CaptureReader;
  /** Of the visible captures. Without it, a page costs as much as all pages before it. */
  readonly counter?: CaptureCounter | undefined;
  /** What is currently visible of the collection. */
  readonly scopeOf: (collection: string) => AccessScope | undefined;
  /** Where a range of several keys begins, if it contains this key. */
  readonly firstKey?: string | undefined;
  /** Maximum rows per response and per page. */
  readonly maxRows?: number;
  readonly now?: () => Date;
}

export function createCdxService({
  captures,
  counter,
  scopeOf,
  firstKey = "",
  maxRows = MAX_ROWS,
  now = () => new Date(),
}: CdxServiceDeps): CdxService {
  return {
    async query(collection, params, signal, pathPrefix) {
      const scope = scopeOf(collection);
      if (scope === undefined) throw new CdxError("COLLECTION_UNKNOWN", { collection });
      const query = beginningAt(firstKey, parseQuery(params, { maxRows, now: now() }));
      const selection = createSelection({ captures, counter, scope, query, signal });
      if (query.countPages && query.paging !== undefined) return countPages(selection, query.paging);
      const rows =
        query.paging === undefined ? chosenRows(selection, query) : await page(selection, query, query.paging);
      const choice = { output: query.output, fields: query.fields, resolved: query.resolveRevisits, collection };
      return {
        contentType: CONTENT_TYPES[query.output],
        lines: responseText(rows, { ...choice, pathPrefix }),
        ...(query.paging === undefined && query.limit === maxRows && { maxRows }),
      };
    },
  };
}

function beginningAt(key: string, query: PywbQuery): PywbQuery {
  const { keyFrom, keyTo = keyFrom } = query.range;
  return key > keyFrom && key < keyTo ? { ...query, range: { ...query.range, keyFrom: key } } : query;
}

/** A page is selected in index order and then sorted, as pywb does. */
async function page(selection: Selection, query: PywbQuery, { page, pageSize }: PageChoice): Promise<RowBatches> {
  const rows = pageSize * BLOCK_ROWS;
  const cut = numberedRows(selection, page * rows, (page + 1) * rows);
  if (page === 0) return inOrder(cut, query);
  const started = cut[Symbol.asyncIterator]();
  const first = await started.next();
  if (first.done === true)
    throw badQuery("page", "beyond the last page; showNumPages=true returns the number of pages");
  return inOrder(resumed(first.value, { [Symbol.asyncIterator]: () => started }), query);
}

async function* resumed(first: readonly PywbRow[], rest: RowBatches): RowBatches {
  yield first;
  yield* rest;
}

async function countPages(selection: Selection, { pageSize }: PageChoice): Promise<CdxResponse> {
  const blocks = Math.ceil((await countRows(selection)) / BLOCK_ROWS);
  const text = `{"pages": ${Math.ceil(blocks / pageSize)}, "pageSize": ${pageSize}, "blocks": ${blocks}}\n`;
  return { contentType: "application/json", lines: oneText(text) };
}

async function* oneText(text: string): AsyncGenerator<string, void> {
  yield text;
}
