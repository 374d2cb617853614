/** The services that the routes for copying files need. */
import type { FastifyInstance } from "fastify";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { BlobContents, HoldingQueries } from "../../../archive/archive.ts";
import type { Caller } from "../../../archive/caller.ts";
import type { PolicyCopies } from "../../../archive/copies/policy-copies.ts";
import type { FileIndexService } from "../../../archive/services/file-index.ts";
import type { FileSelectionService } from "../../../archive/services/file-selection.ts";
import type { PageWithdrawalService, WithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import type { PartialFile } from "../../../federation/sync/pieces/partial-files.ts";
import type { Sources } from "../../../federation/sync/sources/create-sources.ts";
import type { SignedPieceList } from "../../../protocol/piece-list.ts";
import type { UntrustedLimits } from "../../../web/limits/untrusted-slots.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";

/** Accepts the files that a peer offers, if a policy of this node wants them. */
export interface OfferService {
  /** Those of the offered files that this node will fetch from the peer. */
  offered(
    peer: string,
    offer: { readonly collection: string; readonly hashes: readonly string[] },
    signal: AbortSignal,
  ): Promise<readonly string[]>;
}

/** Compares what a caller has of a collection with what is here. */
export interface ReconcileService {
  /** `answer` is absent if the message is invalid. */
  compare(
    collection: string,
    message: Uint8Array,
    signal: AbortSignal,
  ): Promise<{
    readonly answer: { readonly message: Uint8Array; readonly cpuMs: number } | undefined;
    /** Position in the list of changes after everything that was compared. */
    readonly place: { readonly epoch: string; readonly sequence: number };
  }>;
}

/** Signs the piece lists of stored files. */
export interface PieceListSigner {
  /** @returns `damaged`: the stored file no longer matches its hash; `busy`: the list is not ready yet */
  pieceList(file: { readonly hash: string; readonly size: number }): Promise<SignedPieceList | "damaged" | "busy">;
}

/** Knows which peers the restrictions of this archive keep from copying. */
export interface StoppedPeersService {
  readonly listed: (caller: Caller, collection: string) => void;
  readonly notified: (caller: Caller, collections: readonly string[]) => void;
  readonly withheldFrom: (caller: Caller) => readonly string[];
}

/** Counts what peers download. */
export interface SentFiles {
  blob(): void;
  bytes(count: number): void;
}

export interface SyncRoutesOptions {
  readonly holdings: HoldingQueries;
  readonly contents: BlobContents;
  readonly fileSelection: FileSelectionService;
  readonly fileIndex: FileIndexService;
  readonly access: AccessPolicy;
  readonly policyCopies: PolicyCopies;
  /** Absent: the node names no sources. */
  readonly sources?: Pick<Sources, "follower" | "holders" | "statements" | "withheld">;
  readonly withdrawnPages: PageWithdrawalService;
  readonly withdrawals: Pick<WithdrawalService, "withdrawnAt">;
  readonly callerOf: CallerOf;
  /** In private mode lists are for trusted peers only. */
  readonly isPrivate: () => boolean;
  /** Whether the node keeps files for others at all. */
  readonly hasStore: boolean;
  readonly offers: OfferService;
  readonly comparing: ReconcileService;
  readonly vouching: PieceListSigner;
  readonly partial: { readonly get: (hash: string) => PartialFile | undefined };
  readonly sent: SentFiles;
  /** Whether the collection is a mirror that does not copy the files that are assigned to it. */
  readonly isPartial?: (collection: string) => boolean;
  readonly stopped?: StoppedPeersService;
  readonly untrusted: UntrustedLimits;
  /** Throttles the bytes of a response to the bandwidth limit for peers; absent: unlimited. */
  readonly slowed?: (bytes: AsyncIterable<Uint8Array>, signal: AbortSignal) => AsyncIterable<Uint8Array>;
}

/** Notes for the records of takedowns that a policy or a plain peer gets files. @param caller - see `asDownloader` */
export async function noteHolder(caller: Caller, collections: Iterable<string>, options: SyncRoutesOptions) {
  if (caller.kind !== "peer" || caller.forgetsSource) return;
  for (const collection of new Set(collections)) await options.sources?.holders.note(caller, collection);
}

/** Rejects all requests of a scope if the node lacks the `store` capability. */
export function requireStore(app: FastifyInstance, { hasStore }: Pick<SyncRoutesOptions, "hasStore">): void {
  app.addHook("onRequest", async () => {
    if (!hasStore) throw new HttpProblem("feature-unsupported", "this node lacks the capability store");
  });
}
