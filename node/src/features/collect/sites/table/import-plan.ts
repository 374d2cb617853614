/**
 * Plans the import of a spreadsheet into a collection's list of sites: whether each row adds a site, changes one, changes
 * nothing or is invalid. Pure.
 */
import { isDeepStrictEqual } from "node:util";
import type { SiteChange } from "../../../../archive/collections/site-changes.ts";
import type { PlannedSite } from "../../../../archive/collections/site-records.ts";
import { addressOfSite, type ParsedSite, parseSite } from "../../../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import type { SiteFrequency } from "../../../../contract/settings/site-care.ts";
import { type Mark, marksOf } from "../../../../platform/url-lists/marks.ts";
import type { UrlTable } from "../../../../platform/url-lists/spreadsheets.ts";
import type { Row } from "../../../../platform/url-lists/tables.ts";
import { entriesOfField, isUrl, printable, SKIP_REASONS } from "../../../../platform/url-lists/url-list.ts";
import { withSpaces } from "../../../../platform/url-lists/urls-in-text.ts";
import { unescapedCell } from "../../../../web/responses/csv.ts";
import { MAX_CELL_CHARS } from "./cell-lengths.ts";
import { type Cells, COLUMNS, type Column, cellsOf, headingOf, patchOf, siteUrlOf, type TypedPatch } from "./cells.ts";
import { columnsOf, type ReadColumn } from "./headings.ts";
import type { ImportedRow, ImportReport } from "./schemas.ts";

/**
 * The settings that the user chooses for a whole import. They apply to each new site whose row has no value of its own. They
 * never apply to existing sites, so a site whose crawls were stopped stays stopped when the same spreadsheet is imported again.
 */
export interface ImportDefaults {
  readonly frequency?: SiteFrequency | undefined;
  readonly privateNetworks?: boolean | undefined;
  readonly trial?: boolean | undefined;
}

export interface ImportTarget {
  readonly records: readonly SiteRecord[];
  readonly plan: (changes: readonly SiteChange[]) => readonly PlannedSite[];
}

type Place = Pick<ImportedRow, "sheet" | "line">;
interface ReadRow {
  readonly place: Place;
  readonly typed: string;
  readonly cells: Cells;
  readonly marks: readonly Mark[];
  /** The change that the row makes to a site's record, or a message that says why the row is invalid. */
  readonly change: SiteChange | string;
}

export const placeText = ({ sheet, line }: Place): string => `line ${line}${sheet ? ` of ${sheet}` : ""}`;

/**
 * Works out what importing these sheets would do, without storing anything.
 *
 * @returns the report for the user, and the changes to the sites' records that the valid rows ask for
 */
export function planImport(tables: readonly UrlTable[], defaults: ImportDefaults, { records, plan }: ImportTarget) {
  const known = new Map(records.map((record) => [record.address, record]));
  const used = tables
    .filter(({ urlColumn }) => urlColumn !== undefined)
    .map((table) => ({ table, columns: columnsOf(table) }));
  const all = used.flatMap(({ table, columns }) =>
    table.rows.map((row): ReadRow => {
      const typed = row.cells[table.urlColumn ?? 0] ?? "";
      const marks = columns.flatMap(({ at, markings }) => marksOf(markings, row.cells[at] ?? ""));
      const cells = cellsIn(row, columns);
      const change = shiftProblem(row, table) ?? changeOf(typed, cells, known, { ...defaults, marks });
      return {
        place: { line: row.line, ...(used.length > 1 && { sheet: table.sheet }) },
        typed: typed || row.text,
        cells,
        marks,
        change,
      };
    }),
  );
  const read = withoutRepetitions(all);
  const kept = new Set(read.map(({ place }) => place));
  const repeatedRows = all.map(({ place }) => place).filter((place) => !kept.has(place));
  const wanted = read.flatMap(({ change }) => (typeof change === "string" ? [] : change));
  const effects = new Map(plan(wanted).map((effect, at) => [wanted[at], effect]));
  const rows = read.flatMap(({ place, typed, change }): ImportedRow | readonly never[] => {
    if (typeof change === "string") {
      const address = printable({ text: typed, reason: "no-url" }).text;
      return { ...place, address, result: "invalid", problem: change, changes: [] };
    }
    const effect = effects.get(change);
    return (effect && reportedRow(place, effect)) ?? [];
  });
  const count = (result: ImportedRow["result"]) => rows.filter((row) => row.result === result).length;
  const columns = used
    .flatMap((one) => one.columns)
    .map(({ name, field, markings: [marking] }) => ({
      name,
      ...(field && { field }),
      ...(marking && { marks: marking.marks }),
    }));
  const markedPrivate = defaults.trial ? 0 : rows.filter(({ isOnTrial }) => isOnTrial).length;
  const report: ImportReport = {
    ...{ added: count("added"), changed: count("changed"), invalid: count("invalid") },
    unchanged: read.length - rows.length,
    ...(repeatedRows.length > 0 && { repeated: repeatedRows.length, repeatedRows }),
    ...(markedPrivate > 0 && { markedPrivate }),
    columns: [...new Map(columns.map((column) => [JSON.stringify(column), column])).values()],
    ignoredSheets: tables.flatMap(({ sheet, urlColumn }) => (urlColumn === undefined && sheet !== "" ? sheet : [])),
    rows,
  };
  return { report, changes: wanted.filter((change) => effects.get(change)?.problem === undefined) };
}

/**
 * Returns an error message for a CSV row that has filled cells beyond the header's last column. Usually an unquoted comma has
 * split a text and moved the later cells to the right, which could put a private note into a public field.
 */
function shiftProblem({ cells }: Row, { headings, needsQuotes }: UrlTable): string | undefined {
  const isShifted = needsQuotes && headings.length > 0 && cells.slice(headings.length).some(Boolean);
  return isShifted
    ? "the row has more cells than the header: put texts with commas or semicolons in quotes"
    : undefined;
}

function cellsIn(row: Row, columns: readonly ReadColumn[]): Cells {
  const cells: Partial<Record<Column, string>> = {};
  for (const { at, field } of columns) {
    if (field === undefined || field === "url") continue;
    const text = unescapedCell(row.cells[at] ?? "");
    if (text !== "" || field !== "frequency") cells[field] = cells[field] ? `${cells[field]}; ${text}` : text;
  }
  return cells;
}

/** Shows that the name of a file belongs to a remark after the address. */
const REMARK = /\s(?:\(?(?:see|siehe|cf\.|vgl\.|→):?\s|index\.\w+$)/;

function siteIn(cell: string): ParsedSite {
  if (cell === "") return { problem: "the row has no address" };
  if (cell.length > MAX_CELL_CHARS) return { problem: SKIP_REASONS["too-long"] };
  const [first, second] = entriesOfField(cell);
  if (first === undefined || second !== undefined) return { problem: "use one address for each site" };
  if (!isUrl(first)) return { problem: SKIP_REASONS[first.reason] };
  const hasRemark =
    /\s/.test(cell) && first.url.includes("%20") && (REMARK.test(cell) || withSpaces(cell) === undefined);
  return hasRemark
    ? { problem: "the address has a space: remove the remark, or write the space as %20" }
    : parseSite(first.url);
}

type MarkedDefaults = ImportDefaults & { readonly marks: readonly Mark[] };

function changeOf(
  typed: string,
  cells: Cells,
  known: ReadonlyMap<string, SiteRecord>,
  defaults: MarkedDefaults,
): SiteChange | string {
  const parsed = siteIn(typed);
  if (parsed.problem !== undefined) return parsed.problem;
  const { site, url } = parsed;
  const before = known.get(addressOfSite(site));
  const shown = before && cellsOf(before);
  const patch = patchOf(cells, shown ?? {}, url);
  if (typeof patch === "string") return patch;
  const held = defaults.marks.includes("private") && { isHeld: true as const };
  if (before === undefined) return { site, ...addition({ url, ...patch }, defaults), ...held };
  if (held && before.isOnTrial !== true)
    return "the row marks it as private, but it is published already: withdraw and remove the site, or clear the mark";
  const isNewStart = /^https?:/i.test(typed) && typed !== siteUrlOf(before) && shown?.startPage === "";
  return { site, set: { ...(isNewStart && { url }), ...patch }, ...held };
}

function addition(patch: TypedPatch, { marks, ...defaults }: MarkedDefaults): Omit<SiteChange, "site"> {
  const networks: TypedPatch["networks"] = defaults.privateNetworks === true ? "private" : "public";
  const stopped = marks.includes("inactive") && { frequency: "never" as const };
  const set = { frequency: defaults.frequency, networks, ...patch, ...stopped };
  return { set, ...((defaults.trial || marks.includes("private")) && { isOnTrial: true }) };
}

/** Of two rows of one site, leaves out one that adds nothing to the other. If each has something of its own, the later one is invalid. */
function withoutRepetitions(rows: readonly ReadRow[]): readonly ReadRow[] {
  const bySite = new Map<string, ReadRow>();
  const kept = new Set<ReadRow>();
  for (const row of rows) {
    if (typeof row.change === "string") {
      kept.add(row);
      continue;
    }
    const address = addressOfSite(row.change.site);
    const first = bySite.get(address) ?? row;
    if (first !== row && addsNothing(row, first)) continue;
    if (first === row || addsNothing(first, row)) {
      kept.delete(first);
      kept.add(row);
      bySite.set(address, row);
    } else kept.add({ ...row, change: `the same site as in ${placeText(first.place)}, with other values` });
  }
  return [...kept];
}

/** The address of a site ignores routes and upper case, which servers do not. One path may go on, as with `/index.html`. */
function hasSameStart(typed: string, other: string): boolean {
  const startOf = (cell: string) => new URL(entriesOfField(cell).find(isUrl)?.url ?? "");
  const [one, two] = [startOf(typed), startOf(other)];
  const agrees = (part: "pathname" | "search") => one[part].startsWith(two[part]) || two[part].startsWith(one[part]);
  return one.hash === two.hash && agrees("pathname") && agrees("search");
}

function addsNothing({ typed, cells, marks }: ReadRow, other: ReadRow): boolean {
  const url = siteIn(other.typed).url ?? "";
  const filled = Object.fromEntries(Object.entries(cells).filter(([, text]) => text !== ""));
  const hasValues = isDeepStrictEqual(patchOf({ ...other.cells, ...filled }, {}, url), patchOf(other.cells, {}, url));
  return hasValues && hasSameStart(typed, other.typed) && marks.every((mark) => other.marks.includes(mark));
}

/** Describes a row's planned effect for the report of the import. @returns `undefined` if the row changes nothing */
function reportedRow(place: Place, { before, after, changed, problem }: PlannedSite): ImportedRow | undefined {
  const row = { ...place, address: after.address };
  if (problem !== undefined) {
    const field = problem.path === "/url" ? "startPage" : problem.path.split("/")[1];
    return {
      ...row,
      result: "invalid",
      problem: `${field ? `${headingOf(field)}: ` : ""}${problem.problem}`,
      changes: [],
    };
  }
  if (before !== undefined && changed.length === 0 && before.isHeld === after.isHeld) return undefined;
  const textsOf = (record: SiteRecord) => ({ ...cellsOf(record), url: siteUrlOf(record) });
  const next = textsOf(after);
  const last: Cells & { readonly url: string } = before ? textsOf(before) : { show: "listed", url: next.url };
  const changes = (["url", ...COLUMNS] as const)
    .map((field) => ({ field, from: last[field] ?? "", to: next[field] }))
    .filter(({ from, to }) => from !== to);
  if (before !== undefined) return { ...row, result: "changed", changes };
  return { ...row, result: "added", ...(after.isOnTrial && { isOnTrial: true }), changes };
}
