/** The services that only the primary has. */

import type { NameCheck } from "../archive/collections/new-collection.ts";
import type { AuditLog, AuditLogService } from "../archive/edits/audit-log.ts";
import type { Edit } from "../archive/edits/edits.ts";
import type { Erasures } from "../archive/erasure/erasures.ts";
import type { PartialUploads } from "../archive/ingest/partial-uploads.ts";
import type { Verification } from "../archive/integrity/verify-all.ts";
import type { JournalFixity } from "../archive/journal-fixity/journal-fixity.ts";
import type { Confirmations } from "../archive/promotion/fencing/confirmations.ts";
import type { BackupsOnDemand } from "../buckets/backup/backups.ts";
import type { Drills } from "../buckets/backup/drill/drills.ts";
import type { WriteFolderLists } from "../buckets/backup/lists/folder-lists.ts";
import type { Restores } from "../buckets/backup/restores.ts";
import type { ConfiguredFolders } from "../buckets/configured-folders.ts";
import type { UnknownFiles } from "../buckets/offload/restore/unknown-files.ts";
import type { CrawlLifecycle } from "../collect/crawl/lifecycle/crawl-lifecycle.ts";
import type { SiteRuns } from "../collect/site-care/site-runs.ts";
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
import type { ReceivedRequests } from "../federation/withdrawals/received-requests.ts";
import type { SentRequests } from "../federation/withdrawals/sent-requests.ts";
import type { ReportReaders } from "../operations/report-readers.ts";
import type { LastingWarnings } from "../platform/lifecycle/lasting-warnings.ts";
import type { CampaignConsole } from "./collect/campaigns/console/campaign-console.ts";
import type { Comparisons } from "./collect/checks/comparisons.ts";
import type { MissingFetches } from "./collect/checks/missing-fetches.ts";
import type { Reviews } from "./collect/checks/reviews.ts";
import type { ArchiveCopies } from "./collect/copy-from-archives/archive-copies.ts";
import type { CoverageChecks } from "./collect/coverage/coverage-checks.ts";
import type { SourceService } from "./collect/sources/source-service.ts";
import type { CollectionOwner } from "./curate/collection-settings/pages.ts";
import type { CopyRemovals } from "./federate/copies/copy-removals.ts";
import type { CopyService } from "./federate/copies/service.ts";
import type { GroupService } from "./federate/groups/service.ts";
import type { NotificationService } from "./operate/notifications/service.ts";
import type { ArchiveState } from "./operate/status/archive-state.ts";
import type { ProblemList } from "./operate/status/problem-list.ts";
import type { AttestationService } from "./read/attestations/service.ts";
import type { Thumbnails } from "./read/thumbnails/thumbnails.ts";
import type { Watches } from "./read/watches/service.ts";

/** Has every member, and throws when it is called. */
const absent = new Proxy(() => {}, {
  get: (): unknown => absent,
  apply: () => {
    throw new TypeError("only the primary has this service: the route must declare that it runs on the primary");
  },
}) as never;

const service = <Service>(): Service => absent;

export type PrimaryServices = Readonly<typeof ON_REPLICA>;

/** A read replica registers all routes with these placeholders, because the routes say which requests it forwards. */
export const ON_REPLICA = {
  archiveCopies: service<ArchiveCopies>(),
  archiveState: service<() => ArchiveState>(),
  attestations: service<AttestationService>(),
  /** Absent if no destination is configured. */
  backups: service<BackupsOnDemand | undefined>(),
  drills: service<Pick<Drills, "begin" | "progress"> | undefined>(),
  writeFolderLists: service<WriteFolderLists>(),
  campaigns: service<CampaignConsole>(),
  changes: service<AuditLogService & Pick<AuditLog, "page">>(),
  comparisons: service<Comparisons>(),
  /** Absent if the archive has one process. */
  confirmations: service<Pick<Confirmations, "standing" | "override"> | undefined>(),
  copies: service<CopyService>(),
  copyRemovals: service<Pick<CopyRemovals, "assess" | "during">>(),
  folders: service<ConfiguredFolders>(),
  coverage: service<CoverageChecks>(),
  crawls: service<CrawlLifecycle>(),
  erasures: service<Erasures>(),
  federation: service<
    FederationEditors & {
      /** The base URL that this archive advertises to peers. */
      readonly address: () => string;
      readonly tunnelAddress: () => string | undefined;
      readonly checkPeer: PeerChecks["check"];
      /** The node id of the archive at a base URL. @throws {Error} whose message says why there is none */
      readonly identify: (endpoint: string, signal: AbortSignal) => Promise<string>;
    }
  >(),
  /** Deletes a copy that enough peers keep. Returns those peers, or `undefined` if the collection lacks the file. */
  free: service<Sync["keeping"]["free"]>(),
  freeableBytes: service<Sync["keeping"]["freeableBytes"]>(),
  freed: service<Sync["keeping"]["freed"]>(),
  groups: service<GroupService>(),
  identityExports: service<IdentityExports>(),
  invitations: service<Invitations>(),
  isInObjectStore: service<(hash: string, signal: AbortSignal) => Promise<boolean>>(),
  isTrusted: service<(nodeId: string) => boolean>(),
  lastingWarnings: service<LastingWarnings>(),
  mirrorFiles: service<Sync["mirrors"]["filesOf"]>(),
  mirrors: service<Mirrors>(),
  missingFetches: service<MissingFetches>(),
  nameConflictOf: service<NameCheck>(),
  notifications: service<NotificationService>(),
  otherArchives: service<OtherArchiveClients>(),
  owner: service<CollectionOwner>(),
  partialUploads: service<PartialUploads>(),
  policyProgress: service<Pick<Sync, "list" | "policies" | "stopped" | "transfers">>(),
  problems: service<Pick<ProblemList, "read">>(),
  readers: service<ReportReaders>(),
  recovery:
    service<
      Pick<
        Recovery,
        | "restoreFrom"
        | "status"
        | "end"
        | "previewEnd"
        | "reopen"
        | "previewReopening"
        | "recover"
        | "recoverable"
        | "prepareDeletion"
      >
    >(),
  collectionHolders:
    service<
      Pick<
        Holders,
        | "report"
        | "list"
        | "keepsNoWithdrawn"
        | "admit"
        | "known"
        | "isCutOff"
        | "full"
        | "hasWithdrawals"
        | "custodyNeed"
        | "findsAttachments"
        | "admittedUnder"
      >
    >(),
  journalFixity: service<JournalFixity>(),
  relayedPeers: service<() => readonly RelayedPeer[]>(),
  unknownFiles: service<Pick<UnknownFiles, "list" | "importInto" | "dismiss">>(),
  restores: service<Pick<Restores, "begin" | "cancel" | "manual" | "requested" | "atStart">>(),
  reviews: service<Reviews>(),
  siteRuns: service<Pick<SiteRuns, "active" | "sites" | "crawlsInto" | "checkBrowser">>(),
  sources: service<SourceService>(),
  staffWatches: service<Watches>(),
  thumbnails: service<Pick<Thumbnails, "of">>(),
  /** Reads all stored files. */
  verify: service<(signal: AbortSignal) => Promise<Verification>>(),
  /** The URL of this archive's web pages. */
  webUrl: service<() => string>(),
  withdrawalRequests: service<{
    readonly received: Pick<ReceivedRequests, "all" | "decide">;
    readonly sent: Pick<SentRequests, "all" | "send" | "sendAll" | "recipients">;
  }>(),
};

/** What a promoted primary does about the members of earlier terms. */
export interface ReturningMembers {
  /** The term of this primary. */
  readonly term: number;
  /** Receives the edits that such a member has sent. */
  readonly onEdits: (member: string, edits: readonly Pick<Edit, "kind" | "key">[]) => void;
  /** Receives the name of a replica whenever it asks for new lines. */
  readonly onFollowing: (member: string) => void;
}
