/** Fetches single files that are known from the reports of a campaign or from the copy map, and not from a peer's list. */
import { mkdir } from "node:fs/promises";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { NEVER_MS } from "../wanted/calls.ts";
import type { ItemFetch, ItemOutcome, ItemRequest } from "./item-fetch.ts";

export interface ReportedFileRequest extends Pick<ItemRequest, "take"> {
  readonly peer: string;
  /** The local name. */
  readonly collection: string;
  readonly hash: string;
  /** No more bytes are read. */
  readonly size: number;
  /** The id of the campaign. Absent: an administrator has asked for the file, so damaged records are accepted. */
  readonly campaign?: string;
  /** See `ItemRequest`. */
  readonly isRecovered?: boolean;
  /** Checked before the file is stored. */
  readonly mayStore: () => boolean;
}

export type FetchOutcome =
  | { readonly kind: "held" | "withdrawn" }
  /** The file is being fetched already, or the signal has aborted. */
  | { readonly kind: "later" }
  /** `isFinal`: every holder would send the same bytes. */
  | { readonly kind: "failed"; readonly error: unknown; readonly isFinal: boolean };

export interface ReportedFilesParts {
  readonly items: Pick<ItemFetch, "fetch">;
  /** The folder of the part files. */
  readonly folder: string;
  readonly maxBytes: number;
  readonly throttle: Pick<Throttle, "pass">;
  /** False for a peer that is suspended or banned. */
  readonly mayAsk: (peer: string) => boolean;
}

/** Whoever reported the file may be hostile, so it is stored only if all its records match their digests. */
export async function fetchReportedFile(
  { items, folder, maxBytes, throttle, mayAsk }: ReportedFilesParts,
  { peer, collection, hash, size, campaign, isRecovered, mayStore, take }: ReportedFileRequest,
  signal: AbortSignal,
): Promise<FetchOutcome> {
  if (!mayAsk(peer)) {
    const error = new PeerError("NOT_TRUSTED", { nodeId: peer, reason: "it is suspended or banned" });
    return { kind: "failed", error, isFinal: false };
  }
  await mkdir(folder, { recursive: true });
  const isRepair = campaign === undefined;
  const request = {
    peer,
    collection,
    policy: { name: isRepair ? "copies/fetch" : `campaign/${campaign}`, onlySound: !isRepair },
    // The size is only a limit. Another participant may have reported it, so the peer is not to blame if it is wrong.
    item: { hash, size: undefined, filename: undefined, reason: "queued", failures: 0, dueMs: 0, listedBy: 1 },
    origin: isRepair
      ? ({ kind: "peer", peer, via: "repair" } as const)
      : ({ kind: "peer", peer, via: "campaign", campaign } as const),
    maxBytes: Math.min(size, maxBytes),
    isRecovered,
    mayStore,
    take,
    throttle,
    progress: () => undefined,
  } as const;
  return outcomeOf(await items.fetch(request, () => undefined, signal));
}

function outcomeOf(outcome: ItemOutcome): FetchOutcome {
  if (outcome.kind !== "failed") return { kind: outcome.kind === "unwanted" ? "withdrawn" : outcome.kind };
  // A holder that announces more than the reported size says nothing about the other holders.
  const isFinal = outcome.dueMs === NEVER_MS && outcome.reason !== "too-large";
  return { kind: "failed", error: outcome.error, isFinal };
}
