/** Finds decorative text (WordArt) in the drawings of doc, xls and ppt files (Microsoft's specification MS-ODRAW). Pure. */

/** The type and length of the record that begins a shape. The record with its properties follows. */
const SHAPE = Buffer.from("0af008000000", "hex");
const SHAPE_BYTES = 14;
const PROPERTIES = 0xf00b;
const PROPERTY = { bytes: 6, id: 0x3fff, hasData: 0x8000, text: 0xc0 } as const;

/** Searches for the shapes, because each format has other records around them. */
export function wordArtIn(stream: Buffer): string[] {
  const texts: string[] = [];
  for (let at = stream.indexOf(SHAPE); at >= 0; at = stream.indexOf(SHAPE, at)) {
    at += SHAPE_BYTES;
    if (at + 8 > stream.length || stream.readUInt16LE(at + 2) !== PROPERTIES) continue;
    const properties = stream.subarray(at + 8, at + 8 + stream.readUInt32LE(at + 4));
    const text = textIn(properties, stream.readUInt16LE(at) >> 4);
    if (text !== "") texts.push(text);
    at += properties.length;
  }
  return texts;
}

/** The data of the properties follows their list, in the same order. */
function textIn(properties: Buffer, count: number): string {
  const listBytes = count * PROPERTY.bytes;
  if (listBytes > properties.length) return "";
  let from = listBytes;
  for (let at = 0; at < listBytes; at += PROPERTY.bytes) {
    const kind = properties.readUInt16LE(at);
    const to = from + ((kind & PROPERTY.hasData) === 0 ? 0 : properties.readUInt32LE(at + 2));
    if ((kind & PROPERTY.id) === PROPERTY.text) return properties.toString("utf16le", from, to).replaceAll("\0", "");
    from = to;
  }
  return "";
}
