/**
 * Writes the responses of the Wayback Machine's CDX server: columns, or one JSON list of rows whose first row names the
 * columns. Pure except for reading its input.
 */
import { asciiJson } from "../cdxj.ts";
import { fieldName, fieldValue, type PywbRow } from "../pywb/row.ts";
import type { RowBatches } from "../pywb/selection.ts";
import { PUBLIC_FIELDS, type WaybackQuery } from "./params.ts";
import { writeResumeKey } from "./resume-key.ts";

type Choice = Pick<WaybackQuery, "fields" | "isJson" | "showResumeKey"> & {
  readonly select: Pick<WaybackQuery["select"], "limit" | "paging">;
};

/** The format of a response. */
interface Form {
  readonly head: (fields: readonly string[]) => string;
  readonly row: (values: readonly string[]) => string;
  readonly key: (resumeKey: string) => string;
  readonly end: string;
  /** A response without rows. */
  readonly empty: string;
}

const COLUMNS: Form = {
  head: () => "",
  // A space inside a value would move the columns after it.
  row: (values) => `${values.map((value) => value.replace(/[\s\p{Cc}]/gu, encodeURIComponent)).join(" ")}\n`,
  key: (resumeKey) => `\n${resumeKey}\n`,
  end: "",
  empty: "",
};
const LISTS: Form = {
  head: (fields) => `[${list(fields)}`,
  row: (values) => `,\n${list(values)}`,
  key: (resumeKey) => `,\n[],\n${list([resumeKey])}`,
  end: "]\n",
  empty: "[]\n",
};

function list(values: readonly string[]): string {
  return `[${values.map(asciiJson).join(",")}]`;
}

/**
 * Each text is one or more whole lines.
 *
 * @param batches - with `showResumeKey` one row more than is shown, if there is one
 */
export async function* responseText(batches: RowBatches, choice: Choice): AsyncGenerator<string, void> {
  const { fields, select, showResumeKey } = choice;
  const form = choice.isJson ? LISTS : COLUMNS;
  const names = fields.map(fieldName);
  const write = (rows: readonly PywbRow[]): string =>
    rows.map((row) => form.row(names.map((name) => column(row, name)))).join("");
  let last: PywbRow | undefined;
  let hasMore = false;
  const noteMore = (): void => {
    hasMore = true;
  };
  const maxRows = showResumeKey ? select.limit : Number.POSITIVE_INFINITY;
  for await (const rows of upTo(maxRows, batches, noteMore)) {
    yield (last === undefined ? form.head(fields) : "") + write(rows);
    last = rows.at(-1);
  }
  if (last !== undefined) yield (hasMore ? form.key(writeResumeKey(last.capture)) : "") + form.end;
  // Paging clients stop at a page with an empty body.
  else if (select.paging === undefined) yield form.empty;
}

/** The first rows, in batches that are not empty. */
async function* upTo(maxRows: number, batches: RowBatches, cut: () => void): RowBatches {
  let left = maxRows;
  for await (const batch of batches) {
    const rows = batch.slice(0, left);
    left -= rows.length;
    if (rows.length < batch.length) cut();
    if (rows.length > 0) yield rows;
  }
}

const PUBLIC_NAMES = PUBLIC_FIELDS.map(fieldName);

/** The line of a row with all public fields. */
export function lineOf(row: PywbRow): string {
  return COLUMNS.row(PUBLIC_NAMES.map((name) => column(row, name))).slice(0, -1);
}

/** Digests are SHA-1 unless they say something else. */
function column(row: PywbRow, name: string): string {
  const value = fieldValue(row, name) || "-";
  return name === "digest" ? value.replace(/^sha1:/i, "") : value;
}
