/** What the pages, the API and the commands of the copy map are given. */
import type { Incident } from "../../../archive/integrity/incident-log.ts";
import type { CopyMap } from "../../../contract/reports/copy-map.ts";
import type { TransferProgress } from "../../../contract/reports/transfer-progress.ts";
import type { CopyMapService } from "../../../federation/copy-map/copy-map-service.ts";
import type { ReportSigner } from "../../../protocol/report-signature.ts";

export interface CollectionCopies extends CopyMap {
  /** What this archive is copying into the collection. */
  readonly transfers: readonly TransferProgress[];
}

/** The archive that issues reports. */
interface ReportIssuer extends ReportSigner {
  readonly nodeId: string;
  readonly version: string;
}

export interface CopyService extends Pick<CopyMapService, "summaries" | "keepersOf" | "file" | "files" | "verify"> {
  readonly map: (collection: string, signal: AbortSignal) => Promise<CollectionCopies | undefined>;
  /** Adds a file that other holders list to an own collection. @returns why that failed; `undefined` if it is here now */
  readonly fetch: (collection: string, hash: string, signal: AbortSignal) => Promise<string | undefined>;
  /** Damage and repairs at this archive, newest first. */
  readonly incidents: (collection: string, signal: AbortSignal) => AsyncIterable<Incident>;
  readonly issuer: () => ReportIssuer;
}
