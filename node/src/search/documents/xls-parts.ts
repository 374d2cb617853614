/**
 * The parts of Excel files from before 2007 that anydoc leaves out, and the charts of Microsoft Graph, which have the same
 * records (Microsoft's specifications MS-XLS and MS-OGRAPH). Pure.
 */
import { decodeText } from "../text/charset.ts";
import { encrypted } from "./errors.ts";
import { sheetMarginText } from "./office-markup.ts";

const TYPE = {
  graphNumber: 0x03,
  end: 0x0a,
  header: 0x14,
  footer: 0x15,
  note: 0x1c,
  password: 0x2f,
  continued: 0x3c,
  object: 0x5d,
  columns: 0x7d,
  sheet: 0x85,
  textObject: 0x1b6,
  label: 0x204,
  row: 0x208,
  begin: 0x809,
  chartText: 0x100d,
} as const;
const VERSION = { excel97: 0x600, graph97: 0x680 } as const;
/** The kinds of a run of records, of a sheet, and of an object. */
const KIND = { cells: 0x10, macroModule: 6, textBox: 6 } as const;

function* recordsOf(stream: Buffer): Generator<{ type: number; data: Buffer; at: number }, void> {
  for (let at = 0; at + 4 <= stream.length;) {
    const data = stream.subarray(at + 4, at + 4 + stream.readUInt16LE(at + 2));
    yield { type: stream.readUInt16LE(at), data, at };
    at += 4 + data.length;
  }
}

const versionOf = (stream: Buffer): number => stream.readUInt16LE(4);

/**
 * The library passes over sheets that are missing or cut. Text boxes of Excel 5 and 95 have no reader.
 *
 * @throws if it is encrypted, or no workbook
 */
export function workbookOutline(stream: Buffer): { readonly hasCells: boolean; readonly isIncomplete: boolean } {
  if (stream.length < 8 || stream.readUInt16LE(0) !== TYPE.begin) throw new Error("its format is unknown");
  const { starts, complete } = sheetsOf(stream);
  const isCut = starts.length === 0 || [0, ...starts].some((start) => !complete.has(start));
  return {
    hasCells: starts.some((start) => stream[start + 6] === KIND.cells),
    isIncomplete: isCut || hasEarlyTextBox(stream),
  };
}

function hasEarlyTextBox(stream: Buffer): boolean {
  if (versionOf(stream) >= VERSION.excel97) return false;
  for (const { type, data } of recordsOf(stream)) if (type === TYPE.object && data[4] === KIND.textBox) return true;
  return false;
}

/** Where the sheets should start, and where runs of records start that have an end. */
function sheetsOf(stream: Buffer) {
  const starts: number[] = [];
  const open: number[] = [];
  const complete = new Set<number | undefined>();
  for (const { type, data, at } of recordsOf(stream)) {
    if (type === TYPE.password && !complete.has(0)) throw encrypted();
    if (type === TYPE.sheet && isSheet(data)) starts.push(data.readUInt32LE(0));
    if (type === TYPE.begin) open.push(at);
    if (type === TYPE.end) complete.add(open.pop());
  }
  return { starts, complete };
}

const isSheet = (data: Buffer): boolean => data.length >= 4 && data[5] !== KIND.macroModule;

const HIDING_BITS = new Map<number, { readonly at: number; readonly bits: number }>([
  [TYPE.sheet, { at: 4, bits: 0x03 }],
  [TYPE.row, { at: 12, bits: 0x20 }],
  [TYPE.columns, { at: 8, bits: 0x01 }],
]);

/** Makes all sheets, rows and columns visible, in place. */
export function showHiddenCells(stream: Buffer): Buffer {
  for (const { type, data } of recordsOf(stream)) {
    const hiding = HIDING_BITS.get(type);
    if (hiding !== undefined) data[hiding.at] = (data[hiding.at] ?? 0) & ~hiding.bits;
  }
  return stream;
}

/** The first byte says how wide the characters are. */
const textAt = (data: Buffer, at: number): string =>
  data.toString(((data[at] ?? 0) & 1) === 1 ? "utf16le" : "latin1", at + 1);
const earlyTextAt = (data: Buffer, at: number): string => decodeText(data.subarray(at), undefined, false).text;

/** How to read the records that have text, by their type. */
type TextRecords = Readonly<Record<number, (data: Buffer) => string>>;

const EXCEL_97: TextRecords = {
  [TYPE.header]: (data) => sheetMarginText(textAt(data, 2)),
  [TYPE.footer]: (data) => sheetMarginText(textAt(data, 2)),
  [TYPE.sheet]: (data) => textAt(data, 7),
  [TYPE.chartText]: (data) => textAt(data, 3),
};
const GRAPH_97: TextRecords = {
  [TYPE.label]: (data) => textAt(data, 8),
  [TYPE.graphNumber]: (data) => (data.length < 15 ? "" : String(data.readDoubleLE(7))),
  [TYPE.chartText]: (data) => textAt(data, 3),
};
const EXCEL_5: TextRecords = {
  [TYPE.header]: (data) => sheetMarginText(earlyTextAt(data, 1)),
  [TYPE.footer]: (data) => sheetMarginText(earlyTextAt(data, 1)),
  [TYPE.sheet]: (data) => earlyTextAt(data, 7),
  [TYPE.note]: (data) => earlyTextAt(data, 6),
  [TYPE.chartText]: (data) => earlyTextAt(data, 3),
};

/** Headers, footers, comments, text boxes, the texts of charts, and the names of sheets. */
export function* sheetRemarks(stream: Buffer): Generator<string, void> {
  const readers = { [VERSION.excel97]: EXCEL_97, [VERSION.graph97]: GRAPH_97 }[versionOf(stream)] ?? EXCEL_5;
  let text = "";
  let chars = 0;
  for (const { type, data } of recordsOf(stream)) {
    const remark = readers[type]?.(data);
    if (remark) yield remark;
    if (type === TYPE.textObject && data.length >= 12) [text, chars] = ["", data.readUInt16LE(10)];
    if (type !== TYPE.continued || text.length >= chars) continue;
    text += textAt(data, 0);
    if (text.length >= chars) yield text.slice(0, chars);
  }
}
