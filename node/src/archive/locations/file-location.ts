/** A place that has the bytes of stored files. The catalog knows a file only by its hash. */
import type { Access } from "../bucket/access.ts";
import type { FileSource } from "../warc/index.ts";

/** What is known about a file in a location, without reading it. */
export interface FileState {
  /** Bytes. */
  readonly size: number;
  /** Changes whenever the file is written or replaced. */
  readonly version: string;
  /** The name of the source at which the file stays; absent if the archive has its own copy. */
  readonly source?: string | undefined;
}

/** Its methods throw the errors of the system. */
export interface FileLocation extends Access, AsyncDisposable {
  /** False if reads go over the network, where they take longer and may cost money. */
  readonly isLocal: boolean;
  /** Routine checks read only the beginning of its files, because a service may charge for reads. */
  readonly isSampled: boolean;
  /** Makes no network request. `undefined` if the file is not here. */
  readonly stateOf: (hash: string) => Promise<FileState | undefined>;
  /** Opens a file for reading ranges. `undefined` if it is not here. */
  readonly open: (hash: string) => Promise<FileSource | undefined>;
  /** Forgets a file that no collection holds. Its bytes are deleted, now or later, only with `mayDelete`. */
  readonly release: (hash: string) => Promise<void>;
}
