/** Failures of OpenSearch. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";
import type { AdminOpenSearch, OpenSearchFault } from "../../contract/config/opensearch.ts";

interface Reason {
  readonly reason: string;
}

export const OpenSearchError = errorKind("OpenSearchError", {
  UNREACHABLE: ({ reason }: Reason) =>
    `OpenSearch cannot be reached (${reason}): check the endpoints, the CA and the network`,
  UNAUTHORIZED: ({ reason }: Reason) =>
    `OpenSearch denies access (${reason}): check the user, the password and the role`,
  /** A primary shard is unavailable. */
  RED: ({ reason }: Reason) => `shards in OpenSearch are unavailable (${reason}): see GET _cluster/allocation/explain`,
  READ_ONLY: ({ reason }: Reason) =>
    `the index in OpenSearch is read-only (${reason}): free disk space or remove the block`,
  OVERLOADED: ({ reason }: Reason) => `OpenSearch is overloaded (${reason}): reduce its load or add nodes`,
  INDEX_MISSING: ({ reason }: Reason) => `the index is missing in OpenSearch (${reason}): the primary creates it again`,
  TOO_MANY_CLAUSES: (_details: Reason) =>
    "the query and the access rules have too many parts for OpenSearch: use fewer words and prefixes, or have indices.query.bool.max_clause_count raised",
  /** The number of copies of a shard must be a multiple of the number of zones. */
  UNBALANCED_ZONES: ({ zones }: { zones: number }) =>
    `OpenSearch requires a copy of each shard in each of its ${zones} zones: check the index templates that match the index`,
  /** Any other error response. */
  REJECTED: ({ reason }: Reason) => `OpenSearch rejects a request (${reason}): see its log`,
  /** Another archive uses the same index name. */
  CONFLICT: ({ index }: { index: string }) =>
    `the index ${index} in OpenSearch belongs to another archive: choose another index name, or delete that index`,
  /** The searched index lacks files that wait to be copied, and there is no embedded index. */
  FILLING: ({ index }: { index: string }) =>
    `the index ${index} in OpenSearch is being filled from the archive files, and searches return partial results until then: check why it was lost`,
  /** The verification failed. */
  INCOMPLETE: ({ index, expected, found }: { index: string; expected: number; found: number }) =>
    `the index ${index} in OpenSearch differs from what was sent to it (${found} documents, ${expected} expected): delete it, and the primary fills a new one`,
});
export type OpenSearchError = typeof OpenSearchError.prototype;

const FAULTS: Readonly<Record<OpenSearchError["code"], OpenSearchFault>> = {
  UNREACHABLE: "Unreachable",
  UNAUTHORIZED: "Unauthorized",
  RED: "Red",
  READ_ONLY: "ReadOnly",
  OVERLOADED: "Overloaded",
  INDEX_MISSING: "Incomplete",
  TOO_MANY_CLAUSES: "Rejected",
  UNBALANCED_ZONES: "Rejected",
  REJECTED: "Rejected",
  CONFLICT: "Conflict",
  FILLING: "Incomplete",
  INCOMPLETE: "Incomplete",
};

export type Fault = NonNullable<AdminOpenSearch["fault"]>;

export function faultOf({ code, message }: OpenSearchError): Fault {
  return { reason: FAULTS[code], message: message.slice(0, 1_024) };
}

/** The field `error` of a response, or of an item of a bulk or multi-search response. */
export interface ErrorBody {
  readonly type?: string;
  readonly reason?: string | null;
  readonly root_cause?: readonly ErrorBody[];
  readonly caused_by?: ErrorBody;
}

function causesOf(error: ErrorBody | undefined): readonly ErrorBody[] {
  return error === undefined
    ? []
    : [error, ...(error.root_cause ?? []).flatMap(causesOf), ...causesOf(error.caused_by)];
}

/** From `AwarenessReplicaBalance` of OpenSearch. */
const ZONES = /multiple of total awareness attributes \[([1-9]\d?)\]/;

/** Classifies an error response. Only error types are quoted: reasons may contain text of pages and queries. */
export function responseError(status: number, error: ErrorBody | undefined): OpenSearchError {
  const types = [...new Set(causesOf(error).flatMap(({ type }) => type ?? []))].join(", ");
  // Version 3 has no specific error type for a single query with too many clauses.
  if (causesOf(error).some((cause) => cause.reason?.includes("maxClauseCount is set to"))) {
    return new OpenSearchError("TOO_MANY_CLAUSES", { reason: types });
  }
  const [zones] = causesOf(error).flatMap((cause) => ZONES.exec(cause.reason ?? "")?.[1] ?? []);
  if (zones !== undefined) return new OpenSearchError("UNBALANCED_ZONES", { zones: Number(zones) });
  const reason = `${status} ${types}`.trim();
  const [, code = "REJECTED"] = RESPONSES.find(([pattern]) => pattern.test(reason)) ?? [];
  return new OpenSearchError(code, { reason: reason.slice(0, 300) });
}

type ResponseCode = Exclude<OpenSearchError["code"], "CONFLICT" | "FILLING" | "INCOMPLETE" | "UNBALANCED_ZONES">;

/** Matched against the status and the error types; the first rule counts. */
const RESPONSES: readonly (readonly [RegExp, ResponseCode])[] = [
  // Blocks come with 403, with 429 when the disk is full, and with 503 while there is no cluster manager.
  [/^(?!503).*cluster_block/, "READ_ONLY"],
  [/^40[13]/, "UNAUTHORIZED"],
  [/^429|rejected_execution|circuit_breaking|time_exceeded/, "OVERLOADED"],
  [/index_not_found/, "INDEX_MISSING"],
  [/too_many_(nested_)?clauses/, "TOO_MANY_CLAUSES"],
  // A proxy in front of the cluster sends no error type.
  [/^50[234]$/, "UNREACHABLE"],
  [/^503|shard_available|unavailable_shards|index_closed/, "RED"],
];
