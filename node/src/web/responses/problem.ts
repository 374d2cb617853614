/** All errors that the node returns: a table of code, status and title, and the RFC 9457 document built from it. */

interface ProblemKind {
  readonly status: number;
  readonly title: string;
  /** What the caller should do, for the reference page. */
  readonly advice: string;
  /** Whether the same request may succeed later without a change. */
  readonly retryable: boolean;
  /** Default of `Retry-After`. */
  readonly retryAfterMs?: number;
  /** When a status of 500 or higher is not a failure of the node. A cause is another error that led to the problem. */
  readonly intended?: "always" | "without-cause";
}

/** Codes are part of the API: add, never rename. `docs/reference/errors.md` is generated from this table. */
export const PROBLEMS = {
  "bad-request": {
    status: 400,
    title: "The request is malformed",
    advice: "Send well-formed HTTP; `detail` names the invalid part.",
    retryable: false,
  },
  "bad-query": {
    status: 400,
    title: "A parameter is invalid",
    advice: "Correct the parameter that `detail` names.",
    retryable: false,
  },
  "bad-digest-field": {
    status: 400,
    title: "A digest header is malformed",
    advice: "Send `Repr-Digest: sha-256=:<base64>:`, once, or none.",
    retryable: false,
  },
  "upload-offset": {
    status: 409,
    title: "This part of the upload does not start at the current offset",
    advice: "Get the current offset with `HEAD`, and resume from there.",
    retryable: true,
  },
  "upload-version": {
    status: 412,
    title: "This version of the tus protocol is not supported",
    advice: "Use a version that the header `Tus-Version` lists.",
    retryable: false,
  },
  "upload-unknown": {
    status: 404,
    title: "There is no such upload",
    advice: "Start a new upload: this one was completed, cancelled, or inactive for a week.",
    retryable: false,
  },
  "upload-incomplete": {
    status: 400,
    title: "The upload ended before its announced length",
    advice: "Send the file again or, with tus, resume the upload.",
    retryable: true,
  },
  "auth-required": {
    status: 401,
    title: "A valid bearer token is required",
    advice:
      "Send `Authorization: Bearer <token>`; the token is in `access-token` or in the node's Secret. On " +
      "federation paths, start with a handshake.",
    retryable: false,
  },
  "bad-proof": {
    status: 401,
    title: "The caller did not prove its identity",
    advice: "Restart the handshake with a new first round; both rounds must use one TLS connection.",
    retryable: false,
  },
  "bad-signature": {
    status: 401,
    title: "The request's signature is invalid",
    advice: "Sign the request again, for this node, path and body; `detail` says what is wrong.",
    retryable: false,
  },
  "clock-skew": {
    status: 401,
    title: "The signer's clock and this node's differ by too much",
    advice: "Correct the clock, or sign with the time in `server_time`; `delta_ms` is how far the signer is ahead.",
    retryable: true,
  },
  "challenge-expired": {
    status: 401,
    title: "The challenge has expired",
    advice: "Restart the handshake; a challenge is valid for a minute.",
    retryable: true,
  },
  "collection-read-only": {
    status: 403,
    title: "The collection is a mirror",
    advice: "Make the change at the archive that owns it. To hide something here, add a rule to the mirror.",
    retryable: false,
  },
  "content-restricted": {
    status: 401,
    title: "Whole files of this collection require a valid bearer token",
    advice:
      "The collection has an embargo, exclusions or withdrawn pages, and the file may contain hidden captures: " +
      "read single captures or, except at a mirror, send a contributor's token, and for withdrawn pages an administrator's.",
    retryable: false,
  },
  "not-whitelisted": {
    status: 403,
    title: "This node has not admitted the caller",
    advice: "Ask the node's administrators to add or approve your node; `archive-node identity` prints its id.",
    retryable: false,
  },
  "role-too-low": {
    status: 403,
    title: "The caller's role does not allow that",
    advice: "Use a token or a login with the role that `detail` names.",
    retryable: false,
  },
  "trust-too-low": {
    status: 403,
    title: "The caller's trust level is too low",
    advice:
      "`required` is the required trust level, `have` the caller's. `proven`: handshake with a record and a " +
      "proof. `trusted`: ask the node's administrators to add your node.",
    retryable: false,
  },
  "cross-site": {
    status: 403,
    title: "The request does not come from a page of this archive",
    advice: "Reload the archive's page and try again there. Programs send `Authorization` instead of a cookie.",
    retryable: false,
  },
  "operator-only": {
    status: 403,
    title: "Only the operator may call this",
    advice: "Only the operator can use the admin port.",
    retryable: false,
  },
  "not-found": {
    status: 404,
    title: "There is nothing at this path",
    advice: "See `/api/v1/openapi.json` for the paths.",
    retryable: false,
  },
  "collection-unknown": {
    status: 404,
    title: "There is no collection of this name",
    advice: "See `/api/v1/collections` for the names.",
    retryable: false,
  },
  "blob-unknown": {
    status: 404,
    title: "This collection does not hold this file",
    advice: "Check hash and collection; a file is shown only in collections it was sent to.",
    retryable: false,
  },
  "capture-unknown": {
    status: 404,
    title: "There is no capture of this URL",
    advice:
      "Look the URL up by CDX; it may be excluded or under embargo. If it is a revisit, upload the file with the capture to which it refers.",
    retryable: false,
  },
  "method-not-allowed": {
    status: 405,
    title: "The path does not support this method",
    advice: "Use a method listed in the `Allow` header.",
    retryable: false,
  },
  "upload-too-slow": {
    status: 408,
    title: "The upload was too slow",
    advice: "Send at least 16 KiB in 20 s.",
    retryable: true,
  },
  "request-timeout": {
    status: 408,
    title: "The request timed out",
    advice: "Send the request header within 10 s, and the body, except for uploads, within 30 s.",
    retryable: true,
  },
  "document-sequence-old": {
    status: 409,
    title: "A document of this or a higher sequence is already in use",
    advice: "Publish the document with a higher sequence.",
    retryable: false,
  },
  "withdrawn-before": {
    status: 409,
    title: "The file was withdrawn and is only accepted again on explicit request",
    advice: "Skip it, or send it with `?again=true` to restore it.",
    retryable: false,
  },
  "operation-refused": {
    status: 409,
    title: "The archive refuses this operation",
    advice: "`detail` says why.",
    retryable: false,
  },
  "local-only": {
    status: 403,
    title: "This is possible only on a machine of the archive",
    advice: "Run the command with `--data`.",
    retryable: false,
  },
  "changed-meanwhile": {
    status: 412,
    title: "The resource does not match the precondition",
    advice: "Read it again, and repeat the change with its new `ETag` in `If-Match`.",
    retryable: false,
  },
  "form-conflict": {
    status: 409,
    title: "Somebody else has changed the same field of this form",
    advice: "Open the form again, and repeat your change.",
    retryable: false,
  },
  "form-repeated": {
    status: 409,
    title: "This form has been sent before",
    advice: "To create another one, open the form again.",
    retryable: false,
  },
  "campaign-conflict": {
    status: 409,
    title: "The campaign does not allow this change",
    advice: "`detail` says why: its name is in use, it has changed meanwhile, or it is managed elsewhere.",
    retryable: false,
  },
  "holder-not-admitted": {
    status: 409,
    title: "The peer cannot be admitted as a holder",
    advice:
      "`detail` says why: the peer is not trusted, needs an upgrade or is not among the holders, or the collection is being restored.",
    retryable: false,
  },
  "blob-withdrawn": {
    status: 410,
    title: "The file was withdrawn from this collection",
    advice: "Ask the archive's administrators why the file was withdrawn.",
    retryable: false,
  },
  "withdrawal-unknown": {
    status: 404,
    title: "There is no such withdrawal",
    advice: "List the withdrawn pages of the collection for their ids.",
    retryable: false,
  },
  "cursor-expired": {
    status: 410,
    title: "The list that the cursor belongs to has been rebuilt",
    advice: "Read the list from the start, without `since`; `epoch` identifies the current list.",
    retryable: false,
  },
  "payload-too-large": {
    status: 413,
    title: "The body exceeds this node's size limit",
    advice: "Send a smaller body or, for an archive file, raise `limits.uploadBytes`.",
    retryable: false,
  },
  "uri-too-long": {
    status: 414,
    title: "The URL is too long",
    advice: "Shorten the URL.",
    retryable: false,
  },
  "media-type-unsupported": {
    status: 415,
    title: "The body's media type is not supported here",
    advice:
      "Send JSON as `application/json`, a file as `application/warc` without a Content-Encoding, or a part of a resumable upload as " +
      "`application/offset+octet-stream`.",
    retryable: false,
  },
  "range-invalid": {
    status: 416,
    title: "The range lies outside the file",
    advice: "Request bytes within the file; `Content-Range` or `detail` gives its size.",
    retryable: false,
  },
  "endpoint-unreachable": {
    status: 422,
    title: "This node could not reach the caller at its advertised address",
    advice:
      "Correct the address that your node advertises, or open its port; `reason` says at which step the " +
      "connection failed.",
    retryable: true,
  },
  "endpoint-forbidden": {
    status: 422,
    title: "This node does not connect to the caller's advertised address",
    advice:
      "Advertise a public address with port 443, 8443 or 8445, or ask the other node's administrators to " +
      "configure your address.",
    retryable: false,
  },
  "digest-mismatch": {
    status: 422,
    title: "The received bytes do not match the declared digest",
    advice: "Compare the file with its source, then send it again with the right digest.",
    retryable: false,
  },
  "document-invalid": {
    status: 422,
    title: "The document is not valid",
    advice: "Correct the field that `detail` names, and the document's digest.",
    retryable: false,
  },
  "too-many-items": {
    status: 422,
    title: "The list has too many items for one request",
    advice: "Split it into several requests of at most `limit` items.",
    retryable: false,
  },
  "invitation-refused": {
    status: 422,
    title: "The invitation cannot be issued, accepted or revoked",
    advice: "`detail` says what to do. `reason` is a code, such as `USED`, `EXPIRED`, `REVOKED` or `MISTYPED`.",
    retryable: false,
  },
  "inviter-unavailable": {
    status: 503,
    title: "The archive that issued the invitation did not answer",
    advice: "Retry later; the invitation stays valid. `detail` says which step failed.",
    retryable: true,
    intended: "always",
  },
  "not-an-archive": {
    status: 422,
    title: "The body is not a WARC or ARC file",
    advice: "Send WARC, ARC or WACZ; `archive-node warc check FILE` shows the format of a file.",
    retryable: false,
  },
  "version-unsupported": {
    status: 426,
    title: "This node does not support the caller's protocol version",
    advice: "Upgrade the older node; `versions` lists the versions that this one supports.",
    retryable: false,
  },
  "websocket-required": {
    status: 426,
    title: "A tunnel needs a WebSocket",
    advice: "Request a WebSocket. If you did, the proxy in front of the node must forward `Upgrade` and `Connection`.",
    retryable: false,
  },
  "rate-limited": {
    status: 429,
    title: "Too many requests from this address",
    advice: "Retry after the time in `Retry-After`, or use the token.",
    retryable: true,
  },
  "headers-too-large": {
    status: 431,
    title: "The request's header is too large",
    advice: "Keep request line and header below 32 KiB together.",
    retryable: false,
  },
  internal: {
    status: 500,
    title: "The node failed to handle the request",
    advice: "Look up the request id in the node's log, or give it to the node's administrators.",
    retryable: true,
  },
  "feature-unsupported": {
    status: 501,
    title: "This node does not offer this feature",
    advice: "Use another node: this one lacks the capability that `detail` names.",
    retryable: false,
    intended: "always",
  },
  overloaded: {
    status: 503,
    title: "Too many concurrent requests of this kind",
    advice: "Retry after the time in `Retry-After`, or send fewer requests at a time.",
    retryable: true,
    retryAfterMs: 2_000,
    intended: "without-cause",
  },
  draining: {
    status: 503,
    title: "The node is shutting down",
    advice: "Retry after the time in `Retry-After`; the node is restarting.",
    retryable: true,
    retryAfterMs: 30_000,
  },
  "storage-unavailable": {
    status: 503,
    title: "Part of the node's storage is unavailable",
    advice:
      "`detail` gives the cause: volume read-only or failing, index damaged, locked or slow, a stored file " +
      "missing, damaged or at an unreachable source, no free file handle. Other data can still be read.",
    retryable: true,
  },
  "bucket-unavailable": {
    status: 503,
    title: "The bucket or folder that holds this file is unavailable",
    advice:
      "Retry after the time in `Retry-After`. `detail` says why it cannot be read; files on the volume are " +
      "not affected.",
    retryable: true,
    retryAfterMs: 30_000,
  },
  "collection-opening": {
    status: 503,
    title: "A collection is unavailable for a few seconds",
    advice:
      "Retry after the time in `Retry-After`. After a failover, the archive first asks the collection's holders for later rules.",
    retryable: true,
    retryAfterMs: 5_000,
    intended: "always",
  },
  "holder-unavailable": {
    status: 503,
    title: "No archive that holds this capture has sent it",
    advice: "Retry after the time in `Retry-After`. This archive has only the index of the collection.",
    retryable: true,
    retryAfterMs: 30_000,
    intended: "always",
  },
  "peer-unavailable": {
    status: 503,
    title: "The peer did not answer",
    advice: "Retry later. `detail` says what went wrong.",
    retryable: true,
    intended: "always",
  },
  "archive-unavailable": {
    status: 503,
    title: "The Memento or CDX archive did not answer",
    advice: "Retry after the time in `Retry-After`. `detail` says what went wrong.",
    retryable: true,
    retryAfterMs: 30_000,
    intended: "always",
  },
  "peer-answer-too-large": {
    status: 502,
    title: "The peer's response is too large for this node to forward",
    advice: "Open the page at the archive that holds it: this node forwards at most 1 GiB of a capture.",
    retryable: false,
  },
  "primary-unavailable": {
    status: 503,
    title: "The primary of this archive is unreachable",
    advice:
      "Retry after the time in `Retry-After`. Only the primary accepts files; replicas still serve their own captures.",
    retryable: true,
    retryAfterMs: 5_000,
  },
  "primary-unconfirmed": {
    status: 503,
    title: "The primary of this archive has paused changes",
    advice:
      "Retry after the time in `Retry-After`. Changes resume when the primary is confirmed or replaced. Pages that " +
      "the request would withdraw or restrict are still visible.",
    retryable: true,
    retryAfterMs: 5_000,
    intended: "always",
  },
  "change-unacknowledged": {
    status: 503,
    title: "The primary paused changes while it was making this one",
    advice:
      "The change may or may not take effect. Repeat an upload or a withdrawal after the time in `Retry-After`. " +
      "Before you repeat a request that creates something else, check whether it exists.",
    retryable: true,
    retryAfterMs: 5_000,
    intended: "always",
  },
  "deadline-exceeded": {
    status: 504,
    title: "The request took too long",
    advice: "Narrow the request, for example with fewer words or a shorter time range.",
    retryable: true,
  },
  "storage-full": {
    status: 507,
    title: "The node's volume is full",
    advice: "Free space or grow the volume, then retry.",
    retryable: true,
  },
  "quota-reached": {
    status: 507,
    title: "The collection has reached its quota",
    advice: "Withdraw files, or ask an administrator of the archive to raise the quota.",
    retryable: false,
  },
  "loop-detected": {
    status: 508,
    title: "The query was forwarded by another node",
    advice: "Send searches with `hops` 0. If `detail` names a read replica, correct `primary` in the configuration.",
    retryable: false,
    intended: "always",
  },
} as const satisfies Record<string, ProblemKind>;

export type ProblemCode = keyof typeof PROBLEMS;

export const PROBLEM_TYPE = "application/problem+json";

/** RFC 9457 document with the node's extension members. */
export interface ProblemDocument {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  /** The request id. */
  readonly instance: string;
  readonly code: ProblemCode;
  readonly retryable: boolean;
  readonly retry_after_ms?: number;
  /** Additional members, depending on the code. */
  readonly [member: string]: unknown;
}

export type ProblemMembers = Readonly<Record<string, string | number | readonly string[]>>;

export interface ProblemOptions extends ErrorOptions {
  readonly retryAfterMs?: number;
  /** Additional members of the document. */
  readonly members?: ProblemMembers;
}

/** Thrown by routes. The table above defines the response. */
export class HttpProblem extends Error {
  override readonly name = "HttpProblem";
  readonly code: ProblemCode;
  readonly retryAfterMs: number | undefined;
  readonly members: ProblemMembers;

  constructor(code: ProblemCode, detail: string, options?: ProblemOptions) {
    super(detail, options);
    this.code = code;
    const { retryAfterMs }: ProblemKind = PROBLEMS[code];
    this.retryAfterMs = options?.retryAfterMs ?? retryAfterMs;
    this.members = options?.members ?? {};
  }
}

/** The codes that can mean that the node has failed. */
export const FAILURE_CODES: readonly string[] = Object.entries<ProblemKind>(PROBLEMS).flatMap(
  ([code, { status, intended }]) => (status < 500 || intended === "always" ? [] : code),
);

/** Whether the node has failed, which belongs in its log and its metrics. */
export function isFailure({ code, cause }: HttpProblem): boolean {
  const { intended }: ProblemKind = PROBLEMS[code];
  return FAILURE_CODES.includes(code) && (intended === undefined || cause !== undefined);
}

export function problemDocument(problem: HttpProblem, requestId: string): ProblemDocument {
  const { status, title, retryable } = PROBLEMS[problem.code];
  return {
    ...problem.members,
    type: `urn:asfp:problem:${problem.code}`,
    title,
    status,
    detail: problem.message,
    instance: requestId,
    code: problem.code,
    retryable,
    ...(problem.retryAfterMs === undefined ? {} : { retry_after_ms: problem.retryAfterMs }),
  };
}
