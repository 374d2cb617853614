/** How far the restore of one of this archive's collections from its mirrors has come. */
export interface RestoreStatus {
  readonly collection: string;
  /**
   * `Reading` the record, or `Blocked` by a problem: nothing is signed or copied. `Copying` the files. `Restored`, but
   * some holders are not trusted here yet.
   */
  readonly state: "Reading" | "Blocked" | "Copying" | "Restored";
  readonly problem?: string;
  /** It is private until its latest record is restored, or an administrator reopens it. */
  readonly isClosed?: boolean;
  /** Those that are here. */
  readonly files: number;
  /** Those that the record lists. */
  readonly totalFiles: number;
  readonly holders: readonly { readonly nodeId: string; readonly name: string; readonly isTrusted: boolean }[];
}
