/**
 * Reasons why a replica that was promoted to primary cannot continue the former primary's index in OpenSearch. The codes
 * appear in logs, where people may rely on them: add new ones, but never rename one.
 */
import { errorKind } from "../../../contract/coded-error.ts";

export const HandoverError = errorKind("HandoverError", {
  NOT_OFFERED: () => "the former primary has no usable ledger",
  NO_LONGER_MEMBER: ({ url }: { url: string }) => `the former primary ${url} is not among the replicas`,
  NOT_RECEIVED: ({ minutes, reason }: { minutes: number; reason: string }) =>
    `nothing of the former primary's ledger has arrived for ${minutes} minutes (${reason})`,
  OTHER_SOURCE: () => "the former primary's ledger was made for another catalog, index name or format",
  NO_INDEX: ({ index }: { index: string }) =>
    `the index ${index} of the former primary's ledger is missing, or belongs to another archive`,
  OTHER_WRITER: ({ index }: { index: string }) => `another ledger has taken over the index ${index}`,
  DIFFERENT: ({ index, expected, found }: { index: string; expected: number; found: number }) =>
    `the index ${index} differs from the former primary's ledger (${found} documents, ${expected} expected)`,
});
export type HandoverError = typeof HandoverError.prototype;
