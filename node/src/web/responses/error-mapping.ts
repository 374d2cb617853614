/**
 * Maps any error that a handler threw to one of the problems in `problem.ts`. Details of unknown errors are not sent to
 * the client.
 */

import { type AccessError, type EditError, SettingsError } from "../../archive/errors.ts";
import type { IngestError } from "../../archive/ingest/errors.ts";
import type { StorageError } from "../../archive/storage/errors.ts";
import type { TrialError } from "../../archive/trials/errors.ts";
import type { WarcError } from "../../archive/warc/errors.ts";
import type { CrawlError } from "../../collect/crawl/errors.ts";
import { CodedError } from "../../contract/coded-error.ts";
import type { KeyExportError } from "../../contract/identity/key-export.ts";
import { patternAdvice } from "../../contract/schemas/pattern-advice.ts";
import type { MementoError } from "../../federation/captures/errors.ts";
import type { IdentityError } from "../../federation/identity/errors.ts";
import { InvitationError, isTemporary } from "../../federation/invitations/errors.ts";
import type { MirrorError } from "../../federation/mirrors/follow/errors.ts";
import type { OtherArchiveError } from "../../federation/other-archives/errors.ts";
import { PeerSettingsError } from "../../federation/settings/errors.ts";
import type { RefusalFacts } from "../../model/replicas/member-api.ts";
import { OperationError } from "../../operations/errors.ts";
import { HandshakeError, SignatureRefusal } from "../../platform/outgoing/errors.ts";
import type { ThreadError } from "../../platform/threads/errors.ts";
import type { CdxError } from "../../replay/cdx-queries/errors.ts";
import type { ReplayError } from "../../replay/errors.ts";
import type { SearchError } from "../../search/errors.ts";
import type { FullTextError } from "../../search/index/errors.ts";
import { HttpProblem, type ProblemCode, type ProblemOptions } from "./problem.ts";
import { COLLECTION_NAME_PATTERN } from "./schemas.ts";

/** The codes of each kind of error of the core that can end a request. A feature gives its mapping to `errorKind`. */
interface Codes {
  readonly AccessError: AccessError["code"];
  readonly CdxError: CdxError["code"];
  readonly OperationError: OperationError["code"];
  readonly CrawlError: CrawlError["code"];
  readonly EditError: EditError["code"];
  readonly FullTextError: FullTextError["code"];
  readonly HandshakeError: HandshakeError["code"];
  readonly IdentityError: IdentityError["code"];
  readonly IngestError: IngestError["code"];
  readonly KeyExportError: KeyExportError["code"];
  readonly MementoError: MementoError["code"];
  readonly MirrorError: MirrorError["code"];
  readonly OtherArchiveError: OtherArchiveError["code"];
  readonly PeerSettingsError: PeerSettingsError["code"];
  readonly ReplayError: ReplayError["code"];
  readonly SearchError: SearchError["code"];
  readonly SettingsError: SettingsError["code"];
  readonly SignatureRefusal: SignatureRefusal["code"];
  readonly StorageError: StorageError["code"];
  readonly ThreadError: ThreadError["code"];
  readonly TrialError: TrialError["code"];
  readonly WarcError: WarcError["code"];
}

/** Exhaustive by type: a new error code does not compile until it is mapped to a problem. */
const PROBLEM_CODES: { readonly [Kind in keyof Codes]: Readonly<Record<Codes[Kind], ProblemCode>> } = {
  AccessError: {
    AUTH_REQUIRED: "auth-required",
    ROLE_TOO_LOW: "role-too-low",
    CONTENT_RESTRICTED: "content-restricted",
    COLLECTION_UNKNOWN: "collection-unknown",
    COLLECTION_OPENING: "collection-opening",
    COLLECTION_READ_ONLY: "collection-read-only",
  },
  CdxError: { COLLECTION_UNKNOWN: "collection-unknown", BAD_QUERY: "bad-query" },
  OperationError: {
    BAD_ADDRESS: "bad-request",
    BAD_COLLECTION_CHANGE: "operation-refused",
    BAD_PARAMETERS: "bad-request",
    CHANGED_MEANWHILE: "changed-meanwhile",
    COLLECTION_UNKNOWN: "collection-unknown",
    CRAWL_UNKNOWN: "not-found",
    DOCUMENTS_MANAGED: "operation-refused",
    ENTRY_UNKNOWN: "not-found",
    FILE_UNKNOWN: "blob-unknown",
    HOLDER_NOT_ADMITTED: "holder-not-admitted",
    LOCAL_ONLY: "local-only",
    NAME_AMBIGUOUS: "operation-refused",
    NEEDS_NODE: "internal",
    NO_PREVIEW: "operation-refused",
    NO_BACKUPS: "operation-refused",
    NODE_ID_MISSING: "operation-refused",
    NOT_ANSWERING: "internal",
    PRIMARY_UNREACHABLE: "primary-unavailable",
    REFUSED: "operation-refused",
    REPLICA_STARTING: "operation-refused",
    SOURCE_UNKNOWN: "not-found",
    STOPPED_REPLICA: "internal",
    TOKEN_UNKNOWN: "not-found",
    COPY_SOURCE_UNKNOWN: "not-found",
    WITHDRAWAL_UNKNOWN: "withdrawal-unknown",
    WITHDRAWAL_REQUEST_UNKNOWN: "not-found",
  },
  CrawlError: {
    BROWSER_FAILED: "operation-refused",
    BROWSER_MISSING: "operation-refused",
    CHANGE_REFUSED: "operation-refused",
    COLLECTION_UNKNOWN: "collection-unknown",
    FETCHES_BUSY: "overloaded",
    LOGIN_WOULD_PUBLISH: "operation-refused",
    PREVIEWS_BUSY: "overloaded",
    ROBOTS_TRUNCATED: "operation-refused",
    SEED_UNUSABLE: "bad-request",
    SESSION_MISNAMED: "bad-request",
    SESSION_UNKNOWN: "not-found",
    SESSION_UNREADABLE: "bad-request",
    SESSION_UNUSABLE: "operation-refused",
    SETTING_INVALID: "bad-request",
    SITE_BUSY: "operation-refused",
  },
  TrialError: {
    UNKNOWN: "not-found",
    DECIDED: "operation-refused",
    NO_COLLECTION: "operation-refused",
    INCOMPLETE: "operation-refused",
  },
  EditError: { TOO_LARGE: "payload-too-large" },
  SettingsError: { INVALID: "bad-request", OTHER_OWNER: "bad-request" },
  FullTextError: {
    INDEX_DAMAGED: "storage-unavailable",
    WORKER_LOST: "storage-unavailable",
    LEDGER_UNUSABLE: "storage-unavailable",
    QUERY_TIMEOUT: "deadline-exceeded",
    OVERLOADED: "overloaded",
    TOO_COMMON: "bad-query",
    ENGINE_UNAVAILABLE: "storage-unavailable",
  },
  HandshakeError: {
    BAD_ROUND: "bad-request",
    NOT_WHITELISTED: "not-whitelisted",
    UNPROVEN_KEY: "trust-too-low",
    BAD_PROOF: "bad-proof",
    CHALLENGE_EXPIRED: "challenge-expired",
    VERSION_UNSUPPORTED: "version-unsupported",
    RATE_LIMITED: "rate-limited",
  },
  IdentityError: {
    BAD_KEY_FILE: "internal",
    KEY_DAMAGED: "storage-unavailable",
    NO_IDENTITY_KEY: "internal",
    OTHER_IDENTITY: "bad-request",
    IDENTITY_IN_USE: "bad-request",
    BAD_DELEGATION: "internal",
    BAD_DOCUMENT: "document-invalid",
    DOCUMENT_DIGEST_MISMATCH: "document-invalid",
    DOCUMENT_SEQUENCE_OLD: "document-sequence-old",
  },
  IngestError: {
    DIGEST_MISMATCH: "digest-mismatch",
    READ_ONLY: "collection-read-only",
    NOT_AN_ARCHIVE: "not-an-archive",
    NOT_A_WACZ: "not-an-archive",
    MISSING_IN_WACZ: "not-an-archive",
    COMPRESSED_IN_WACZ: "not-an-archive",
    MISPLACED_IN_WACZ: "not-an-archive",
    CHANGED_IN_WACZ: "digest-mismatch",
    UNSOUND: "digest-mismatch",
    SIZE_MISMATCH: "upload-incomplete",
    OFFSET_MISMATCH: "upload-offset",
    WITHDRAWN: "withdrawn-before",
    REPLACED: "operation-refused",
  },
  KeyExportError: { WEAK_PASSPHRASE: "bad-request", BAD_EXPORT: "bad-request" },
  MementoError: { OVERLOADED: "overloaded", HOLDER_FAILED: "overloaded", TOO_LARGE: "peer-answer-too-large" },
  MirrorError: {
    MIRROR_UNKNOWN: "not-found",
    MIRROR_PEER_UNREACHABLE: "peer-unavailable",
    MIRROR_EXISTS: "operation-refused",
    ALREADY_MIRRORED: "operation-refused",
    MIRROR_NAME_TAKEN: "operation-refused",
    MIRROR_NAME_RESERVED: "operation-refused",
    MIRROR_ADOPTED: "operation-refused",
    MIRROR_FORBIDDEN: "operation-refused",
    FILES_NOT_OWNERS: "operation-refused",
    TAKE_OVER_RUNNING: "operation-refused",
    MIRRORS_UNSUPPORTED: "operation-refused",
    NOT_OFFERED: "operation-refused",
    CONSENT_OUTDATED: "operation-refused",
    OWNER_REACHABLE: "operation-refused",
    NOT_ADOPTABLE: "operation-refused",
    FOLLOWS_BY_DECLARATION: "operation-refused",
  },
  OtherArchiveError: {
    UNREACHABLE: "archive-unavailable",
    BUSY: "archive-unavailable",
    REFUSED: "archive-unavailable",
    FAILED: "archive-unavailable",
    BAD_RESPONSE: "archive-unavailable",
    TOO_LARGE: "peer-answer-too-large",
    INCOMPLETE: "archive-unavailable",
    PREFIX_UNSUPPORTED: "feature-unsupported",
    NO_REPLAY: "feature-unsupported",
  },
  PeerSettingsError: {
    BAD_FIELD: "bad-request",
    PEER_UNKNOWN: "not-found",
    POLICY_UNKNOWN: "not-found",
    DOCUMENTS_MANAGED: "operation-refused",
    OWN_NODE_ID: "operation-refused",
    PEER_AMBIGUOUS: "operation-refused",
    ENDPOINT_UNKNOWN: "operation-refused",
    PEER_BLOCKED: "operation-refused",
    POLICY_EXISTS: "operation-refused",
  },
  ReplayError: {
    ORIGINAL_MISSING: "capture-unknown",
    HELD_ELSEWHERE: "holder-unavailable",
    NOTHING_SELECTED: "capture-unknown",
    SELECTION_TOO_LARGE: "operation-refused",
  },
  SearchError: { BAD_QUERY: "bad-query", DEADLINE_EXCEEDED: "deadline-exceeded", OVERLOADED: "overloaded" },
  SignatureRefusal: { BAD_SIGNATURE: "bad-signature", CLOCK_SKEW: "clock-skew", CANNOT_TELL: "overloaded" },
  StorageError: {
    DISK_FULL: "storage-full",
    NO_ROOM_FOR_COPIES: "storage-full",
    QUOTA_REACHED: "quota-reached",
    DISK_READ_ONLY: "storage-unavailable",
    VOLUME_SPLIT: "storage-unavailable",
    DISK_FAILED: "storage-unavailable",
    HANDLES_EXHAUSTED: "storage-unavailable",
    BLOB_MISSING: "storage-unavailable",
    BUCKET_FAILED: "bucket-unavailable",
    SOURCE_UNAVAILABLE: "storage-unavailable",
    SOURCE_LOST: "storage-unavailable",
    BUCKET_LOST: "storage-unavailable",
    BLOB_DAMAGED: "storage-unavailable",
    BLOB_CORRUPT: "storage-unavailable",
    INDEX_DAMAGED: "storage-unavailable",
    JOURNAL_DAMAGED: "storage-unavailable",
    INDEX_NEWER: "storage-unavailable",
    INDEX_LOCKED: "storage-unavailable",
    INDEX_SLOW: "storage-unavailable",
  },
  ThreadError: {
    WORKER_LOST: "storage-unavailable",
    WORKER_UNSTARTED: "storage-unavailable",
    WORKER_FAILED: "internal",
    TOO_LONG: "deadline-exceeded",
    TOO_MUCH_WORK: "deadline-exceeded",
    STALLED: "storage-unavailable",
    OVERLOADED: "overloaded",
    CLOSED: "draining",
  },
  // Damage is reported as a StorageError that names the file. For other errors there is nothing to add.
  WarcError: {
    BLOCK_DAMAGED: "internal",
    NO_RECORD: "internal",
    TOO_LARGE: "internal",
    UNSUPPORTED_CODING: "feature-unsupported",
    CODING_DAMAGED: "internal",
  },
};
const BY_KIND: Readonly<Record<string, Readonly<Record<string, ProblemCode>>>> = PROBLEM_CODES;

/** Errors of fastify and of Node's HTTP server by code. */
const FRAMEWORK: Readonly<Record<string, ProblemCode>> = {
  FST_ERR_VALIDATION: "bad-query",
  FST_ERR_CTP_BODY_TOO_LARGE: "payload-too-large",
  FST_ERR_CTP_INVALID_MEDIA_TYPE: "media-type-unsupported",
  FST_ERR_CTP_INVALID_JSON_BODY: "bad-request",
  FST_ERR_CTP_EMPTY_JSON_BODY: "bad-request",
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: "bad-request",
  FST_ERR_BAD_URL: "bad-request",
  FST_ERR_ASYNC_CONSTRAINT: "bad-request",
  FST_ERR_MAX_PARAM_LENGTH: "uri-too-long",
  FST_ERR_HANDLER_TIMEOUT: "deadline-exceeded",
  ENOSPC: "storage-full",
  EROFS: "storage-unavailable",
  EIO: "storage-unavailable",
};

export function toProblem(error: unknown): HttpProblem {
  if (error instanceof HttpProblem) return error;
  if (!(error instanceof Error)) return internal(error);
  if (error.name === "TimeoutError")
    return new HttpProblem("deadline-exceeded", "try a narrower query", { cause: error });
  if (error instanceof InvitationError) return fromInvitationError(error);
  if (error instanceof CodedError) return fromCodedError(error);
  const code = "code" in error ? FRAMEWORK[String(error.code)] : undefined;
  if (code !== undefined)
    return new HttpProblem(code, withoutPatterns(error.message) + unknownName(error), { cause: error });
  return isClientFault(error) ? new HttpProblem("bad-request", error.message) : internal(error);
}

/** For commands. An error without a problem code keeps its own, in the same spelling. */
export function refusalFacts(error: unknown): RefusalFacts {
  const { code, members } = toProblem(error);
  if (code !== "internal") return { code, field: members["field"] };
  return { code: error instanceof CodedError ? error.code.toLowerCase().replaceAll("_", "-") : "failed" };
}

/** The validator's message does not say which parameter is unknown. */
function unknownName(error: Error): string {
  const { validation } = error as { validation?: readonly { params?: { additionalProperty?: unknown } }[] };
  const name = validation?.[0]?.params?.additionalProperty;
  return typeof name === "string" ? `: ${JSON.stringify(name.slice(0, 64))}` : "";
}

/** The validator quotes the regular expression of a schema, which does not tell people what to change. */
function withoutPatterns(message: string): string {
  return message.replace(/must match pattern "(.*)"$/, (_all, pattern: string) =>
    pattern === COLLECTION_NAME_PATTERN
      ? 'must be a collection name: lowercase letters and digits, with "-" or "_" between them'
      : patternAdvice(pattern),
  );
}

function fromCodedError(error: CodedError): HttpProblem {
  const code = BY_KIND[error.name]?.[error.code] ?? (error.httpProblem as ProblemCode | undefined) ?? "internal";
  if (code === "internal") return internal(error);
  return new HttpProblem(code, error.message, {
    cause: error,
    ...(error instanceof HandshakeError ? handshakeOptions(error) : {}),
    ...invalidFieldOf(error),
    ...(error instanceof SignatureRefusal && error.code === "CLOCK_SKEW"
      ? { members: { server_time: error.details.serverTime, delta_ms: error.details.aheadMs } }
      : {}),
  });
}

/** A JSON pointer into the request's input. */
function invalidFieldOf(error: CodedError): ProblemOptions {
  if (error instanceof OperationError && error.code === "BAD_PARAMETERS")
    return { members: { field: error.details.field } };
  if (error instanceof PeerSettingsError && error.code === "BAD_FIELD")
    return { members: { field: `/${error.details.field}` } };
  const field = error instanceof SettingsError && error.code === "INVALID" ? error.details.path : "";
  return field === "" ? {} : { members: { field } };
}

function fromInvitationError({ code: reason, message }: InvitationError): HttpProblem {
  if (reason === "NOT_FOUND") return new HttpProblem("not-found", message);
  return new HttpProblem(isTemporary(reason) ? "inviter-unavailable" : "invitation-refused", message, {
    members: { reason },
  });
}

/** The problem fields that a peer needs to continue its handshake. */
function handshakeOptions(error: HandshakeError): ProblemOptions {
  switch (error.code) {
    case "RATE_LIMITED":
      return { retryAfterMs: error.details.retryAfterMs };
    case "BAD_PROOF":
    case "CHALLENGE_EXPIRED":
      return { members: { challenge: error.details.challenge } };
    case "VERSION_UNSUPPORTED":
      return { members: { versions: error.details.versions } };
    case "UNPROVEN_KEY":
      return { members: { required: "proven", have: "claimed" } };
    case "BAD_ROUND":
    case "NOT_WHITELISTED":
      return {};
  }
}

/** Uses the status code of Fastify's own errors, because its releases add new codes. */
function isClientFault(error: Error): boolean {
  const { statusCode, code } = error as { statusCode?: unknown; code?: unknown };
  return String(code).startsWith("FST_") && typeof statusCode === "number" && statusCode >= 400 && statusCode < 500;
}

function internal(error: unknown): HttpProblem {
  return new HttpProblem("internal", "see the node's log for this request id", { cause: error });
}
