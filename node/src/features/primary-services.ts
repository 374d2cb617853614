/** The services that only the primary has. */

import type { NameCheck } from "../archive/collections/new-collection.ts";
import type { AuditLog, AuditLogService } from "../archive/edits/audit-log.ts";
import type { PartialUploads } from "../archive/ingest/partial-uploads.ts";
import type { Verification } from "../archive/integrity/verify-all.ts";
import type { BackupsOnDemand } from "../buckets/backup/backups.ts";
import type { Restores } from "../buckets/backup/restores.ts";
import type { CrawlLifecycle } from "../collect/crawl/lifecycle/crawl-lifecycle.ts";
import type { PeerChecks } from "../federation/diagnosis/peer-checks.ts";
import type { IdentityExports } from "../federation/identity/identity-exports.ts";
import type { Invitations } from "../federation/invitations/invitations.ts";
import type { Mirrors } from "../federation/mirrors/follow/mirrors.ts";
import type { Holders } from "../federation/mirrors/owner/holders.ts";
import type { Recovery } from "../federation/mirrors/recovery/recovery.ts";
import type { OtherArchiveClients } from "../federation/other-archives/clients.ts";
import type { RelayedPeer } from "../federation/reverse/relay.ts";
import type { FederationEditors } from "../federation/settings/editors.ts";
import type { Sync } from "../federation/sync/sync.ts";
import type { ReportReaders } from "../operations/report-readers.ts";
import type { ArchiveCopies } from "./archive-copies/archive-copies.ts";
import type { CampaignConsole } from "./campaigns/console/campaign-console.ts";
import type { Comparisons } from "./checks/comparisons.ts";
import type { MissingFetches } from "./checks/missing-fetches.ts";
import type { Reviews } from "./checks/reviews.ts";
import type { CollectionOwner } from "./collection-settings/pages.ts";
import type { CopyService } from "./copies/service.ts";
import type { CoverageChecks } from "./coverage/coverage-checks.ts";
import type { NotificationService } from "./notifications/service.ts";
import type { SourceService } from "./sources/source-service.ts";
import type { ArchiveState } from "./status/archive-state.ts";
import type { ProblemList } from "./status/problem-list.ts";
import type { Thumbnails } from "./thumbnails/thumbnails.ts";
import type { Watches } from "./watches/service.ts";
import type { WithdrawalRequestPagesOptions } from "./withdrawal-requests/routes.ts";

export interface PrimaryServices {
  readonly archiveCopies: ArchiveCopies;
  readonly archiveState: () => ArchiveState;
  /** Absent if no destination is configured. */
  readonly backups: BackupsOnDemand | undefined;
  readonly campaigns: CampaignConsole;
  readonly changes: AuditLogService & Pick<AuditLog, "page">;
  readonly comparisons: Comparisons;
  readonly copies: CopyService;
  readonly coverage: CoverageChecks;
  readonly crawls: CrawlLifecycle;
  readonly federation: FederationEditors & {
    /** The base URL that this archive advertises to peers. */
    readonly address: () => string;
    readonly tunnelAddress: () => string | undefined;
    readonly checkPeer: PeerChecks["check"];
    /** The node id of the archive at a base URL. @throws {Error} whose message says why there is none */
    readonly identify: (endpoint: string, signal: AbortSignal) => Promise<string>;
  };
  /** Deletes a copy that enough peers keep. Returns those peers, or `undefined` if the collection lacks the file. */
  readonly free: Sync["keeping"]["free"];
  readonly freed: Sync["keeping"]["freed"];
  readonly identityExports: IdentityExports;
  readonly invitations: Invitations;
  readonly isTrusted: (nodeId: string) => boolean;
  readonly mirrorFiles: Sync["mirrors"]["filesOf"];
  readonly mirrors: Mirrors;
  readonly missingFetches: MissingFetches;
  readonly nameConflictOf: NameCheck;
  readonly notifications: NotificationService;
  readonly otherArchives: OtherArchiveClients;
  readonly owner: CollectionOwner;
  readonly partialUploads: PartialUploads;
  readonly policyProgress: Pick<Sync, "list" | "policies" | "stopped" | "transfers">;
  readonly problems: Pick<ProblemList, "read">;
  readonly readers: ReportReaders;
  readonly recovery: Pick<
    Recovery,
    "restoreFrom" | "status" | "end" | "reopen" | "recover" | "recoverable" | "prepareDeletion"
  >;
  readonly collectionHolders: Pick<
    Holders,
    "report" | "admit" | "known" | "hasWithdrawals" | "custodyNeed" | "admittedUnder"
  >;
  readonly relayedPeers: () => readonly RelayedPeer[];
  readonly restores: Pick<Restores, "begin" | "cancel" | "manual">;
  readonly reviews: Reviews;
  readonly sources: SourceService;
  readonly staffWatches: Watches;
  readonly thumbnails: Thumbnails;
  /** Reads all stored files. */
  readonly verify: (signal: AbortSignal) => Promise<Verification>;
  /** The URL of this archive's web pages. */
  readonly webUrl: () => string;
  readonly withdrawalRequests: WithdrawalRequestPagesOptions["withdrawalRequests"];
}

/** Has every member, and throws when it is called. */
const absent = new Proxy(() => {}, {
  get: (): unknown => absent,
  apply: () => {
    throw new TypeError("only the primary has this service: the route must declare that it runs on the primary");
  },
}) as never;

/** A read replica registers all routes, because their declarations say which requests it forwards. */
export const ON_REPLICA: PrimaryServices = {
  archiveCopies: absent,
  archiveState: absent,
  backups: absent,
  campaigns: absent,
  changes: absent,
  collectionHolders: absent,
  comparisons: absent,
  copies: absent,
  coverage: absent,
  crawls: absent,
  federation: absent,
  free: absent,
  freed: absent,
  identityExports: absent,
  invitations: absent,
  isTrusted: absent,
  mirrorFiles: absent,
  mirrors: absent,
  missingFetches: absent,
  nameConflictOf: absent,
  notifications: absent,
  otherArchives: absent,
  owner: absent,
  partialUploads: absent,
  policyProgress: absent,
  problems: absent,
  readers: absent,
  recovery: absent,
  relayedPeers: absent,
  restores: absent,
  reviews: absent,
  sources: absent,
  staffWatches: absent,
  thumbnails: absent,
  verify: absent,
  webUrl: absent,
  withdrawalRequests: absent,
};
