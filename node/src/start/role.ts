/** Determines the role of this process in an archive with read replicas, and detects when a promotion changes it. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import type { ArchiveServices } from "../archive/archive.ts";
import type { Successor } from "../archive/promotion/fencing/successor.ts";
import { type FollowedPrimary, lastFollowed, noteFollowed } from "../archive/promotion/followed-primary.ts";
import { takeOverProgress } from "../archive/promotion/progress/take-over.ts";
import { createRejoin } from "../archive/promotion/rejoin.ts";
import { replicaPosition } from "../archive/promotion/replica-position.ts";
import {
  assignmentIn,
  assignmentOf,
  isCacheReplica,
  isJoined,
  isPrimary,
  needsRestart,
} from "../archive/promotion/roles.ts";
import { finishRewind, readTerm, writeTerm } from "../archive/promotion/term-file.ts";
import { wasServing } from "../archive/replica/absence.ts";
import type { Follower } from "../archive/replica/follower.ts";
import { createPrimary } from "../archive/replica/primary.ts";
import { WatchedConnection } from "../archive/replica/watched-connection.ts";
import { extendInvitationEpoch } from "../archive/settings/invitation-epoch.ts";
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { lowVolume } from "../archive/storage/low-volume.ts";
import { takeOverBucket } from "../buckets/offload/take-over-bucket.ts";
import type { AdminStatus } from "../contract/admin/admin-api.ts";
import type { PrimaryAssignment } from "../contract/admin/primary-assignment.ts";
import type { StopQuestion, StopResponse } from "../contract/admin/stop-notice.ts";
import { type NodeIdentity, openIdentity } from "../federation/identity/node-identity.ts";
import { MEMBER_NAME_HEADER } from "../model/replicas/member-api.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { badUsage } from "../platform/config/errors.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { PeerError } from "../platform/outgoing/errors.ts";
import { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import type { KeptPorts } from "../web/kept-ports.ts";
import { memberCredentials } from "./control/member-proof.ts";
import { type AwaitedLedger, expectLedger, followLedger } from "./ledger-handover.ts";

/** The effective configuration under a primary assignment. */
export interface Role extends LoadedConfig {
  /** Absent when the node is never created again in this process. */
  readonly ports?: KeptPorts;
  /** Absent when no signal stops the node. */
  readonly stop?: {
    readonly isRequested: boolean;
    readonly answer: (question: StopQuestion, draining: AbortSignal) => Promise<StopResponse>;
  };
  /** Absent when the archive has one process. */
  readonly assigned?: {
    readonly started: PrimaryAssignment;
    /** Name of this member. */
    readonly self: string;
    /** This member has just become the primary, with the whole journal of the former one. */
    readonly isLossless: boolean;
    /** This member served readers by its stored rules until a moment before this start. */
    readonly wasServing: boolean;
    /** Present until this primary has taken over or refused the ledger of OpenSearch. */
    readonly awaitedLedger?: AwaitedLedger | undefined;
    readonly isCacheReplica: boolean;
    /** The primary that this member last followed. Known only with files in a bucket. */
    readonly former?: FollowedPrimary | undefined;
    readonly current: (identity: NodeIdentity) => PrimaryAssignment;
    /** Otherwise the assignment is that of the configuration. */
    readonly isByOperator: (identity: NodeIdentity) => boolean;
  };
}

/** Only a primary applies withdrawals to its thumbnails. A read-only volume is still served. */
async function discardThumbnails(dataDir: string): Promise<void> {
  const { thumbnails, thumbnailBrowser } = dataFiles(dataDir);
  await Promise.allSettled([thumbnails, thumbnailBrowser].map((path) => rm(path, { recursive: true, force: true })));
}

/** Must be called while no node is running in this process. */
export async function assumeRole(loaded: LoadedConfig, ports: KeptPorts, self: string | undefined): Promise<Role> {
  const { config } = loaded;
  const { primary, dataDir } = config;
  const { progressCopied, progressDrafts } = dataFiles(dataDir);
  if (primary === undefined && !existsSync(progressCopied)) return loaded;
  using _lock = lockDataFolder(dataDir);
  // A read-only volume is still served.
  await rm(progressDrafts, { recursive: true, force: true }).catch(() => undefined);
  if (primary === undefined) {
    await takeOverBucket(dataDir, false);
    await takeOverProgress(dataDir, false);
    return loaded;
  }
  if (!self) throw badUsage(`set ARCHIVE_MEMBER to the name of this process. That of the primary is ${primary.name}`);
  await finishRewind(dataDir, { keepsIndexes: config.objectStore !== undefined });
  const current = ({ federation }: NodeIdentity) => assignmentOf({ name: config.name, primary }, federation.current);
  const isByOperator = ({ federation }: NodeIdentity) => assignmentIn(federation.current, config.name) !== undefined;
  const started = current(await openIdentity(loaded, () => new Date()));
  const { name, url } = started;
  const member = isPrimary(started, self) ? "primary" : "replica";
  if (member === "replica") {
    await followLedger(config, started);
    await discardThumbnails(dataDir);
    if (config.objectStore !== undefined) await noteFollowed(dataDir, started).catch(() => undefined);
  }
  const awaitedLedger = member === "primary" ? await expectLedger(config, started) : undefined;
  const isLossless = member === "primary" && (await beginTerm(config, started));
  const replicas = primary.replicas && { replicas: [primary.url, ...primary.replicas].filter((one) => one !== url) };
  return {
    ...loaded,
    config: { ...config, primary: { name, url, ...replicas } },
    member,
    ports,
    assigned: {
      started,
      self,
      current,
      isByOperator,
      isLossless,
      isCacheReplica: config.objectStore !== undefined && isCacheReplica(self, primary.name),
      former: await lastFollowed(dataDir),
      wasServing: await wasServing(dataDir),
      awaitedLedger,
    },
  };
}

/** Prepares the data folder of a primary. @returns whether this start is a lossless promotion */
async function beginTerm({ dataDir, objectStore }: Role["config"], assignment: PrimaryAssignment): Promise<boolean> {
  const { term, state } = assignment;
  const { joined } = await readTerm(dataDir);
  const isLossless = state === "Starting" && assignment.isLossless === true && joined === term - 1;
  if (joined !== term || existsSync(dataFiles(dataDir).progressCopied))
    await takeOverBucket(dataDir, objectStore !== undefined && joined !== term && !isLossless);
  await takeOverProgress(dataDir, isLossless);
  if (isLossless) await extendInvitationEpoch(dataDir, term);
  if (joined !== term) await writeTerm(dataDir, { joined: term });
  return isLossless;
}

/** Aborts when the node must restart to change its role or to follow another primary. */
export function roleChanged({ assigned }: Role, identity: NodeIdentity): AbortSignal {
  const changed = new AbortController();
  const check = (): void => {
    if (assigned && needsRestart(assigned.started, assigned.current(identity), assigned.self)) changed.abort();
  };
  identity.federation.onChange(check);
  check();
  return changed.signal;
}

interface MemberParts {
  readonly loaded: Role;
  readonly identity: NodeIdentity;
  readonly successor: Successor | undefined;
  readonly archive: { readonly isAwaitingLedger: () => boolean };
}

/**
 * The status that the operator needs from each member for promotions and volume expansion.
 *
 * @param follower - only on a replica
 */
export function memberStatus(
  { loaded: { config, assigned, stop }, identity, successor, archive }: MemberParts,
  follower?: Follower,
): () => Pick<AdminStatus, "role" | "lowVolumeBytes"> {
  const position = follower && replicaPosition(dataFiles(config.dataDir).journal, follower);
  return () => {
    if (assigned === undefined) return lowVolume(config);
    const { term, state } = assigned.current(identity);
    const fencing = successor?.report() ?? {};
    const ledger = config.openSearch && { canHandOverLedger: !archive.isAwaitingLedger() };
    const stopping = stop?.isRequested === true && { isStopping: true };
    const bucket = config.objectStore !== undefined && !assigned.isCacheReplica && { hasBucketFailover: true };
    return {
      role: {
        term,
        state,
        hasSwitchover: true,
        ...stopping,
        ...ledger,
        ...bucket,
        fencing,
        ...position?.(state === "Active"),
      },
      ...lowVolume(config),
    };
  };
}

/** After a primary has stepped down, there is no primary to follow or to forward writes to. */
class NoPrimary extends MemberConnection {
  override request(): Promise<never> {
    return Promise.reject(new PeerError("UNREACHABLE", { endpoint: "the primary", reason: "it is being replaced" }));
  }

  override upgrade(): Promise<never> {
    return this.request();
  }
}

const isReleased = ({ assigned }: Role): boolean => assigned !== undefined && assigned.started.name === assigned.self;

/** Creates a replica's connection to the primary. */
export function connectToPrimary(role: Role, url: string, identity: NodeIdentity): MemberConnection {
  const Connection = isReleased(role) ? NoPrimary : WatchedConnection;
  return new Connection(url, () => certificateKey(identity.keys().tls.cert));
}

interface RejoinSetupParts {
  readonly loaded: Role;
  readonly identity: NodeIdentity;
  readonly connection: MemberConnection;
  readonly services: ArchiveServices;
  readonly state: NodeState;
  readonly logger: Logger;
}

/** Sets up a replica to rejoin after a promotion; see `archive/promotion/rejoin.ts`. */
export function setUpRejoin({ loaded, identity, ...parts }: RejoinSetupParts): {
  readonly components: readonly Component[];
  readonly outdated: AbortSignal;
  /** Whether the journal has yet to be compared with that of a promoted primary. */
  readonly isPending: () => Promise<boolean>;
} {
  const outdated = new AbortController();
  if (loaded.assigned === undefined) return { components: [], outdated: outdated.signal, isPending: async () => false };
  const credentials = memberCredentials(identity);
  const ownName = { [MEMBER_NAME_HEADER]: encodeURIComponent(loaded.assigned.self) };
  const rejoin = createRejoin({
    ...parts,
    dataDir: loaded.config.dataDir,
    assignment: loaded.assigned.started,
    isReleased: isReleased(loaded),
    // A request for the journal with the name would say that this member already follows.
    primary: createPrimary(parts.connection, credentials),
    credentials: async () => ({ ...(await credentials()), ...ownName }),
    restart: () => outdated.abort(),
  });
  const { started } = loaded.assigned;
  const isPending = async () => !isJoined(started, (await readTerm(loaded.config.dataDir)).joined);
  return { components: [rejoin], outdated: outdated.signal, isPending };
}
