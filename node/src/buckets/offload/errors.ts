/** Why something cannot be read from the bucket. Codes are log-stable: add, never rename. */
import { errorKind, messageOf } from "../../contract/coded-error.ts";

export const OffloadError = errorKind("OffloadError", {
  /** A download does not have the expected length or digest. */
  WRONG_CONTENT: ({ name }: { name: string }) =>
    `the download of ${name} does not have the expected content and is discarded`,
  NOT_PRIVATE: ({ collection }: { collection: string }) =>
    `"${collection}" is not a private collection that only this archive has: choose another name`,
});
export type OffloadError = typeof OffloadError.prototype;

/** Short enough for the node's status, also inside another sentence. */
export function reasonOf(error: unknown): string {
  return messageOf(error).slice(0, 800);
}
