/** The parts of PowerPoint files from before 2007 that anydoc leaves out (Microsoft's specification MS-PPT). Pure. */
import { constants, inflateSync } from "node:zlib";
import { DocumentError } from "./errors.ts";
import { wordArtIn } from "./word-art.ts";
import { MAX_UNPACKED_BYTES } from "./zip-parts.ts";

const TYPE = {
  document: 1_000,
  slide: 1_006,
  notes: 1_008,
  slideReference: 1_011,
  master: 1_016,
  /** Marked as a container, but holds a ZIP file. */
  tableStyles: 1_064,
  textKind: 3_999,
  wideText: 4_000,
  narrowText: 4_008,
  string: 4_026,
  objectReference: 4_035,
  headersAndFooters: 4_057,
  slideList: 4_080,
  edit: 4_085,
  object: 4_113,
  tagData: 5_003,
  directory: 6_002,
  comment: 12_000,
} as const;
/** Which string of a comment is its text, which list has the masters, and which objects are compressed. */
const INSTANCE = { commentText: 1, masters: 1, compressed: 1 } as const;
/** The kind of text in shapes. The other kinds are titles and bodies, which on a master hold prompts. */
const SHAPE_TEXT = 4;
const HEADER_BYTES = 8;

interface PptRecord {
  readonly type: number;
  readonly instance: number;
  readonly hasRecords: boolean;
  readonly isCut: boolean;
  readonly data: Buffer;
}

function recordAt(bytes: Buffer, at: number | undefined): PptRecord | undefined {
  if (at === undefined || at + HEADER_BYTES > bytes.length) return undefined;
  const [kind, type, length] = [bytes.readUInt16LE(at), bytes.readUInt16LE(at + 2), bytes.readUInt32LE(at + 4)];
  const data = bytes.subarray(at + HEADER_BYTES, at + HEADER_BYTES + length);
  const hasRecords = ((kind & 0xf) === 0xf && type !== TYPE.tableStyles) || type === TYPE.tagData;
  return { type, instance: kind >> 4, hasRecords, isCut: data.length < length, data };
}

/** The records at any depth, each with the container that began last, if it is in that one. */
function* recordsIn(bytes: Buffer): Generator<readonly [PptRecord, PptRecord | undefined], void> {
  let container: PptRecord | undefined;
  let [at, end] = [0, 0];
  for (let record = recordAt(bytes, at); record !== undefined; record = recordAt(bytes, at)) {
    yield [record, at < end ? container : undefined];
    at += HEADER_BYTES;
    if (record.hasRecords) [container, end] = [record, at + record.data.length];
    else at += record.data.length;
  }
}

const numberAt = (data: Buffer, at: number): number | undefined =>
  at + 4 <= data.length ? data.readUInt32LE(at) : undefined;

/** Reads records by their offsets, but no more bytes than the stream has, because hostile records overlap. */
function recordReader(stream: Buffer) {
  let leftBytes = stream.length;
  return (at: number | undefined, ...types: readonly number[]): PptRecord | undefined => {
    const record = recordAt(stream, at);
    if (record === undefined || record.isCut || !types.includes(record.type)) return undefined;
    leftBytes -= HEADER_BYTES + record.data.length;
    return leftBytes < 0 ? undefined : record;
  };
}

/** A fast save appends the changed parts and a directory of them. Replaced and deleted parts stay in the file. */
function currentOffsets(stream: Buffer, user: Buffer) {
  const read = recordReader(stream);
  const offsets = new Map<number | undefined, number | undefined>();
  const last = read(numberAt(user, 16), TYPE.edit);
  for (let edit = last; edit !== undefined; edit = read(numberAt(edit.data, 8), TYPE.edit)) {
    const directory = read(numberAt(edit.data, 12), TYPE.directory)?.data ?? Buffer.alloc(0);
    let [id, end] = [0, 0];
    for (let at = 0; at + 4 <= directory.length; at += 4) {
      const value = directory.readUInt32LE(at);
      // A run of offsets begins with its first id and its length.
      if (id === end) [id, end] = [value & 0xf_ffff, (value & 0xf_ffff) + (value >>> 20)];
      else {
        offsets.set(id, offsets.get(id) ?? value);
        id += 1;
      }
    }
  }
  return { offsets, documentId: last && numberAt(last.data, 16) };
}

/** The ids of the parts that the document refers to. */
function referencesIn(document: Buffer) {
  const ids = () => new Set<number | undefined>();
  const found = { slides: ids(), masters: ids(), objects: ids() };
  let list = found.slides;
  for (const [{ type, instance, data }] of recordsIn(document)) {
    if (type === TYPE.slideList) list = instance === INSTANCE.masters ? found.masters : found.slides;
    if (type === TYPE.slideReference) list.add(numberAt(data, 0));
    if (type === TYPE.objectReference) found.objects.add(numberAt(data, 16));
  }
  return found;
}

export interface PresentationParts {
  /** Headers, footers, comments, decorative text, and the text on master slides. */
  readonly remarks: readonly string[];
  readonly objects: readonly PptRecord[];
  /** Whether a part is missing or cut. The library passes over such slides. */
  readonly isDamaged: boolean;
}

/** @param user - the stream "Current User", which says where the last edit is */
export function presentationParts(stream: Buffer, user: Buffer): PresentationParts {
  const { offsets, documentId } = currentOffsets(stream, user);
  const read = recordReader(stream);
  const document = read(offsets.get(documentId), TYPE.document);
  if (document === undefined) return { remarks: [...remarksIn(stream)], objects: [], isDamaged: true };
  const ids = referencesIn(document.data);
  const slides = [...ids.slides].map((id) => read(offsets.get(id), TYPE.slide, TYPE.notes));
  const masters = [...ids.masters].map((id) => read(offsets.get(id), TYPE.slide, TYPE.master));
  const objects = [...ids.objects].map((id) => read(offsets.get(id), TYPE.object));
  const pages = [document, ...slides, ...masters];
  return {
    remarks: [
      ...pages.flatMap((page) => (page ? [...remarksIn(page.data)] : [])),
      ...masters.flatMap((master) => (master ? [...shapeTextsIn(master.data)] : [])),
    ],
    objects: objects.filter((object) => object !== undefined),
    isDamaged: objects.includes(undefined) || !pages.every(isWhole),
  };
}

function isWhole(page: PptRecord | undefined): boolean {
  if (page === undefined) return false;
  for (const [{ isCut }] of recordsIn(page.data)) if (isCut) return false;
  return true;
}

function* remarksIn(bytes: Buffer): Generator<string, void> {
  for (const [{ type, instance, data }, container] of recordsIn(bytes)) {
    const isComment = container?.type === TYPE.comment && instance === INSTANCE.commentText;
    if (type === TYPE.string && (isComment || container?.type === TYPE.headersAndFooters))
      yield data.toString("utf16le");
  }
  yield* wordArtIn(bytes);
}

function* shapeTextsIn(master: Buffer): Generator<string, void> {
  let kind: number | undefined;
  for (const [{ type, data }] of recordsIn(master)) {
    if (type === TYPE.textKind) kind = data[0];
    if (kind !== SHAPE_TEXT || (type !== TYPE.wideText && type !== TYPE.narrowText)) continue;
    const lines = data.toString(type === TYPE.wideText ? "utf16le" : "latin1").replace(/[\r\v]/g, "\n");
    // An asterisk stands for the date, the footer or the number of the slide.
    if (lines.trim() !== "*") yield lines;
  }
}

/** Unpacks the objects of one presentation, within the same limit as the parts of a ZIP file. */
export function objectUnpacker(): (object: PptRecord) => Buffer {
  let leftBytes = MAX_UNPACKED_BYTES;
  return ({ instance, data }) => {
    if (instance !== INSTANCE.compressed) return data;
    const sizeBytes = data.readUInt32LE(0);
    if (sizeBytes > leftBytes) {
      throw new DocumentError("UNREADABLE", { reason: "its objects are too large", omission: "too-large" });
    }
    leftBytes -= sizeBytes;
    // PowerPoint does not always end the compressed data.
    return inflateSync(data.subarray(4), { maxOutputLength: sizeBytes, finishFlush: constants.Z_SYNC_FLUSH });
  };
}
