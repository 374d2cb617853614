/** The services that only the primary has. A feature that creates one adds it to this interface in its `index.ts`. */

import type { FastifyRequest } from "fastify";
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
import type { AnyOperation } from "../operations/operation.ts";
import type { ReportReaders } from "../operations/report-readers.ts";
import type { LastingWarnings } from "../platform/lifecycle/lasting-warnings.ts";
import type { PerformServices } from "../web/requests/perform.ts";
import type { CollectionOwner } from "./curate/collection-settings/pages.ts";
import type { CopyRemovals } from "./federate/copies/copy-removals.ts";
import type { CopyService } from "./federate/copies/service.ts";
import type { DecisionList } from "./operate/decisions/decision-list.ts";
import type { ArchiveState } from "./operate/status/archive-state.ts";
import type { ProblemList } from "./operate/status/problem-list.ts";

/** An operation, and the services of its feature. */
export interface FoundOperation {
  readonly operation: AnyOperation<PerformServices>;
  readonly needs: PerformServices;
}

export interface PrimaryServices {
  /** @param name - of any operation, or of its preview */
  readonly findOperation: (name: string) => Promise<FoundOperation | undefined>;
  /** Of all features. @param request - of a page. Without it, the texts are for programs. */
  readonly readDecisions: (request?: FastifyRequest) => Promise<DecisionList>;
  readonly archiveState: () => ArchiveState;
  /** Absent if no destination is configured. */
  readonly backups: BackupsOnDemand | undefined;
  readonly drills: Pick<Drills, "begin" | "progress"> | undefined;
  readonly writeFolderLists: WriteFolderLists;
  readonly changes: AuditLogService & Pick<AuditLog, "page">;
  /** Absent if the archive has one process. */
  readonly confirmations: Pick<Confirmations, "standing" | "override"> | undefined;
  readonly copies: CopyService;
  readonly copyRemovals: Pick<CopyRemovals, "assess" | "during">;
  readonly folders: ConfiguredFolders;
  readonly crawls: CrawlLifecycle;
  readonly erasures: Erasures;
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
  readonly freeableBytes: Sync["keeping"]["freeableBytes"];
  readonly freed: Sync["keeping"]["freed"];
  readonly identityExports: IdentityExports;
  readonly invitations: Invitations;
  readonly isInObjectStore: (hash: string, signal: AbortSignal) => Promise<boolean>;
  readonly isTrusted: (nodeId: string) => boolean;
  readonly lastingWarnings: LastingWarnings;
  readonly mirrorFiles: Sync["mirrors"]["filesOf"];
  readonly mirrors: Mirrors;
  readonly nameConflictOf: NameCheck;
  readonly otherArchives: OtherArchiveClients;
  readonly owner: CollectionOwner;
  readonly partialUploads: PartialUploads;
  readonly policyProgress: Pick<Sync, "list" | "policies" | "sources" | "stopped" | "transfers">;
  readonly problems: Pick<ProblemList, "read">;
  readonly readers: ReportReaders;
  readonly recovery: Pick<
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
  >;
  readonly collectionHolders: Pick<
    Holders,
    | "plain"
    | "isPlain"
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
  >;
  readonly journalFixity: JournalFixity;
  readonly relayedPeers: () => readonly RelayedPeer[];
  readonly unknownFiles: Pick<UnknownFiles, "list" | "importInto" | "dismiss">;
  readonly restores: Pick<Restores, "begin" | "cancel" | "manual" | "requested" | "atStart">;
  readonly siteRuns: Pick<SiteRuns, "active" | "sites" | "crawlsInto" | "checkBrowser" | "trials">;
  /** Reads all stored files. */
  readonly verify: (signal: AbortSignal) => Promise<Verification>;
  /** The URL of this archive's web pages. */
  readonly webUrl: () => string;
  readonly withdrawalRequests: {
    readonly received: Pick<ReceivedRequests, "all" | "decide">;
    readonly sent: Pick<SentRequests, "all" | "send" | "sendAll" | "recipients">;
  };
}

/** What a promoted primary does about the members of earlier terms. */
export interface ReturningMembers {
  /** The term of this primary. */
  readonly term: number;
  /** Receives the edits that such a member has sent. */
  readonly onEdits: (member: string, edits: readonly Pick<Edit, "kind" | "key">[]) => void;
  /** Receives the name of a replica whenever it asks for new lines. */
  readonly onFollowing: (member: string) => void;
}
