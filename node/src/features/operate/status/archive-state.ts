/** The input of the status page, and the items that it is turned into. Pure. */

import type { ConfiguredFolders } from "../../../buckets/configured-folders.ts";
import type { AdminStatus } from "../../../contract/admin/admin-api.ts";
import type { ProblemCode } from "../../../contract/admin/archive-problems.ts";
import type { FederationDocument, TrustDocument } from "../../../contract/documents/documents.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import type { AdminDiscoveries, AdminPeers, AdminPolicies } from "../../../contract/reports/federation-reports.ts";
import type { MirrorStatus } from "../../../contract/reports/mirror-status.ts";
import type { TransferProgress } from "../../../contract/reports/transfer-progress.ts";
import type { MirrorFiles } from "../../../federation/sync/mirrors/mirror-source.ts";
import type { PolicyLine } from "../../../federation/sync/report.ts";
import type { TextBacklog } from "../../../model/search/text-backlog.ts";
import type { ConfigProblem } from "../../../platform/config/config-problems.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";

export const STATE_TEXTS = catalog("status");

/** What the node reports about itself and the federation. */
export interface ArchiveState {
  readonly status: Pick<
    AdminStatus,
    | "nodeID"
    | "version"
    | "phase"
    | "certificate"
    | "delegationNotAfter"
    | "backup"
    | "objectStore"
    | "replayMode"
    | "lowVolumeBytes"
  >;
  readonly trust: Pick<TrustDocument, "mode" | "revoked"> | undefined;
  readonly federation: Pick<FederationDocument, "peers" | "discovery" | "policies"> | undefined;
  readonly peers: AdminPeers;
  readonly peerName: (nodeId: string) => string;
  readonly discoveries: AdminDiscoveries;
  readonly policies: AdminPolicies;
  /** Hashes of the files that could not be repaired. */
  readonly damaged: readonly string[];
  readonly textBacklog?: TextBacklog | undefined;
  /** The end of the last complete fixity pass, in epoch milliseconds. */
  readonly fixityCompletedMs?: number | undefined;
  readonly configProblems: readonly ConfigProblem[];
}

export interface MirrorWithFiles {
  readonly status: MirrorStatus;
  readonly files: MirrorFiles | undefined;
}

/** What describes peers and copies. */
export interface FederationState extends ArchiveState {
  readonly owner: CollectionOwner;
  readonly folders?: ConfiguredFolders | undefined;
  /** Names of the collections of this archive. */
  readonly collections: readonly string[];
  /** Of all collections. */
  readonly copySummaries: readonly CopySummary[];
  readonly copies?: readonly PolicyLine[];
  readonly transfers?: readonly TransferProgress[];
  readonly nowMs: number;
}

export interface Damage {
  readonly count: number;
  /** The first of them. */
  readonly files: readonly DamagedFile[];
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
  /** For pages, if `name` has the stored name of a collection. */
  readonly label?: Html;
  /** The collection that it concerns, if there is just one. */
  readonly collection?: string;
  /** The same for all problems with one cause. See `cause-items.ts`. */
  readonly origin?: string | undefined;
  /** The page on which it is changed. */
  readonly path?: string | undefined;
  readonly state: string;
  /** `waiting`: it resolves without help, or is intended. What needs action has the code of its problem. */
  readonly level: "good" | "waiting" | ProblemCode;
  readonly facts?: readonly Part[];
  readonly reason?: Part;
  /** Subject and cause for readers who are no administrators, where the code alone does not decide what they may see. */
  readonly sharedText?: string;
  readonly nextStep?: Part;
  /** Carries out or helps with the next step. */
  readonly command?: string | undefined;
  /** Shown separately, so that nobody pastes both. */
  readonly alternativeCommand?: string | undefined;
  /** For a problem that has its own event. It is sent once for each key. */
  readonly notice?:
    | {
        readonly event: "backup-failed" | "peer-unreachable" | "consent-needed" | "problem";
        readonly key: string;
        readonly text: string;
      }
    | undefined;
}

export const isProblem = (level: StateItem["level"]): level is ProblemCode => level !== "good" && level !== "waiting";

/** A next step that is taken on another page. */
export const stepAt = (path: string, text: string): Html => html`<a href="${path}">${text}</a>`;
