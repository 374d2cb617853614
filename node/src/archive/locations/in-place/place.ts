/** Says where bytes are that stay at their source. All of it is plain data, which threads exchange. */
import type { Allowance } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import type { FileSource } from "../../warc/index.ts";

/** The location of a source, with all that a thread needs to read it. */
export interface Site {
  /** A restricted folder is a path without symbolic links. */
  readonly from: Exclude<SourceConfig["from"], { readonly wasapi: string }>;
  /** Restricts a source of users; absent for a configured one. */
  readonly allowance?: Allowance | undefined;
}

/** One version of a file of a source. */
export interface SiteFile {
  readonly id: number;
  /** The name of the source. */
  readonly source: string;
  /** A path relative to the folder, a key, or a URL. */
  readonly path: string;
  /** Bytes. */
  readonly size: number;
  /** Changes whenever the file is written or replaced. */
  readonly version: string;
  /** See `folder-reader.ts`. Absent until the file was read. */
  readonly sample?: string | undefined;
}

/** The bytes of an archive file: a whole file of a source, or an entry of a WACZ file. */
export interface Place {
  readonly file: SiteFile;
  readonly offset: number;
  readonly size: number;
}

export interface SiteReader extends AsyncDisposable {
  /** It and its reads throw {StorageError} `SOURCE_UNAVAILABLE`, so that they never return bytes of another version. */
  readonly open: (file: SiteFile) => Promise<FileSource>;
  /** Only of folders. @throws as `open` */
  readonly sampleOf?: (file: SiteFile) => Promise<string | undefined>;
}

export const wholeOf = (file: SiteFile): Place => ({ file, offset: 0, size: file.size });

/** A part of a file as a file of its own. Closing it closes the whole. */
export function partOf(whole: FileSource, { offset, size }: Pick<Place, "offset" | "size">): FileSource {
  if (offset === 0 && size === whole.size) return whole;
  const limited = (position: number, length: number): number => Math.max(0, Math.min(length, size - position));
  const into = whole.readInto?.bind(whole);
  return {
    path: whole.path,
    size,
    read: (position, length) => whole.read(offset + position, limited(position, length)),
    ...(whole.dropCache && { dropCache: whole.dropCache }),
    ...(into && {
      readInto: (position: number, buffer: Uint8Array) =>
        into(offset + position, buffer.subarray(0, limited(position, buffer.length))),
    }),
    [Symbol.asyncDispose]: () => whole[Symbol.asyncDispose](),
  };
}
