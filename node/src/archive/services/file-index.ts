/** The interface that gives index-only mirrors the captures and texts of stored files. */
import type { FileIndexPage } from "../../protocol/file-index.ts";

export interface FileIndexService {
  /**
   * Has only what the collection shows to the public.
   *
   * @returns `undefined` if the collection does not hold the file, or it is damaged
   * @throws {StorageError}
   * @throws {ThreadError} `OVERLOADED`
   */
  readonly page: (
    file: { readonly collection: string; readonly hash: string },
    from: number,
    signal: AbortSignal,
  ) => Promise<FileIndexPage | undefined>;
}
