/** Finds the objects embedded in office files, and the files that they wrap (Microsoft's specification MS-OLEDS). Pure. */
import type { Storage } from "./compound-file.ts";
import { isFormula } from "./formula-text.ts";

/** The objects of a Word or Excel file. Other storages hold macros, signatures and caches. */
export function objectsIn({ storages }: Storage): Storage[] {
  const ofWorkbook = [...storages].filter(([name]) => name.startsWith("MBD")).map(([, storage]) => storage);
  return [...(storages.get("OBJECTPOOL")?.storages.values() ?? []), ...ofWorkbook];
}

/** Streams that describe an object or hold its preview. Their names begin with a control character. */
const DESCRIPTION = /^\p{Cc}(?!OLE10NATIVE)/u;

/** Whether an object is a photo of Microsoft Photo Editor, or has no data besides its preview, as a link has. */
export function isOnlyPicture({ streams, storages }: Storage): boolean {
  return (
    streams.has("CONTENTSV30") || (storages.size === 0 && [...streams.keys()].every((name) => DESCRIPTION.test(name)))
  );
}

/**
 * @returns `undefined` for a link
 * @throws if the object is no wrapper, or is cut
 */
export function wrappedFile({ streams }: Storage): Buffer | undefined {
  const formula = streams.get("EQUATION NATIVE")?.();
  // It begins with the length of its header.
  if (formula !== undefined) return formula.subarray(formula.readUInt16LE(0));
  const native = streams.get("\u0001OLE10NATIVE");
  if (native !== undefined) return unpackaged(fieldAt(native(), 0));
  const read = streams.get("PACKAGE") ?? streams.get("PACKAGE_STREAM") ?? streams.get("CONTENTS");
  if (read === undefined) throw new Error("its format is unknown");
  return read();
}

const LINK = 1;
const PACKAGE = 2;

/** As `wrappedFile`, for the data of an object in an RTF file. */
export function rtfObjectFile(data: Buffer): Buffer | undefined {
  if (data.readUInt32LE(4) === LINK) return undefined;
  // The names of the class, the topic and the item come first.
  return unpackaged(fieldAt(data, 8, 3));
}

/** The Packager of Windows puts a label, a path, a kind and another path before a file. Other data stays as it is. */
function unpackaged(data: Buffer): Buffer | undefined {
  if (data.readUInt16LE(0) !== PACKAGE || isFormula(data)) return data;
  const kind = data.indexOf(0, data.indexOf(0, 2) + 1) + 3;
  return data.readUInt16LE(kind) === LINK ? undefined : fieldAt(data, kind + 2, 1);
}

/** Each field begins with its length. */
function fieldAt(data: Buffer, at: number, skipped = 0): Buffer {
  const end = at + 4 + data.readUInt32LE(at);
  if (end > data.length) throw new Error("an object is incomplete");
  return skipped === 0 ? data.subarray(at + 4, end) : fieldAt(data, end, skipped - 1);
}
