/**
 * Keeps what a read replica knows of files that stay in place in line with the primary. Moves, losses and copies are not
 * in the journal, so the replica compares all places from time to time, and sooner when it cannot read a file.
 */
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import type { InPlaceFiles } from "../locations/in-place/in-place-files.ts";
import {
  adoptPlaces,
  asUnread,
  placedHashes,
  placesToShare,
  type SharedPlace,
} from "../locations/in-place/shared-places.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import type { PlaceSource, Primary } from "./primary.ts";
import { repairFromMember } from "./repair-from-member.ts";

interface Parts {
  readonly primary: PlaceSource & Pick<Primary, "file">;
  readonly inPlace: InPlaceFiles;
  readonly stored: Pick<StoredFiles, "check" | "repair" | "sizeOf">;
  readonly blobs: Pick<BlobStore, "checkRoom" | "receive" | "locations">;
  /** Whether the replica has applied the primary's whole journal. */
  readonly isCurrent: () => boolean;
  readonly logger: Pick<Logger, "warn" | "debug">;
}

const PAGE = 500;
/** A slower answer was delayed by something else, such as the primary's start, and must not prolong the pause. */
const MAX_PAGE_MS = 250;
const MIN_PAUSE_MS = 5_000;
/** Multiples of the time that a comparison takes: until the next one, and until a reader can cause one. */
const PAUSE_FACTORS = { routine: 100, forReader: 10 };

export function followPlaces(parts: Parts): Component {
  let last = { endedMs: 0, tookMs: 0 };
  let unsubscribe = (): void => {};
  const scheduler = new Scheduler({
    schedule: { intervalMs: MIN_PAUSE_MS },
    countsFromEnd: true,
    run: async (signal) => {
      if (Date.now() < last.endedMs + last.tookMs * PAUSE_FACTORS[isWanted ? "forReader" : "routine"]) return undefined;
      isWanted = false;
      const tookMs = await comparePlaces(parts, signal);
      last = { endedMs: Date.now(), tookMs };
      return undefined;
    },
    // The follower reports a primary that cannot be reached.
    onError: (err) => {
      parts.logger.debug({ err }, "cannot compare the places of files with the primary");
      return undefined;
    },
  });
  let isWanted = false;
  return {
    name: "places of files",
    start: async () => {
      unsubscribe = parts.inPlace.onUnavailable(() => {
        isWanted = true;
      });
      scheduler.start();
    },
    stop: async () => {
      unsubscribe();
      await scheduler.stop();
    },
  };
}

/** @returns how long the primary took, without the transfer of files, milliseconds */
async function comparePlaces(parts: Parts, signal: AbortSignal): Promise<number> {
  const { primary, inPlace } = parts;
  let tookMs = 0;
  for (
    let hashes = placedHashes(inPlace, "", PAGE);
    hashes.length > 0;
    hashes = placedHashes(inPlace, hashes.at(-1) ?? "", PAGE)
  ) {
    const beganMs = performance.now();
    const { places, copied } = await primary.places(hashes, signal);
    for (const [hash, known] of Object.entries(places)) refresh(parts, hash, known);
    tookMs += Math.min(MAX_PAGE_MS, performance.now() - beganMs);
    for (const hash of copied) await takeCopy(parts, hash, signal);
  }
  return tookMs;
}

function refresh({ inPlace, isCurrent }: Parts, hash: string, known: readonly SharedPlace[]): void {
  // It may have been withdrawn meanwhile.
  if (placesToShare(inPlace, hash).length > 0) adoptPlaces(inPlace, hash, isCurrent() ? known : asUnread(known));
}

/** The primary has its own copy now, so the source may go away. */
async function takeCopy(parts: Parts, hash: string, signal: AbortSignal): Promise<void> {
  try {
    const size = await parts.stored.sizeOf(hash, signal);
    if (size !== undefined) await repairFromMember(parts, parts.primary, { hash, size }, signal);
  } catch (err) {
    signal.throwIfAborted();
    parts.logger.warn({ err, hash }, "cannot copy a file that the primary has copied from its source; will retry");
  }
}
