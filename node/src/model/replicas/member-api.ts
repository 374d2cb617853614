/** Calls between the members of an archive, on the `federation` port, with the access token and {@link MEMBER_PROOF_HEADER}. */
import type { RemovedCopies } from "../collections/effects.ts";

export const MEMBERS_PATH = "/api/v1/members";
export const MEMBER_PATHS = {
  /**
   * GET `?bytes=N&mark=HEX&wait=SECONDS`: journal lines after this position (`catalog/journal-page.ts`). 204: there are none, and none arrived
   * within `wait`. 410: the caller's journal is not a prefix of this one. With {@link MEMBER_NAME_HEADER} and without
   * `probe=true`, the request confirms that the caller has flushed and applied all lines before the position.
   */
  journal: "/api/v1/members/journal",
  /**
   * GET `/HASH`: a file that any collection holds. 404: none does. With `?places=true`, a file that stays
   * at a source is answered with its places, as JSON.
   */
  files: "/api/v1/members/files",
  /** POST `{hashes}`: the `places` of those that stay at a source, and those that were `copied`. */
  places: "/api/v1/members/places",
  /** GET: all encrypted secrets. POST: stores one, unless there is a later version. */
  secrets: "/api/v1/members/secrets",
  /**
   * POST: 200 with the newest {@link IndexSnapshot}. 202: one is being created; `message` says what delays it. 204: the archive is empty.
   * 404 or 405: the primary has no object store. `?unusable=ID` reports a snapshot that is missing or damaged in the bucket.
   */
  snapshot: "/api/v1/members/snapshot",
  /** GET `/HASH`: whether a deletion of the file's object in the bucket `mayArrive`. 404: the member cannot tell, so one may. */
  deletions: "/api/v1/members/deletions",
  /**
   * DELETE `?bytes=N` at a read replica: rewrites its databases without the text of the files that this much of the journal
   * withdraws. 202: repeat the request. 204: it is done.
   */
  text: "/api/v1/members/text",
  /** POST `{name, params}` of a command of the control socket: 200 with a {@link CommandResponse}. */
  commands: "/api/v1/members/commands",
  /**
   * At a read replica. GET: 204 if it takes reads of peers. POST `/KIND` with `{state, input}`: 200 with the
   * body for the peer. 204: the replica is not in the primary's state (`replica/member-state.ts`).
   */
  reads: "/api/v1/members/reads",
  /**
   * GET: a {@link CrawlFolder} for each crawl. GET `/NAME/frontier`: a copy of its database.
   * GET `/NAME/files/FILE?start=N&end=N`: these bytes of the file that it is writing; 404 once that is finished.
   */
  crawls: "/api/v1/members/crawls",
  /**
   * GET `?entries=NAME,NAME`: a {@link ProgressList} for these entries of the data folder.
   * GET `/file?path=PATH`: a consistent copy of a listed file.
   */
  progress: "/api/v1/members/progress",
  /**
   * At a former primary. GET: an {@link OfferedLedger}; 404 if it has none.
   * GET `/ID?start=N`: the file from this byte on. DELETE `/ID`: the new primary no longer needs it.
   */
  ledger: "/api/v1/members/ledger",
  /**
   * GET `?term=N&successor=NAME` at the successor. 204: the primary of this term is confirmed.
   * 410: it is being replaced. 409: the member has another name, or does not know the term yet.
   */
  confirmation: "/api/v1/members/confirmation",
} as const;

export interface ProgressFile {
  /** Relative to the data folder. */
  readonly path: string;
  readonly sizeBytes: number;
  /** Epoch milliseconds. Changes whenever the content does. */
  readonly modifiedMs: number;
}

export interface ProgressList {
  /** The requested entries that the member's version shares. */
  readonly entries: Readonly<Record<string, readonly ProgressFile[]>>;
  /** The end of the journal. No file that was sent before depends on later lines. */
  readonly journal: { readonly bytes: number; readonly mark: string };
}

/** Says whose record a ledger of OpenSearch is. */
export interface LedgerIdentity {
  /** Identifies the format of the documents, the catalog, and the configured name of the index. */
  readonly source: string;
  /** Names the index. */
  readonly generation: string;
  /** Names the alias through which this ledger writes. Empty until the first handover, and new after each. */
  readonly writer: string;
}

export interface OfferedLedger extends LedgerIdentity {
  /** Changes whenever the file does. */
  readonly id: string;
  readonly sizeBytes: number;
  /** Of the catalog whose list of files the ledger contains. */
  readonly epoch: string;
  /** Whether some of these files cannot be found in OpenSearch yet. */
  readonly hasBacklog: boolean;
}

/** What the primary's volume has of a crawl. */
export interface CrawlFolder {
  readonly name: string;
  /** Changes whenever its database does. */
  readonly version: string;
  /** Its finished files that are not in the archive yet. */
  readonly finished: readonly string[];
}

/** Of the parameters of a command. They may hold the seeds of a campaign, in base64. */
export const COMMAND_BYTES = 44 * 1024 ** 2;

/** What the control socket responds to a command. */
export interface CommandResponse {
  readonly status: number;
  /** The result with status 200, otherwise the error. */
  readonly body:
    | { readonly result: unknown; readonly removedCopies?: RemovedCopies; readonly lackingReplicas?: readonly string[] }
    | { readonly code: string; readonly message: string; readonly problem?: RefusalFacts };
}

/** What the HTTP API would say about an error. */
export interface RefusalFacts {
  readonly code: string;
  readonly field?: unknown;
}

/** A secret that is derived from the key that all members share. */
export const MEMBER_PROOF_HEADER = "archive-member-proof";

/** In requests for the journal: the percent-encoded name of a read replica that takes reads of peers. */
export const MEMBER_NAME_HEADER = "archive-member-name";

/** The IP address of the client whose tunnel a replica passes on. It counts only with {@link MEMBER_PROOF_HEADER}. */
export const MEMBER_CLIENT_HEADER = "archive-member-client";

/** An object of a snapshot, compressed with gzip. */
export interface SnapshotPart {
  readonly key: string;
  readonly etag: string;
  /** Of the object. */
  readonly sizeBytes: number;
  /** Length and hex SHA-256 of the uncompressed content. */
  readonly content: { readonly bytes: number; readonly sha256: string };
}

/** A consistent copy of the primary's indexes in the bucket. */
export interface IndexSnapshot {
  readonly id: string;
  readonly journal: SnapshotPart;
  readonly catalog: SnapshotPart;
  /** Absent when the primary has no full-text index on its volume. */
  readonly fullText?: SnapshotPart | undefined;
  /** One line of JSON for each file in the catalog: its `hash` and its offload mark, or its `places` at a source. */
  readonly marks: SnapshotPart;
}

export type SnapshotResponse =
  | { readonly state: "available"; readonly snapshot: IndexSnapshot }
  | { readonly state: "pending"; readonly message: string }
  | { readonly state: "unneeded" };

/** Length of the journal, in responses with journal lines. */
export const JOURNAL_END_HEADER = "archive-journal-end";
/** In the same responses: the term of a member that regards itself as the primary. */
export const PRIMARY_TERM_HEADER = "archive-primary-term";
/** Marks the refusal of a member whose journal is damaged at the requested position. */
export const JOURNAL_DAMAGED_HEADER = "archive-journal-damaged";

/** `http` or `https`: the protocol that the client used with the replica that forwards its request. */
export const READER_PROTOCOL_HEADER = "archive-reader-protocol";

/** `resource`: the time in a replica's request for a recorded capture is that of the page that embeds it. */
export const CAPTURE_USE_HEADER = "archive-capture-use";

/** A replica or a peer requests the capture for replay in a browser, so it is chosen as for replay, with `Accept`. */
export const CAPTURE_REPLAY_HEADER = "archive-capture-replay";
/** As its value: only among the captures of this URL. The sender tries similar ones itself, and tells the reader. */
export const SAME_URL = "same-url";
/** With it: the URL in whose place the capture is shown, in base64. Its access rules apply too. */
export const REQUESTED_URL_HEADER = "archive-requested-url";

/** The replica admitted its reader because the collection is public there, which may be outdated. */
export const CAPTURE_PUBLIC_HEADER = "archive-capture-public";

/** The longest `wait`. */
export const JOURNAL_WAIT_SECONDS = 25;

/** The headers by which a member authenticates. They are read for each request, because token and key may change. */
export type MemberCredentials = () => Promise<Readonly<Record<string, string>>>;

/** The recorded origin of a file that a former primary hands over, as percent-encoded JSON. */
export const ORIGIN_HEADER = "archive-file-origin";
