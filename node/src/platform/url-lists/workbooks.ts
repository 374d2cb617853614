/** Reads the cells of an Excel workbook (Office Open XML), in time and memory that its limit bounds. Pure. */
import { posix } from "node:path";
import { decodeLeniently } from "../../contract/input/saved-text.ts";
import { replacedInPieces } from "./replace-in-pieces.ts";
import { type ZipPart, zipPartsOf } from "./zip-in-memory.ts";

export interface SheetRow {
  /** From 1. */
  readonly line: number;
  readonly cells: readonly string[];
  /** The targets of hyperlinks, by column. */
  readonly links: readonly (string | undefined)[];
}

export interface Sheet {
  readonly name: string;
  /** `undefined` if it is hidden. */
  readonly rows: readonly SheetRow[] | undefined;
}

/** About 300,000 rows with a URL each. */
const MAX_BYTES = 64 * 1024 ** 2;
/** What a cell counts against the limit, also an empty one before it, and what a part counts. */
const COST_BYTES = { cell: 8, part: 4_096 };
/** Only a literal: the other forms have their address in another cell. */
const LINK_FORMULA = /^=?\s*HYPERLINK\(\s*"((?:[^"]|""){1,4096})"\s*[,;)]/i;
/** Up to the column ZZZ. Spreadsheets have fewer. */
const MAX_COLUMNS = 18_278;
const TOO_LARGE = "the workbook is too large: save it as CSV";
const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** @returns `undefined` for a ZIP file of another kind @throws if it is damaged, or too large when unpacked */
export function sheetsOf(bytes: Uint8Array, maxBytes: number): readonly Sheet[] | undefined {
  const book = new Workbook(zipPartsOf(bytes), Math.min(maxBytes, MAX_BYTES));
  const main = book.relationsOf("").find(({ type }) => type === "officeDocument")?.target ?? "";
  if (!/(?:^|\/)workbook\d*\.xml$/i.test(main)) return undefined;
  const relations = book.relationsOf(main);
  const strings = sharedStrings(book.text(relations.find(({ type }) => type === "sharedStrings")?.target ?? ""));
  const targets = new Map(relations.map(({ id, target }) => [id, target]));
  return [...elements(book.text(main), "sheet")].map((sheet) => {
    const isHidden = /hidden/i.test(attribute(sheet, "state"));
    const rows = isHidden ? undefined : book.rowsOf(targets.get(attribute(sheet, "id")) ?? "", strings);
    return { name: attribute(sheet, "name"), rows };
  });
}

interface GrowingRow extends SheetRow {
  readonly cells: string[];
  readonly links: (string | undefined)[];
}

interface Cell {
  readonly line: number;
  readonly column: number;
  readonly type: string;
  text: string;
  formula: string;
}

class Workbook {
  readonly #parts: ReadonlyMap<string, ZipPart>;
  #leftBytes: number;

  constructor(parts: ReadonlyMap<string, ZipPart>, maxBytes: number) {
    this.#parts = parts;
    this.#leftBytes = maxBytes;
  }

  /** Empty if there is no such part. */
  text(path: string): string {
    const part = this.#parts.get(path.toLowerCase());
    const bytes = part === undefined ? Buffer.alloc(0) : part(this.#leftBytes);
    if (bytes === undefined) throw new Error(TOO_LARGE);
    this.#spend(bytes.length + COST_BYTES.part);
    return decodeLeniently(bytes).replace(/<!\[CDATA\[([\s\S]*?)(?:\]\]>|$)/g, (_all, text: string) =>
      replacedInPieces(text, /[&<]/g, ([one]) => (one === "&" ? "&amp;" : "&lt;")),
    );
  }

  relationsOf(path: string): readonly { readonly id: string; readonly type: string; readonly target: string }[] {
    const folder = posix.dirname(path);
    const xml = this.text(posix.join(folder, "_rels", `${posix.basename(path)}.rels`));
    return Array.from(elements(xml, "Relationship"), (tag) => {
      const [type, target] = [posix.basename(attribute(tag, "Type")), attribute(tag, "Target")];
      const inPackage = () => posix.join(target.startsWith("/") ? "." : folder, target);
      return { id: attribute(tag, "Id"), type, target: type === "hyperlink" ? target : inPackage() };
    });
  }

  rowsOf(path: string, strings: readonly string[]): readonly SheetRow[] {
    const xml = this.text(path);
    const links = this.#linksOf(path, xml);
    const rows = new Map<number, GrowingRow>();
    for (const { line, column, type, formula, text: value } of cellsIn(xml)) {
      const text = type === "s" && value !== "" ? (strings[Number(value)] ?? "") : value;
      const link = links.get(`${line} ${column}`) ?? LINK_FORMULA.exec(formula)?.[1]?.replaceAll('""', '"');
      if (column < 0 || (text === "" && link === undefined)) continue;
      rows.set(line, this.#withCell(rows.get(line) ?? { line, cells: [], links: [] }, column, text, link));
    }
    return [...rows.values()];
  }

  #withCell(row: GrowingRow, column: number, text: string, link: string | undefined): GrowingRow {
    if (column >= MAX_COLUMNS) throw new Error(TOO_LARGE);
    // One long text may be in any number of cells.
    this.#spend(text.length + (link?.length ?? 0) + COST_BYTES.cell * Math.max(1, column - row.cells.length));
    while (row.cells.length < column) row.cells.push("");
    row.cells[column] = text;
    if (link !== undefined) row.links[column] = link;
    return row;
  }

  /** By line and column. That of a range belongs to its first cell. */
  #linksOf(path: string, xml: string): ReadonlyMap<string, string> {
    const targets = new Map(this.relationsOf(path).map(({ id, target }) => [id, target]));
    const links = new Map<string, string>();
    for (const tag of targets.size === 0 ? [] : elements(xml, "hyperlink")) {
      const [place, target] = [placeOf(attribute(tag, "ref")), targets.get(attribute(tag, "id"))];
      // Excel keeps the fragment apart.
      const fragment = attribute(tag, "location");
      if (place && target) links.set(`${place.line} ${place.column}`, fragment ? `${target}#${fragment}` : target);
    }
    return links;
  }

  #spend(bytes: number): void {
    this.#leftBytes -= bytes;
    if (this.#leftBytes < 0) throw new Error(TOO_LARGE);
  }
}

/** Rows and cells need not have references. */
function* cellsIn(xml: string): Generator<Cell, void> {
  let cell: Cell = { line: 0, column: -1, type: "", text: "", formula: "" };
  for (const { name, tag, text } of tagsIn(xml)) {
    if (name === "v" || name === "t") cell.text += unescaped(text);
    if (name === "f") cell.formula = unescaped(text);
    if (name === "/c") {
      yield cell;
      cell = { ...cell, text: "", formula: "" };
    }
    if (name === "row" || name === "c")
      cell = { ...nextPlace(cell, name, attribute(tag, "r")), type: attribute(tag, "t"), text: "", formula: "" };
  }
}

function nextPlace({ line, column }: Cell, element: string, reference: string): Pick<Cell, "line" | "column"> {
  if (element === "c") return placeOf(reference) ?? { line: Math.max(1, line), column: column + 1 };
  return { line: /^[1-9]\d{0,6}$/.test(reference) ? Number(reference) : line + 1, column: -1 };
}

/** @param reference - such as `B7` */
function placeOf(reference: string): Pick<Cell, "line" | "column"> | undefined {
  const [, letters, line] = /^\$?([A-Z]{1,3})\$?([1-9]\d{0,6})/.exec(reference) ?? [];
  if (letters === undefined) return undefined;
  return { line: Number(line), column: Buffer.from(letters).reduce((sum, code) => sum * 26 + code - 64, 0) - 1 };
}

/** A text may be in several runs of different styles. */
function sharedStrings(xml: string): readonly string[] {
  const strings: string[] = [];
  for (const { name, text } of tagsIn(xml)) {
    if (name === "si") strings.push("");
    else if (name === "t") strings.push((strings.pop() ?? "") + unescaped(text));
  }
  return strings;
}

/**
 * Each tag by its local name, with the text up to the next one, but without phonetic guides. Nothing is nested or
 * expanded, so that no input costs more than its length.
 */
function* tagsIn(xml: string): Generator<{ readonly name: string; readonly tag: string; readonly text: string }, void> {
  let isGuide = false;
  for (const [, tag = "", text = ""] of xml.matchAll(/<([^<>]*)>([^<]*)/g)) {
    const name = (/^\/?[^\s/]*/.exec(tag)?.[0] ?? "").replace(/^(\/?)[^:]*:/, "$1");
    const isEmpty = tag.endsWith("/");
    if (name === "rPh" || name === "/rPh") isGuide = name === "rPh" && !isEmpty;
    else if (!isGuide) yield { name, tag, text: isEmpty ? "" : text };
  }
}

function* elements(xml: string, wanted: string): Generator<string, void> {
  for (const { name, tag } of tagsIn(xml)) if (name === wanted) yield tag;
}

/** By its local name. Empty if it is absent. */
function attribute(tag: string, wanted: string): string {
  for (const [, name, double, single] of tag.matchAll(/\s(?:\w+:)?(\w+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g))
    if (name === wanted) return unescaped(double ?? single ?? "");
  return "";
}

/** Excel writes control characters as `_x000D_`. */
function unescaped(text: string): string {
  return replacedInPieces(
    text,
    /&(#x[\da-f]{1,6}|#\d{1,7}|amp|lt|gt|quot|apos);|_x([\da-f]{4})_/gi,
    ([all, entity, hex]) => {
      const code = Number(hex === undefined ? `0${entity?.slice(1)}` : `0x${hex}`);
      return ENTITIES[entity ?? ""] ?? (code <= 0x10ffff ? String.fromCodePoint(code) : all);
    },
  );
}
