/** What a listing of a source yields, to be compared with what is known about it. */
import type { SkippedEntry } from "../source-file.ts";

export interface ListedFile {
  /** Empty for the top folder, for objects and for URLs. */
  readonly folder: string;
  readonly name: string;
  readonly size: number;
  readonly version: string;
  /** Stays the same when the file is renamed, and no other content has it. `null`: only reading the file tells. */
  readonly identity: string | null;
  readonly isGrowing: boolean;
  /** Present if the file may have other names. */
  readonly link?: {
    /** The same for all its names in this listing. */
    readonly file: string;
    /** The real path, if this name is a symbolic link. */
    readonly target: string | undefined;
  };
}

/** A folder without new, renamed or removed files. They were not looked at. */
interface UnchangedFolder {
  readonly unchanged: string;
  readonly hasFiles: boolean;
}

/** A folder that may be a mount point without its volume. */
interface VacantFolder {
  readonly vacant: string;
  readonly reason: string;
}

/** Files in or below a skipped entry do not count as missing, unless its server says that it is gone. */
export type Listed = ListedFile | UnchangedFolder | VacantFolder | (SkippedEntry & { readonly isGone?: boolean });
