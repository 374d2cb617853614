/** Builds compound files, the containers of office files from before 2007. */
import CFB from "cfb";
import { officeSample } from "./office-samples.ts";

/** @param streams - by path */
export function compoundFile(streams: Readonly<Record<string, Buffer>>): Buffer {
  const container = CFB.utils.cfb_new();
  for (const [path, bytes] of Object.entries(streams)) CFB.utils.cfb_add(container, path, bytes);
  return CFB.write(container, { type: "buffer" }) as Buffer;
}

/** Some streams of a sample document, by name. */
export function sampleStreams(sample: string, ...names: readonly string[]): Readonly<Record<string, Buffer>> {
  const container = CFB.parse(officeSample(sample));
  return Object.fromEntries(names.map((name) => [name, Buffer.from(CFB.find(container, `/${name}`)?.content ?? [])]));
}

/** Puts its length before a field. */
export function sized(field: Buffer | string): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), Buffer.from(field)]);
  bytes.writeUInt32LE(bytes.length - 4);
  return bytes;
}

/** A file as the Packager of Windows embeds it, with its length. */
export const packaged = (file: Buffer | string): Buffer =>
  sized(Buffer.concat([Buffer.from("\x02\0label\0path\0\0\0\x03\0"), sized("path\0"), sized(file)]));

/** @param native - the data of the object, with its length */
export function rtfWithObject(native: Buffer, { isBinary = false } = {}): Buffer {
  const data = Buffer.concat([Buffer.of(1, 5, 0, 0, 2, 0, 0, 0), sized("Class\0"), sized(""), sized(""), native]);
  const coded = isBinary
    ? `\\bin${data.length} ${data.toString("latin1")}`
    : data.toString("hex").replace(/.{77}/g, "$&\r\n");
  return Buffer.from(String.raw`{\rtf1 outer{\object\objemb{\*\objdata ${coded}}}}`, "latin1");
}
