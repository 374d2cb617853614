/**
 * Announces new files to peers so that they can fetch them immediately. Policies that announce
 * select the peers and collections. Mirrors announce to the other holders. Each peer decides for itself whether to fetch.
 */
import type { HoldingQueries } from "../../../archive/archive.ts";
import type { PolicyEntry } from "../../../contract/documents.ts";
import type { SyncTarget } from "../../../contract/federation-reports.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { missingReasonOf, retryAfterMsOf, statusError } from "../errors.ts";
import { peerRetryMs } from "../limits/backoff.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import { KeyedTasks } from "./keyed-tasks.ts";
import { type PlanInput, type PlannedTarget, planTargets, targetKey, targetVersions } from "./plan.ts";
import type { PolicyRunner } from "./policy-follower.ts";

export interface AnnouncementsParts {
  readonly calls: Pick<PeerCalls, "json">;
  readonly lists: Pick<PeerLists, "collections">;
  readonly holdings: Pick<HoldingQueries, "changes" | "lastSequence" | "nextChange">;
  /** Names of the collections whose files trusted peers may copy. */
  readonly shared: () => readonly string[];
  readonly mayCopy: (peer: string, collection: string) => boolean;
  /** Called with the number of files announced to a peer. */
  readonly announced: (files: number) => void;
  readonly random: () => number;
  readonly logger: Pick<Logger, "info">;
}

/** Files added within this time are batched into one announcement. */
const BATCH_DELAY_MS = 500;
const TIMEOUT_MS = 30_000;

export class Announcements implements PolicyRunner {
  readonly #parts: AnnouncementsParts;
  #policies: readonly PolicyEntry[] = [];
  /** By `targetKey`. */
  readonly #running = new KeyedTasks<Announcement>();

  constructor(parts: AnnouncementsParts) {
    this.#parts = parts;
  }

  get policies(): readonly PolicyEntry[] {
    return this.#policies;
  }

  get targets(): readonly Announcement[] {
    return this.#running.values;
  }

  async follow(plan: PlanInput): Promise<void> {
    const planned = planTargets(plan).filter((target) => mayAnnounce(target, this.#parts));
    const versions = targetVersions(planned, plan);
    await this.#running.keepOnly(versions);
    this.#policies = plan.document.policies;
    for (const one of planned) {
      const key = targetKey(one.peer, one.collection);
      if (this.#running.get(key) !== undefined) continue;
      const target = new Announcement(one, this.#parts);
      this.#running.start(key, versions.get(key) ?? "", target, (signal) => target.run(signal));
    }
  }

  stop(): Promise<void> {
    return this.#running.keepOnly();
  }
}

function mayAnnounce({ peer, collection, mirror }: PlannedTarget, { shared, mayCopy }: AnnouncementsParts): boolean {
  return mirror === undefined ? shared().includes(collection) : !mirror.isOwner && mayCopy(peer, collection);
}

/** Announces the files of one collection to one peer. */
class Announcement {
  readonly planned: PlannedTarget;
  readonly #parts: AnnouncementsParts;
  #state: Pick<SyncTarget, "state" | "reason"> = { state: "Pending" };
  /** Sequence number of the newest file when this target started. */
  #initialSequence: number | undefined;
  /** Sequence number of the last announced file. */
  #cursor: number | undefined;

  constructor(planned: PlannedTarget, parts: AnnouncementsParts) {
    this.planned = planned;
    this.#parts = parts;
  }

  readonly report = (): SyncTarget => {
    const { peer, collection } = this.planned;
    return { peer, collection, ...this.#state, isAnnouncement: true };
  };

  async run(signal: AbortSignal): Promise<void> {
    const { holdings, random } = this.#parts;
    for (let failures = 0; !signal.aborted; ) {
      const changed = holdings.nextChange();
      try {
        await this.#announceNewFiles(signal);
        this.#state = { state: "Synced" };
        failures = 0;
        await unlessAborted(changed, signal);
        await background.pause(BATCH_DELAY_MS, { signal });
      } catch (error) {
        if (signal.aborted) return;
        failures += 1;
        this.#state = { state: "Failed", reason: missingReasonOf(error) };
        this.#log(error);
        const waitMs = Math.max(peerRetryMs({ failures, random }), retryAfterMsOf(error));
        await background.pause(waitMs, { signal }).catch(() => undefined);
      }
    }
  }

  #log(error: unknown): void {
    const { peer, collection, mirror } = this.planned;
    // The holders of a mirror need not trust each other.
    if (mirror !== undefined && missingReasonOf(error) === "refused") return;
    this.#parts.logger.info({ err: error, peer, collection }, "could not announce new files to a peer; will retry");
  }

  async #announceNewFiles(signal: AbortSignal): Promise<void> {
    const { holdings } = this.#parts;
    const { collection } = this.planned;
    let cursor = this.#cursor ?? (await this.#initialCursor(signal));
    for (let isMore = true; isMore; ) {
      const page = await holdings.changes(collection, { after: cursor, limit: SYNC_LIMITS.items }, signal);
      // A restriction applies at once, before the new plan stops this target.
      if (page.blobs === undefined || !mayAnnounce(this.planned, this.#parts)) return;
      if (page.blobs.length > 0)
        await this.#announce(
          page.blobs.map(({ hash }) => hash),
          signal,
        );
      cursor = page.next;
      isMore = page.more;
      this.#cursor = cursor;
    }
  }

  /**
   * A peer that reads change feeds finds older files itself. One that supports only the original protocol is sent all
   * hashes.
   */
  async #initialCursor(signal: AbortSignal): Promise<number> {
    this.#initialSequence ??= await this.#parts.holdings.lastSequence(signal);
    if (this.planned.mirror !== undefined) return this.#initialSequence;
    const hasLists = (await this.#parts.lists.collections(this.planned.peer)) !== undefined;
    return hasLists ? this.#initialSequence : 0;
  }

  async #announce(have: readonly string[], signal: AbortSignal): Promise<void> {
    const { peer, collection } = this.planned;
    const { status, headers } = await this.#parts.calls.json(
      peer,
      { method: "POST", path: "/sync", body: { collection, have } },
      { maxBytes: SYNC_LIMITS.requestBytes, signal: anySignal([signal, AbortSignal.timeout(TIMEOUT_MS)]) },
    );
    if (status !== 200) throw statusError(status, headers["retry-after"]);
    this.#parts.announced(have.length);
  }
}
