/** The input of the status page, and the items that it is turned into. Pure. */
import type { SettingProblem } from "../../archive/settings/settings.ts";
import type { AdminStatus } from "../../contract/admin-api.ts";
import type { CopySummary } from "../../contract/copy-map.ts";
import type { FederationDocument, TrustDocument } from "../../contract/documents.ts";
import type { AdminDiscoveries, AdminPeers, AdminPolicies } from "../../contract/federation-reports.ts";
import type { IdentityExportState } from "../../contract/identity-export.ts";
import type { MirrorStatus } from "../../contract/mirror-status.ts";
import type { TransferProgress } from "../../contract/transfer-progress.ts";
import type { MirrorFiles } from "../../federation/sync/mirrors/mirror-source.ts";
import type { PolicyLine } from "../../federation/sync/report.ts";
import type { ConfigProblem } from "../../platform/config/config-problems.ts";
import type { Part } from "../../web/ui/html.ts";
import type { Catalog } from "../../web/ui/language.ts";
import type { CampaignList } from "../campaigns/listed.ts";
import type { CollectionOwner } from "../collection-settings/pages.ts";
import { de } from "./texts.de.ts";
import { en } from "./texts.en.ts";

export const STATE_TEXTS: Catalog<typeof en> = { en, de };

/** What the node reports about itself and the federation. */
export interface ArchiveState {
  readonly status: Pick<
    AdminStatus,
    | "nodeID"
    | "version"
    | "phase"
    | "message"
    | "certificate"
    | "delegationNotAfter"
    | "backup"
    | "objectStore"
    | "replayMode"
  >;
  readonly trust: Pick<TrustDocument, "mode" | "revoked"> | undefined;
  readonly federation: Pick<FederationDocument, "peers" | "discovery" | "policies"> | undefined;
  readonly peers: AdminPeers;
  readonly peerName: (nodeId: string) => string;
  readonly discoveries: AdminDiscoveries;
  readonly policies: AdminPolicies;
  readonly copies: readonly PolicyLine[];
  readonly transfers?: readonly TransferProgress[];
  readonly mirrors?: readonly MirrorWithFiles[];
  /** Hashes of the files that could not be repaired. */
  readonly damaged: readonly string[];
  readonly configProblems: readonly ConfigProblem[];
}

export interface MirrorWithFiles {
  readonly status: MirrorStatus;
  readonly files: MirrorFiles | undefined;
}

/** What describes peers and copies. */
export interface FederationState extends ArchiveState {
  readonly owner: CollectionOwner;
  /** Names of the collections of this archive. */
  readonly collections: readonly string[];
  /** Of all collections. */
  readonly copySummaries: readonly CopySummary[];
}

export interface StatePage extends FederationState {
  /** The first of `damaged`. */
  readonly damagedFiles: readonly DamagedFile[];
  readonly undecidedRequests: number;
  /** Names or seeds of configured and scheduled crawls whose last run captured nothing. */
  readonly failedCrawls: readonly string[];
  readonly campaigns?: CampaignList;
  /** Names of saved site logins. */
  readonly unusableSessions: readonly string[];
  /** Withdrawals whose stored dates are impossible or ambiguous. */
  readonly misdatedWithdrawals: readonly { readonly collection: string; readonly address: string }[];
  /** Entries of the settings model that are invalid. */
  readonly settingProblems: readonly SettingProblem[];
  readonly identityExport?: IdentityExportState;
  readonly nowMs: number;
}

export interface DamagedFile {
  readonly hash: string;
  readonly filename: string | undefined;
  readonly isMissing: boolean;
  readonly collections: readonly string[];
}

/** One peer, copy, file, backup or certificate. */
export interface StateItem {
  readonly name: string;
  /** The page on which it is changed. */
  readonly path?: string | undefined;
  readonly state: string;
  /** `waiting`: it resolves without help, or is intended. `attention`: it needs action. */
  readonly level: "good" | "waiting" | "attention";
  /** For `attention`: nothing has failed, and no file is at risk. */
  readonly isWarning?: boolean;
  readonly facts?: readonly Part[];
  readonly reason?: Part;
  readonly nextStep?: Part;
  /** Carries out or helps with the next step. */
  readonly command?: string | undefined;
}
