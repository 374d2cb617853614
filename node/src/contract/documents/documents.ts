/**
 * The two documents that the operator keeps current in every node: the trust document defines who may peer, and the
 * federation document defines what is exchanged with whom. A node receives them as a mounted file and by PUT on the
 * admin port. It uses the one with the higher sequence number, if its digest is correct.
 *
 * `digest` is `sha256:<hex>` over the RFC 8785 form of the document without `digest`, `sequence` and `issuedAt`. So the
 * same content always has the same digest, and the sequence number grows only when the content changes.
 */

import Type, { type Static } from "typebox";
import { BackupRequestsSchema } from "../admin/backup-requests.ts";
import { PEER_OBJECT_LIMITS, PeerObjectSchema } from "../admin/peer-objects.ts";
import { PrimaryAssignmentSchema } from "../admin/primary-assignment.ts";
import { Sha256Digest, Sha256Hex } from "../cryptography/sha256.ts";
import { MAX_SEARCH_PEERS } from "./search-peers.ts";
import { NodeLimitsSchema, TimeZoneSchema, WindowSchema } from "./speed-limits.ts";

export const NodeIdSchema = Sha256Hex;
const Sequence = Type.Integer({ minimum: 1 });
const Time = Type.String({ pattern: "^\\d{4}-\\d{2}-\\d{2}T\\d{2}:\\d{2}:\\d{2}Z$" });

/** `docs/reference/configuration.md` shows the descriptions of peers and policies. `x-absent` describes a default. */
const described = (description: string, absent: string) => ({ description, "x-absent": absent });

export const TrustEntrySchema = Type.Object({
  nodeID: NodeIdSchema,
  pins: Type.Array(Sha256Digest, {
    maxItems: 8,
    ...described("SPKI digests of which its record must list one.", "any"),
  }),
  notBefore: Type.Optional(Type.String({ ...Time, ...described("Start of trust, in UTC.", "no limit") })),
  notAfter: Type.Optional(Type.String({ ...Time, ...described("End of trust, in UTC.", "no limit") })),
  peerUID: Type.Optional(
    Type.String({ maxLength: 64, ...described("Set by the operator: UID of the FederationPeer.", "none") }),
  ),
});

/**
 * An entry with conditions that older releases do not support. They ignore the list that it is in, so they do not admit
 * the peer.
 */
export const ConditionalEntrySchema = Type.Object({
  ...TrustEntrySchema.properties,
  authorities: Type.Optional(
    Type.Array(Sha256Digest, {
      maxItems: 8,
      ...described(
        "SHA-256 digests of CAs in the trust document, one of which must have issued its certificate.",
        "none",
      ),
    }),
  ),
  minVersion: Type.Optional(
    Type.String({ pattern: "^\\d{1,4}\\.\\d{1,4}$", ...described("Its minimum protocol version.", "any") }),
  ),
});
export type ConditionalEntry = Static<typeof ConditionalEntrySchema>;

/** In the data folder: what commands of earlier releases wrote to this document has been moved to the journal. */
const Migrated = Type.Optional(Type.Boolean());

const AuthoritySchema = Type.String({ maxLength: 16_384, pattern: "^-----BEGIN CERTIFICATE-----" });

/** `allowlist.json` of Secret `<n>-trust`; at most 4,000 entries (about 640 KiB, under the 1 MiB object limit). */
export const TrustDocumentSchema = Type.Object({
  sequence: Sequence,
  issuedAt: Time,
  node: Type.String({ maxLength: 63 }),
  mode: Type.Union([Type.Literal("Public"), Type.Literal("Private")]),
  require: Type.Union([Type.Literal("Key"), Type.Literal("CA"), Type.Literal("KeyOrCA"), Type.Literal("KeyAndCA")]),
  entries: Type.Array(TrustEntrySchema, { maxItems: 4000 }),
  revoked: Type.Array(NodeIdSchema, { maxItems: 4000 }),
  /** CA certificates (PEM) that apply to every node, as `require` specifies. */
  authorities: Type.Optional(Type.Array(AuthoritySchema, { maxItems: 64 })),
  /** CA certificates that apply only to entries that reference them. */
  peerAuthorities: Type.Optional(Type.Array(AuthoritySchema, { maxItems: 64 })),
  conditional: Type.Optional(Type.Array(ConditionalEntrySchema, { maxItems: 4000 })),
  /** `Forbidden`: peers and policies that administrators add have no effect. Their blocks still apply. */
  userEntries: Type.Optional(Type.Union([Type.Literal("Allowed"), Type.Literal("Forbidden")])),
  migrated: Migrated,
  digest: Sha256Digest,
});
export type TrustEntry = Static<typeof TrustEntrySchema>;
export type TrustDocument = Static<typeof TrustDocumentSchema> & {
  /** The other members of the node's groups. They are derived from signed lists, and cannot be set. */
  readonly members?: readonly {
    readonly nodeID: string;
    /** The local names of the groups that both are in. */
    readonly groups: readonly string[];
    /** The address filter applies to them. */
    readonly addresses: readonly string[];
  }[];
  /** Likewise. They go on calling for the copies that they keep, which is no request to become a peer. */
  readonly formerMembers?: readonly string[];
};

const Url = Type.String({ minLength: 1, maxLength: 2048, pattern: "^https://" });
const CollectionName = Type.String({ minLength: 1, maxLength: 63 });

export const PeerNameSchema = Type.String({
  minLength: 1,
  maxLength: 100,
  pattern: "^[^\\u0000-\\u001f\\u007f-\\u009f]*$",
  ...described("Name of the peer on this archive's pages and in its commands.", "the name that it announces"),
});

export const FederationPeerEntrySchema = Type.Object({
  nodeID: NodeIdSchema,
  name: Type.Optional(PeerNameSchema),
  endpoints: Type.Array(Type.String({ maxLength: 2048 }), {
    maxItems: 8,
    ...described(
      "Base URLs of its federation API in the order in which they are tried, such as `https://archive.example.org:8443/api/v1/federation`.",
      "those that it announces, or its own connection to this archive",
    ),
  }),
  pins: Type.Optional(
    Type.Array(Sha256Digest, {
      maxItems: 8,
      ...described("SPKI digests that its certificate must match.", "the key in its peer record"),
    }),
  ),
  region: Type.Optional(Type.String({ maxLength: 63, ...described("Its region, used to spread copies.", "unknown") })),
  weight: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: 1000,
      ...described("Its priority for searches. With 0, searches across archives skip it.", "100"),
    }),
  ),
  suspend: Type.Optional(Type.Boolean(described("It stays trusted, but is not contacted.", "false"))),
  roles: Type.Optional(
    Type.Array(Type.String({ maxLength: 16 }), {
      maxItems: 8,
      ...described(
        "What it is used for: `search`, `store`, `crawl`, `index`. A list replaces the default, so name every role that it keeps. With `search` and `index`, it answers searches for other archives.",
        "all that it announces, except `index`",
      ),
    }),
  ),
  invitationFile: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 4096,
      ...described(
        "Absolute path of a file with an invitation of this peer. The node accepts it, so that the peer trusts this archive.",
        "the peer must already trust this archive",
      ),
    }),
  ),
});
export type FederationPeerEntry = Static<typeof FederationPeerEntrySchema>;

const Copies = Type.Integer({ minimum: 1, maximum: 100 });
const seconds = (minimum: number, description: string, absent: string) =>
  Type.Optional(Type.Integer({ minimum, maximum: 31_536_000, ...described(description, absent) }));
const byteLimit = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, ...described(description, "no limit") }));

/** Pulls the files that this node lacks from `peers`. The first policy that matches a (peer, collection) applies. */
export const PolicyEntrySchema = Type.Object({
  name: Type.String({ minLength: 1, maxLength: 253, description: "Name of the policy." }),
  uid: Type.Optional(
    Type.String({ maxLength: 64, ...described("Set by the operator: UID of the SyncPolicy.", "none") }),
  ),
  request: Type.Optional(
    Type.String({ maxLength: 128, ...described("Set by the operator: each new value starts a run at once.", "none") }),
  ),
  peers: Type.Optional(
    Type.Array(NodeIdSchema, {
      maxItems: 4000,
      ...described(
        "Node ids of the peers.",
        "those with the role `store`, except entries that have only `nodeID`, `name` or `trust`",
      ),
    }),
  ),
  include: Type.Optional(
    Type.Array(CollectionName, {
      maxItems: 64,
      ...described("Only these collections.", "all that both archives have"),
    }),
  ),
  exclude: Type.Optional(
    Type.Array(CollectionName, { maxItems: 64, ...described("Never these collections.", "none") }),
  ),
  includeCopies: Type.Optional(
    Type.Boolean(
      described("Also takes the peers' public copies of other archives' files, unless those are blocked.", "false"),
    ),
  ),
  restores: Type.Optional(
    Type.Boolean(described("Set by the operator: takes all files that it gets, as this archive's own.", "false")),
  ),
  intervalSeconds: seconds(1, "Time between the starts of two runs.", "`schedule` must be set"),
  schedule: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 128,
      ...described("When runs start: cron with five fields.", "`intervalSeconds` must be set"),
    }),
  ),
  timeZone: Type.Optional(
    Type.String({ ...TimeZoneSchema, ...described("IANA name, for `schedule` and `windows`.", "UTC") }),
  ),
  jitterSeconds: seconds(
    0,
    "Maximum random delay of each run.",
    "a tenth of the interval, at most 300; none for a `schedule`",
  ),
  windows: Type.Optional(
    Type.Array(WindowSchema, {
      maxItems: 16,
      ...described("When transfers may begin. An empty list is refused.", "always"),
    }),
  ),
  maxItemBytes: byteLimit("Larger files are not fetched. `limits.uploadBytes` also applies."),
  maxBytesPerSecond: byteLimit("Limit for all its transfers together, except in windows that set their own."),
  maxBytesPerDay: byteLimit("Bytes per UTC day. Transfers in progress when the limit is reached still finish."),
  onlySound: Type.Optional(
    Type.Boolean(described("Rejects files with damaged records or wrong record digests.", "false")),
  ),
  sameName: Type.Optional(
    Type.Union(
      [Type.Literal("KeepLocal"), Type.Literal("KeepRemote")],
      described("Which file keeps the name when a different file with the same name arrives.", "both files keep it"),
    ),
  ),
  /** How many nodes should hold each file (min <= target <= max). Absent: this node copies all files. */
  replication: Type.Optional(Type.Object({ minCopies: Copies, targetCopies: Copies, maxCopies: Copies })),
  maxTransfers: Type.Optional(Type.Integer({ minimum: 1, maximum: 64, ...described("Concurrent transfers.", "6") })),
  backoff: Type.Optional(
    Type.Object(
      {
        minSeconds: seconds(1, "The first delay.", "2 for a peer, 5 for a file"),
        maxSeconds: seconds(1, "The longest delay.", "300 for a peer, 3,600 for a file"),
      },
      { description: "Delay after a failure, which doubles with each further one." },
    ),
  ),
  deadlineSeconds: seconds(
    1,
    "Transfers stop this long after the run started, or after a window first allowed them. The next run resumes them.",
    "no deadline",
  ),
});
export type PolicyEntry = Static<typeof PolicyEntrySchema>;

/** `federation.json` of ConfigMap `<n>-federation`. Every field that an older node does not know is optional. */
export const FederationDocumentSchema = Type.Object({
  sequence: Sequence,
  issuedAt: Time,
  node: Type.String({ maxLength: 63 }),
  peers: Type.Array(FederationPeerEntrySchema, { maxItems: 4000 }),
  /** In order of precedence. */
  policies: Type.Array(PolicyEntrySchema, { maxItems: 256 }),
  /** Policies that only count what they would copy. A separate list, because older nodes execute all of `policies`. */
  dryRuns: Type.Optional(Type.Array(PolicyEntrySchema, { maxItems: 256 })),
  /**
   * Policies whose peers are notified of new files so that they fetch them immediately. A separate list, because older
   * nodes would use them to copy.
   */
  announcements: Type.Optional(Type.Array(PolicyEntrySchema, { maxItems: 256 })),
  /** Entries of the kind `mirrors`, which the node validates one by one. Older nodes ignore them. */
  mirrors: Type.Optional(
    Type.Array(Type.Object({ uid: Type.String({ maxLength: 64 }), entry: Type.Unknown() }), { maxItems: 256 }),
  ),
  /** The name that this archive announces to its peers. */
  displayName: Type.Optional(Type.String({ maxLength: 100 })),
  /** Region of this node, with the same names as its peers' regions. */
  region: Type.Optional(Type.String({ maxLength: 63 })),
  /** Base URLs to contact first. */
  seeds: Type.Optional(Type.Array(Url, { maxItems: 16 })),
  /**
   * Base URLs of peers known only by address. The node reports which identity it finds there, but does not trust it.
   */
  addresses: Type.Optional(Type.Array(Url, { maxItems: 64 })),
  /** Base URL advertised to peers; absent: the listen address. */
  advertised: Type.Optional(Url),
  /** The same for the `mtls` listener; absent: the host of `advertised` with the listen port. */
  advertisedMtls: Type.Optional(Url),
  discovery: Type.Optional(
    Type.Object({
      /** Absent: `Disabled` under the operator, `Propose` on a standalone node. */
      mode: Type.Union([
        Type.Literal("Disabled"),
        Type.Literal("Observe"),
        Type.Literal("Propose"),
        Type.Literal("AutoAdmit"),
      ]),
      maxPeers: Type.Optional(Type.Integer({ minimum: 1, maximum: 2000 })),
      /** Networks in CIDR notation that the address filter allows for peers, besides those of `--allow-net`. */
      allowNetworks: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 64 })),
      /** Node ids that are never reported. */
      deny: Type.Optional(Type.Array(NodeIdSchema, { maxItems: 256 })),
    }),
  ),
  search: Type.Optional(
    Type.Object({
      /** Peers per query; absent: 16, plus other responsive trusted peers, up to 256. */
      maxPeers: Type.Optional(Type.Integer({ minimum: 1, maximum: MAX_SEARCH_PEERS })),
      /** Replaces `maxPeers`, which earlier releases accept only up to 64. */
      raisedMaxPeers: Type.Optional(Type.Integer({ minimum: 1, maximum: MAX_SEARCH_PEERS })),
      /** Absent: 2,000. */
      timeoutMs: Type.Optional(Type.Integer({ minimum: 50, maximum: 10_000 })),
      /** Concurrent queries; absent: 64. */
      maxConcurrent: Type.Optional(Type.Integer({ minimum: 1, maximum: 4_096 })),
      /** How long a complete result is cached for the same query; absent: no caching. */
      cacheMs: Type.Optional(Type.Integer({ minimum: 0, maximum: 86_400_000 })),
    }),
  ),
  /** Bandwidth limits for transfers to and from peers. */
  limits: Type.Optional(NodeLimitsSchema),
  requests: Type.Optional(BackupRequestsSchema),
  peerObjects: Type.Optional(Type.Array(PeerObjectSchema, { maxItems: PEER_OBJECT_LIMITS.kept })),
  /** Ids of the reported `invited` and `lostPeers` that the operator has taken over. The node deletes its own entries. */
  takenOver: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 4000 })),
  /** Absent until the first promotion, unless the primary has a successor. */
  primary: Type.Optional(PrimaryAssignmentSchema),
  /** The archive has had files, so a primary without any has lost its volume. */
  hadFiles: Type.Optional(Type.Boolean()),
  /** The volume claims of pods that a scale-down has removed. They keep what is erased meanwhile. */
  spareVolumes: Type.Optional(Type.Array(Type.String({ minLength: 1, maxLength: 253 }), { maxItems: 64 })),
  /** The names of all pods that the archive should have. A restriction waits for each of them. */
  members: Type.Optional(Type.Array(Type.String({ minLength: 1, maxLength: 253 }), { maxItems: 64 })),
  migrated: Migrated,
  digest: Sha256Digest,
});
export type FederationDocument = Static<typeof FederationDocumentSchema>;

/** File names inside the mounted folders. */
export const DOCUMENT_FILES = { trust: "allowlist.json", trustCa: "ca.pem", federation: "federation.json" } as const;

/** File names inside the mounted key folders. */
export const KEY_FILES = {
  serviceKey: "service.key",
  delegation: "delegation.json",
  /** The moves that led to the node's current identity. Exists only after a move. */
  succession: "succession.json",
  /** The keys for the secrets that users enter. Beside an identity key, it exists only after a move. */
  sealingKeys: "sealing.keys",
  tlsKey: "tls.key",
  tlsCert: "tls.crt",
  adminCa: "ca.crt",
  accessToken: "token",
} as const;
