/** Failures of reading archive files. Codes are log-stable: add, never rename. Damage is a value, not an error. */
import { errorKind } from "../../contract/coded-error.ts";

export const WarcError = errorKind("WarcError", {
  /** The bytes ended or failed while a block was being read; the reader reports the range as damage as well. */
  BLOCK_DAMAGED: ({ offset, reason }: { offset: number; reason: string }) =>
    `the record at byte ${offset} is damaged (${reason})`,
  /** No record starts at this offset. */
  NO_RECORD: ({ offset, reason }: { offset: number; reason: string }) =>
    `there is no record at byte ${offset} (${reason})`,
  /** A body exceeds its size limit. */
  TOO_LARGE: ({ what, limitBytes }: { what: string; limitBytes: number }) =>
    `the ${what} is longer than ${limitBytes} bytes`,
  /** A content coding that cannot be removed. */
  UNSUPPORTED_CODING: ({ coding }: { coding: string }) => `the content coding "${coding}" cannot be removed`,
  /** A content coding whose data are broken. */
  CODING_DAMAGED: ({ coding }: { coding: string }) => `the body cannot be decoded: its ${coding} data are damaged`,
});
export type WarcError = typeof WarcError.prototype;
