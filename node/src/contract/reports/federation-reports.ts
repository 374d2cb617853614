/**
 * The reports on peers, policies and discoveries that a node serves on the admin port. Each report is a separate
 * resource with an ETag. None contains a count or time that changes while the node is idle, so an unchanged report gets
 * a 304. The exception is the time of a policy's last success, which advances every ten minutes at most.
 */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../documents/documents.ts";
import { MAX_MOVES } from "../identity/moves.ts";

const Url = Type.String({ maxLength: 2048 });
/** The ids that an archive had before its present one. Absent without any, and in older releases. */
const FormerIds = Type.Optional(Type.Array(NodeIdSchema, { maxItems: MAX_MOVES }));
/** Escaped and truncated by the node, because it may contain text from a peer. */
const Message = Type.String({ maxLength: 256 });
const Name = Type.String({ maxLength: 100 });

/**
 * The state as this node observes it. It is `unknown` from startup until the peer responds or calls, or has been silent
 * for long enough to count as dead.
 */
export const PeerStateSchema = Type.Union([
  Type.Literal("alive"),
  Type.Literal("suspect"),
  Type.Literal("dead"),
  Type.Literal("unknown"),
]);
export type PeerState = Static<typeof PeerStateSchema>;

/** How far a peer has proven itself to this node: protocol levels L0 to L3. */
export const TrustLevelSchema = Type.Union([
  Type.Literal("unknown"),
  Type.Literal("claimed"),
  Type.Literal("proven"),
  Type.Literal("verified"),
]);
export type TrustLevel = Static<typeof TrustLevelSchema>;

/** How a node reaches a peer, the best first. */
export const PEER_ROUTES = ["direct", "tunnel", "reverse", "relay"] as const;
export type PeerRoute = (typeof PEER_ROUTES)[number];
export const PeerRouteSchema = Type.Enum(PEER_ROUTES);

/** Why communication with a peer fails. */
export const PeerFailureSchema = Type.Object({
  reason: Type.Union([
    Type.Literal("DialFailed"),
    Type.Literal("TLSFailed"),
    Type.Literal("IdentityMismatch"),
    Type.Literal("PinMismatch"),
    Type.Literal("AddressForbidden"),
    Type.Literal("ProtocolTooOld"),
    Type.Literal("ProtocolTooNew"),
    /** The peer has not admitted this node: 202 `pending` or 403. */
    Type.Literal("NotAdmitted"),
  ]),
  message: Message,
});
export type PeerFailure = Static<typeof PeerFailureSchema>;

/** What a peer advertises in its signed record. */
export const AdvertisedSchema = Type.Object({
  /** The name that it announces, without invisible characters. It may imitate another archive. */
  name: Type.Optional(Name),
  /** Protocol versions, lowest and highest. */
  protocol: Type.Optional(Type.Object({ min: Type.String({ maxLength: 16 }), max: Type.String({ maxLength: 16 }) })),
  /** Its software version. */
  version: Type.Optional(Type.String({ maxLength: 64 })),
  capabilities: Type.Array(Type.String({ maxLength: 16 }), { maxItems: 8 }),
  /** Collections that it offers to this node. Known once a policy or a user has requested them. */
  collections: Type.Optional(Type.Array(Type.String({ maxLength: 63 }), { maxItems: 64 })),
  endpoints: Type.Array(Url, { maxItems: 8 }),
});

/** The result of accepting the `invitationFile` of a peer. `accepted`: the peer trusts this node. */
const InvitationResultSchema = Type.Enum(["accepted", "pending", "used", "expired", "revoked", "unknown", "refused"]);
export type InvitationResult = Static<typeof InvitationResultSchema>;

/** A peer that users gained by an invitation, as inviter or as invitee. */
const InvitedPeerSchema = Type.Object({
  /** Differs for each accepted invitation. */
  id: Type.String({ pattern: "^[a-z0-9]{8,64}$" }),
  nodeID: NodeIdSchema,
  /** The name that an administrator gave it. */
  name: Type.Optional(Type.String({ maxLength: 100 })),
  /** Only those that a person has seen. The addresses of an invitee come from its record, and pass the address filter. */
  endpoints: Type.Array(Url, { maxItems: 8 }),
});
export type InvitedPeer = Static<typeof InvitedPeerSchema>;

/** GET peers: the peers of the federation document, the other trusted ones that are known, and the results for `addresses`. */
export const AdminPeersSchema = Type.Object({
  peers: Type.Array(
    Type.Object({
      nodeID: NodeIdSchema,
      /** The name by which the node shows it. Absent in older releases. */
      name: Type.Optional(Name),
      /** The identity to which it has moved, signed by its former key or its recovery key. `nodeID` stays valid. */
      successor: Type.Optional(NodeIdSchema),
      formerIDs: FormerIds,
      state: PeerStateSchema,
      trust: TrustLevelSchema,
      /** The endpoint that worked last. */
      endpoint: Type.Optional(Url),
      /** The route in use, while the peer is alive. */
      route: Type.Optional(PeerRouteSchema),
      /** The node refuses it. For a peer of the operator, an administrator has blocked it, or another of its ids is blocked. */
      isBlocked: Type.Optional(Type.Boolean()),
      /** Why it is not alive now; absent when it is, or when nothing is known yet. */
      failure: Type.Optional(PeerFailureSchema),
      /** End of its ban (RFC 3339) and the reason. No files are fetched from it until then. */
      banned: Type.Optional(Type.Object({ until: Type.String({ maxLength: 32 }), reason: Message })),
      advertised: Type.Optional(AdvertisedSchema),
      /** Present if its entry has an `invitationFile`, except on older nodes. */
      invitation: Type.Optional(InvitationResultSchema),
      /** Why the invitation is not accepted, with what to do. */
      invitationMessage: Type.Optional(Type.String({ maxLength: 1024 })),
    }),
    { maxItems: 4000 },
  ),
  /** Until the federation document lists them in `takenOver`. Without blocked ones. */
  invited: Type.Optional(Type.Array(InvitedPeerSchema, { maxItems: 256 })),
  addresses: Type.Array(
    Type.Object({ address: Url, claims: Type.Optional(NodeIdSchema), failure: Type.Optional(PeerFailureSchema) }),
    { maxItems: 64 },
  ),
});
export type AdminPeers = Static<typeof AdminPeersSchema>;

/** Why a wanted file is missing. One code per file. */
export const MISSING_REASONS = {
  queued: "it is waiting in the queue",
  transferring: "it is being fetched",
  verifying: "it was fetched and is being verified",
  "holder-offline": "the peer does not respond",
  "no-holder": "the peer no longer has it",
  refused: "the peer refuses to send it to this node",
  banned: "the peer was wrong about two files within a day and is banned for a day",
  "too-large": "it exceeds the size limit of the policy or of this node",
  "disk-reserve": "it does not fit on the volume without using the reserve",
  "collection-quota": "it does not fit into the quota of the collection or mirror",
  "access-wider":
    "it would be stored in a collection with wider access than the peer's, or than another collection of this archive that holds or withdrew it",
  corrupt: "the data that the peer sent does not match this hash",
  disputed:
    "peers list it with different sizes, and none of them has sent the correct file yet: contact their operators",
  quota: "the policy has reached its daily byte quota; it resumes at midnight UTC",
  "not-an-archive": "the file is not a WARC or ARC file",
  unsound: "it has damaged records or wrong record digests, and the policy accepts only intact files",
  "bad-schedule": "the policy's schedule is invalid or matches no date, so it never runs: correct it",
  "window-closed": "no transfer window of the policy is open; it is fetched in the next one",
  "placed-elsewhere": "the policy keeps a number of copies, and enough other nodes hold it or are assigned to copy it",
  "standing-by":
    "it has too few copies; other nodes are assigned to copy it first, and this one takes over if they do not",
  "not-selected":
    "it is a copy whose source the policy does not select, or which the source withholds; or it has no capture of the sites or the period to which the mirror is limited",
  unsigned: "the owner's record does not list it, so the mirror does not copy it",
  "no-record": "the mirror waits for the current record of its owner",
  deadline: "the run reached the policy's deadline; the next run resumes it",
  failed: "fetching or storing it failed; the log says why",
} as const;
export type MissingReason = keyof typeof MISSING_REASONS;
/** The reasons that mean a lack of room. */
export const SHORTAGES = ["collection-quota", "disk-reserve"] as const;
export type Shortage = (typeof SHORTAGES)[number];
export const shortageIn = (reason: unknown): Shortage | undefined => SHORTAGES.find((one) => one === reason);
/** Whether the policy itself puts off the transfer. */
export const isDeferral = (reason: string): boolean => reason === "window-closed" || reason === "quota";
/** Why a requested run cannot tell whether files are left: the peer has only the original protocol. */
export const NO_LIST = "no-list";
export const MissingReasonSchema = Type.Unsafe<MissingReason>({
  type: "string",
  enum: Object.keys(MISSING_REASONS),
});

export const SyncTargetSchema = Type.Object({
  peer: NodeIdSchema,
  collection: Type.String({ maxLength: 63 }),
  /**
   * `Pending`: no run has finished yet. `Synced`: all wanted files are held. `Syncing`: transfers are in progress.
   * `Incomplete`: the last run finished with files missing. `Failed`: the peer's list could not be read, or never will
   * be.
   */
  state: Type.Union([
    Type.Literal("Pending"),
    Type.Literal("Synced"),
    Type.Literal("Syncing"),
    Type.Literal("Incomplete"),
    Type.Literal("Failed"),
  ]),
  /** The most severe reason among the missing files. */
  reason: Type.Optional(MissingReasonSchema),
  /** No file can be copied, and waiting will not change that. It stays set while failed files are retried. */
  isStuck: Type.Optional(Type.Boolean()),
  /** The peer's restrictions stop the policy. A mirror can copy the collection. `reason` is `refused` or `access-wider`. */
  isRestricted: Type.Optional(Type.Boolean()),
  /** The target notifies the peer of new files, and copies none. */
  isAnnouncement: Type.Optional(Type.Boolean()),
});
export type SyncTarget = Static<typeof SyncTargetSchema>;

/** What a dry-run policy would copy. */
export const DryRunSchema = Type.Object({
  name: Type.String({ maxLength: 253 }),
  uid: Type.Optional(Type.String({ maxLength: 64 })),
  files: Type.Integer({ minimum: 0 }),
  bytes: Type.Integer({ minimum: 0 }),
  /** False while the list of some peer could not be read. */
  isComplete: Type.Boolean(),
});
export type DryRun = Static<typeof DryRunSchema>;

const StoppedPeerSchema = Type.Object({ peer: NodeIdSchema, collection: Type.String({ maxLength: 63 }) });
export type StoppedPeer = Static<typeof StoppedPeerSchema>;

export const RUNS_LIMITS = { policies: 512, peers: 32, failures: 8 } as const;

/** The name under which a node runs the transfers of a mirror. */
export const mirrorPolicyName = (collection: string): string => `mirror/${collection}`;

const PeerRunsSchema = Type.Object({
  peer: NodeIdSchema,
  /** RFC 3339: when the node last had all files that it is to copy from the peer. Absent: never. */
  lastSuccess: Type.Optional(Type.String({ maxLength: 20 })),
  /** `Failing`: runs have failed for five minutes. `Stale`: two scheduled runs have passed without a success, too. */
  problem: Type.Optional(Type.Enum(["Failing", "Stale"])),
  /** One of `MISSING_REASONS`. Absent if no run has failed. */
  reason: Type.Optional(Type.String({ maxLength: 64 })),
});
export type PeerRuns = Static<typeof PeerRunsSchema>;

/** How the runs of a policy went at each peer, or those of a mirror at its owner. It survives a restart. */
const PolicyRunsSchema = Type.Object({
  /** The UID of the SyncPolicy, or else the name of the policy, or `mirrorPolicyName`. */
  policy: Type.String({ maxLength: 253 }),
  /** Those with a problem come first. */
  peers: Type.Array(PeerRunsSchema, { maxItems: RUNS_LIMITS.peers }),
  peersOmitted: Type.Integer({ minimum: 0 }),
  /** The run for the `request` of the policy, once it has ended at every peer. */
  requested: Type.Optional(
    Type.Object({
      request: Type.String({ maxLength: 128 }),
      /** The peers at which it left files to copy, each with its most severe reason or `NO_LIST`. Deferred ones come last. */
      failures: Type.Array(
        Type.Object({
          peer: NodeIdSchema,
          collection: Type.String({ maxLength: 63 }),
          reason: Type.String({ maxLength: 64 }),
        }),
        { maxItems: RUNS_LIMITS.failures },
      ),
    }),
  ),
});
export type PolicyRuns = Static<typeof PolicyRunsSchema>;

/** GET policies: those of the federation document, in its order. */
export const AdminPoliciesSchema = Type.Object({
  policies: Type.Array(
    Type.Object({
      name: Type.String({ maxLength: 253 }),
      uid: Type.Optional(Type.String({ maxLength: 64 })),
      /** Targets with a problem come first. */
      targets: Type.Array(SyncTargetSchema, { maxItems: 256 }),
      targetsOmitted: Type.Integer({ minimum: 0 }),
      /** The collections that the policy names and the node lacks. Absent if it names none, and in older releases. */
      missingCollections: Type.Optional(Type.Array(Type.String({ maxLength: 63 }), { maxItems: 64 })),
      /** The mirrors among the collections that the policy names. It does not apply to them. Absent if there are none. */
      mirrors: Type.Optional(Type.Array(Type.String({ maxLength: 63 }), { maxItems: 64 })),
    }),
    { maxItems: 256 },
  ),
  /** Results for the document's `dryRuns`; absent if it has none. */
  dryRuns: Type.Optional(Type.Array(DryRunSchema, { maxItems: 256 })),
  /** Policies of peers that the restrictions of this node's collections stop; absent if there are none. */
  stoppedPeers: Type.Optional(Type.Array(StoppedPeerSchema, { maxItems: 256 })),
  /** Absent in older releases. */
  runs: Type.Optional(Type.Array(PolicyRunsSchema, { maxItems: RUNS_LIMITS.policies })),
});
export type AdminPolicies = Static<typeof AdminPoliciesSchema>;

/** GET discoveries: peers that proved their key and that neither document names; at most `discovery.maxPeers`. */
export const AdminDiscoveriesSchema = Type.Object({
  discoveries: Type.Array(
    Type.Object({
      nodeID: NodeIdSchema,
      /** The name by which the node shows it. Absent in older releases. */
      name: Type.Optional(Name),
      formerIDs: FormerIds,
      endpoints: Type.Array(Url, { maxItems: 8 }),
      capabilities: Type.Array(Type.String({ maxLength: 16 }), { maxItems: 8 }),
      /** `handshake`: it connected to this node; `gossip`: another peer reported it. */
      source: Type.Union([Type.Literal("handshake"), Type.Literal("gossip")]),
      /** It presented a certificate issued by one of the trust document's `authorities`; absent: it did not. */
      certified: Type.Optional(Type.Boolean()),
    }),
    { maxItems: 2000 },
  ),
  /** True when there are more than `discovery.maxPeers`. */
  overBudget: Type.Boolean(),
});
export type AdminDiscoveries = Static<typeof AdminDiscoveriesSchema>;
