/** Finds the files of a collection by their captures, including hidden ones. For mirrors, which copy whole files. */

/** What a revisit record refers to. */
export interface RevisitTarget {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
  /** Absent if it does not identify the content: the latest capture up to `timestamp` is meant. */
  readonly digest?: string;
}

export interface CaptureLimits {
  /** Hosts, each with its subdomains. Absent: all. */
  readonly sites?: readonly string[] | undefined;
  /** The first digits of a timestamp, inclusive. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

export interface FileSelectionService {
  /** Those of the files that have a capture of one of the sites within the period. */
  readonly matching: (
    collection: string,
    hashes: readonly string[],
    limits: CaptureLimits,
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
  /** What the revisit records of a file refer to, in batches. @throws {StorageError} if the file cannot be read */
  readonly revisitsIn: (
    collection: string,
    hash: string,
    signal: AbortSignal,
  ) => AsyncIterable<readonly RevisitTarget[]>;
  /** For each target, the hash of the file that has it; `undefined` if the collection lacks it. */
  readonly originalsOf: (
    collection: string,
    targets: readonly RevisitTarget[],
    signal: AbortSignal,
  ) => Promise<readonly (string | undefined)[]>;
}
