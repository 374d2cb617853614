/**
 * Announces new files to peers so that they can fetch them immediately. Policies that announce
 * select the peers and collections. Mirrors announce to the other holders. Each peer decides for itself whether to fetch.
 */

import type { HoldingQueries } from "../../../archive/archive.ts";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import type { SyncTarget } from "../../../contract/reports/federation-reports.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { missingReasonOf, retryAfterMsOf, statusError } from "../errors.ts";
import { PEER_RETRY } from "../limits/backoff.ts";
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
  readonly logger: Pick<Logger, "info">;
}

/** Files added within this time are batched into one announcement. */
const BATCH_DELAY_MS = 500;
const TIMEOUT_MS = 30_000;

export class Announcements implements PolicyRunner {
  readonly #parts: AnnouncementsParts;
  #policies: readonly PolicyEntry[] = [];
  /** By `targetKey`. */
  readonly #running = new KeyedTasks<Announcement>({ run: (one, signal) => one.run(signal), retry: PEER_RETRY });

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
      this.#running.start(key, versions.get(key) ?? "", new Announcement(one, this.#parts));
    }
  }

  /** New files do not end the backoff after a failure. */
  filesChanged(): void {
    this.#running.add((one) => !one.isFailing, BATCH_DELAY_MS);
  }

  stop(): Promise<void> {
    return this.#running.stop();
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
  /** The catalog's next change, as of the last run that succeeded. */
  #syncedUntil: Promise<void> | undefined;

  constructor(planned: PlannedTarget, parts: AnnouncementsParts) {
    this.planned = planned;
    this.#parts = parts;
  }

  readonly report = (): SyncTarget => {
    const { peer, collection } = this.planned;
    return { peer, collection, ...this.#state, isAnnouncement: true };
  };

  get isFailing(): boolean {
    return this.#state.state === "Failed";
  }

  async run(signal: AbortSignal): Promise<Requeue> {
    const { holdings } = this.#parts;
    const until = holdings.nextChange();
    if (until === this.#syncedUntil) return undefined;
    try {
      await this.#announceNewFiles(signal);
      this.#state = { state: "Synced" };
      this.#syncedUntil = until;
      return until === holdings.nextChange() ? undefined : BATCH_DELAY_MS;
    } catch (error) {
      if (signal.aborted) return undefined;
      this.#state = { state: "Failed", reason: missingReasonOf(error) };
      this.#log(error);
      await background.pause(retryAfterMsOf(error), { signal });
      return "retry";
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
    for (let isMore = true; isMore;) {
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
