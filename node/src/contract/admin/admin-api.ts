/**
 * Admin port: mutual TLS, reached by the operator only. The client certificate must be signed by the operator's CA
 * and carry `CN=archive-operator`; the server certificate is for every `<pod>.<headless service>.<namespace>.svc` of the node.
 */
import Type, { type Static } from "typebox";
import { AdminOpenSearchSchema } from "../config/opensearch.ts";
import { NodeIdSchema } from "../documents/documents.ts";
import { MAX_REPORTED_SOURCES, SourceReportSchema } from "../reports/in-place-status.ts";
import { ProblemSummarySchema, SUMMARY_LIMITS } from "./archive-problems.ts";
import { BACKUP_REPORT, RestoredBackupSchema, RestoreReportSchema } from "./backup-requests.ts";
import { BrowserDemandSchema } from "./browser-pods.ts";
import { PEER_OBJECT_LIMITS, PeerObjectSchema } from "./peer-objects.ts";
import { RoleReportSchema } from "./primary-assignment.ts";

export const ADMIN_CLIENT_NAME = "archive-operator";

/**
 * The version of what a pod and the operator rely on in each other. The operator stops pods with a lower one.
 * docs/internals/add-a-field.md says when to raise it.
 */
export const ADMIN_CONTRACT = 1;

export const ADMIN_PATHS = {
  /** GET, with ETag and If-None-Match. */
  status: "/admin/v1/status",
  /** PUT a trust document: 200 if accepted, 409 if the sequence is not higher, 422 if the digest is wrong. */
  trust: "/admin/v1/documents/trust",
  /** PUT a federation document: as for trust. */
  federation: "/admin/v1/documents/federation",
  /** PUT a settings document: as for trust. Only on nodes that report `settings.document`. */
  settings: "/admin/v1/documents/settings",
  /** PUT a seed list that the settings document names. */
  seedLists: "/admin/v1/seed-lists",
  /** GET, with ETag. The three reports are defined in federation-reports.ts. */
  peers: "/admin/v1/peers",
  policies: "/admin/v1/policies",
  discoveries: "/admin/v1/discoveries",
  /** GET, with ETag. Defined in collections-report.ts. */
  collections: "/admin/v1/collections",
  /** GET, with ETag. Defined in crawls-report.ts. */
  crawls: "/admin/v1/crawls",
  /** GET, with ETag. Defined in groups-report.ts. */
  groups: "/admin/v1/groups",
  /** POST: the node is about to be deleted and notifies its peers. Repeat until all are notified. */
  departure: "/admin/v1/departure",
  /** POST: confirms the primary. Defined in fencing.ts. Read replicas return 404. */
  confirmation: "/admin/v1/confirmation",
  /** POST: responds when the process is told to stop. Defined in stop-notice.ts. */
  stopNotice: "/admin/v1/stop-notice",
} as const;

/** Response to POST departure. */
export const AdminDepartureSchema = Type.Object({
  /** Number of reachable peers to notify. */
  peers: Type.Integer({ minimum: 0 }),
  /** Number of those that have been notified. */
  told: Type.Integer({ minimum: 0 }),
});
export type AdminDeparture = Static<typeof AdminDepartureSchema>;

/** Observed state of one sequenced document. Sequence 0 means that none has been accepted yet. */
export const ObservedDocumentSchema = Type.Object({
  sequence: Type.Integer({ minimum: 0 }),
  digest: Type.String({ maxLength: 71 }),
});

/** Body of PUT seedLists. */
export const SeedListSchema = Type.Object({ base64: Type.String() });

const AdminSettingsSchema = Type.Object({
  /** Absent if the node takes its entries from the configuration file. */
  document: Type.Optional(
    Type.Object({ ...ObservedDocumentSchema.properties, missingSeedLists: Type.Array(Type.String({ maxLength: 64 })) }),
  ),
  /** Why entries of the operator have no effect; the first few. */
  problems: Type.Array(Type.String()),
  /** The next three are constant. The operator of the last release needs them, as during a rollback. */
  hasTimeZones: Type.Optional(Type.Boolean()),
  captureOptions: Type.Optional(Type.Array(Type.String({ maxLength: 64 }))),
  hasSiteRecords: Type.Optional(Type.Boolean()),
});
export type AdminSettings = Static<typeof AdminSettingsSchema>;

/** The backups of the archive. Times: RFC 3339, whole seconds. */
export const AdminBackupSchema = Type.Object({
  /** Start of the last backup. Absent before the first one. */
  begun: Type.Optional(Type.String({ maxLength: 32 })),
  result: Type.Optional(Type.Union([Type.Literal("Succeeded"), Type.Literal("Failed")])),
  /** Start of the last successful backup. */
  lastSuccess: Type.Optional(Type.String({ maxLength: 32 })),
  /** The problem and how to fix it. */
  message: Type.Optional(Type.String({ maxLength: 1024 })),
  ...BACKUP_REPORT,
});
export type AdminBackup = Static<typeof AdminBackupSchema>;

/** The bucket that holds the archive's files. */
const AdminObjectStoreSchema = Type.Object({
  /** Whether the last check of the bucket succeeded. Absent before the first check. */
  isWell: Type.Optional(Type.Boolean()),
  /** Why it is unhealthy: `Slow` or `SnapshotFailed`. Absent or unknown: requests fail. */
  reason: Type.Optional(Type.String({ maxLength: 32 })),
  /** What is wrong, with what to do. */
  message: Type.Optional(Type.String({ maxLength: 1024 })),
});
export type AdminObjectStore = Static<typeof AdminObjectStoreSchema>;

/** The configured and scheduled crawls whose last run captured nothing. */
const AdminFailedCrawlsSchema = Type.Object({
  count: Type.Integer({ minimum: 0 }),
  /** Names the first of them, with the causes. Empty if there are none. */
  message: Type.String({ maxLength: 1024 }),
});
export type AdminFailedCrawls = Static<typeof AdminFailedCrawlsSchema>;

/** An entry of the operator for an archive that speaks Memento or CDX, as it applies, and what requests have shown. */
const AdminOtherArchiveSchema = Type.Object({
  id: Type.String({ maxLength: 63 }),
  /** `documentDigest` of the entry. */
  digest: Type.String({ maxLength: 71 }),
  /** `unknown`, `reachable`, `paused`, `failing` or `suspended`. */
  state: Type.String({ maxLength: 32 }),
  problem: Type.Optional(Type.String({ maxLength: 512 })),
});
export type AdminOtherArchive = Static<typeof AdminOtherArchiveSchema>;

/** Body of GET status. Contains only values that rarely change, so that the ETag is stable. Counts are metrics. */
export const AdminStatusSchema = Type.Object({
  nodeID: NodeIdSchema,
  version: Type.String({ maxLength: 64 }),
  /** {@link ADMIN_CONTRACT} of the node. If it is absent, it is 1 with `settings.captureOptions`, and else 0. */
  contract: Type.Optional(Type.Integer({ minimum: 1 })),
  /** Hash of the configuration the process started with (`configDigest` of its file). Used to detect a stale pod. */
  configDigest: Type.String({ maxLength: 71 }),
  phase: Type.Union([
    Type.Literal("Starting"),
    Type.Literal("Serving"),
    Type.Literal("Draining"),
    /** Reads continue, writes are rejected: the disk is full or read-only, or an index is damaged. */
    Type.Literal("Degraded"),
  ]),
  /** The reason for `Degraded`, or a warning in any other phase, with how to fix it. Empty if there is none. */
  message: Type.String({ maxLength: 1024 }),
  /** One for each code, errors first. Absent while the node starts or stops. */
  problems: Type.Optional(Type.Array(ProblemSummarySchema, { maxItems: SUMMARY_LIMITS.codes })),
  /** One of `REPLAY_MODES`: how readers on other machines see public collections. */
  replayMode: Type.String({ maxLength: 32 }),
  trust: ObservedDocumentSchema,
  federation: ObservedDocumentSchema,
  settings: AdminSettingsSchema,
  /** The `federation` port's certificate as served now. Times: RFC 3339, whole seconds. */
  certificate: Type.Object({
    notAfter: Type.String({ maxLength: 32 }),
    serial: Type.String({ maxLength: 64 }),
  }),
  /** End of the service key's delegation. */
  delegationNotAfter: Type.String({ maxLength: 32 }),
  /** Absent if backups are not configured. */
  backup: Type.Optional(AdminBackupSchema),
  /** Absent as for backups. */
  objectStore: Type.Optional(AdminObjectStoreSchema),
  /** Absent without Redis. `state`: `Connected`, `Unavailable` or `DataLost`. */
  redis: Type.Optional(
    Type.Object({ state: Type.String({ maxLength: 32 }), message: Type.Optional(Type.String({ maxLength: 1024 })) }),
  ),
  /** Absent as for backups. */
  openSearch: Type.Optional(AdminOpenSearchSchema),
  /** Stored files that are missing or damaged, and not repaired yet; absent while there are none. */
  damaged: Type.Optional(
    Type.Object({
      files: Type.Integer({ minimum: 1 }),
      /** SHA-256 of one of them. */
      example: Type.String({ maxLength: 64 }),
    }),
  ),
  /** Absent while it is unknown, and on read replicas. */
  failedCrawls: Type.Optional(AdminFailedCrawlsSchema),
  /** Sources whose files stay in place; absent if there are none. Their numbers change at most twice a minute. */
  sources: Type.Optional(Type.Array(SourceReportSchema, { maxItems: MAX_REPORTED_SOURCES })),
  /** Role of the process in its archive; absent without `primary` in the configuration. */
  member: Type.Optional(Type.Union([Type.Literal("primary"), Type.Literal("replica")])),
  /**
   * Files that the primary has and this replica has not copied yet; an estimate above a few hundred. Absent: the
   * primary has not responded since the start, or this is not a replica.
   */
  behind: Type.Optional(Type.Integer({ minimum: 0 })),
  /**
   * Approximate number of files that this primary still has to restore from its read replicas because its volume lost them. The node stays
   * `Starting` until then, and `message` says why. Absent: no files were lost.
   */
  takingBack: Type.Optional(Type.Integer({ minimum: 0 })),
  /** `waiting`: an invitation is open, or the report of peers lists `invited` ones. Absent as for `failedCrawls`. */
  invitations: Type.Optional(Type.Object({ waiting: Type.Boolean() })),
  /** Approved peers of an earlier ArchiveNode that the federation document lacks, until it lists them in `takenOver`. */
  lostPeers: Type.Optional(Type.Array(PeerObjectSchema, { maxItems: PEER_OBJECT_LIMITS.reported })),
  /** Absent on read replicas, which never ask them. */
  otherArchives: Type.Optional(Type.Array(AdminOtherArchiveSchema)),
  /** A collection has a number of copies, or is a mirror. Absent on read replicas. */
  keepsCopies: Type.Optional(Type.Boolean()),
  /** Other archives mirror a collection of this one. Absent as for `keepsCopies`. */
  isMirrored: Type.Optional(Type.Boolean()),
  /** It has an entry of the kind `groups`. Absent on read replicas. */
  hasGroups: Type.Optional(Type.Boolean()),
  restore: Type.Optional(RestoreReportSchema),
  restoredFrom: Type.Optional(RestoredBackupSchema),
  role: Type.Optional(RoleReportSchema),
  /** Absent on read replicas, and on nodes that get no settings document. */
  browsers: Type.Optional(BrowserDemandSchema),
  /**
   * The sum over all collections, with hidden ones and the trash. It is up to a minute old, and constant while no file is
   * added or removed. Absent until the first count has ended, and on read replicas.
   */
  stored: Type.Optional(Type.Object({ files: Type.Integer({ minimum: 0 }), bytes: Type.Integer({ minimum: 0 }) })),
  /** The problem `volume-lost`, which `problems` lists only after a delay. */
  isVolumeLost: Type.Optional(Type.Boolean()),
  /** Size of the file system with the data folder. Present only while it is nearly full. */
  lowVolumeBytes: Type.Optional(Type.Integer({ minimum: 0 })),
});
export type AdminStatus = Static<typeof AdminStatusSchema>;
