/** Runs the erasures of pages in the background, and reports their status. Runs only on the primary. */

import { messageOf } from "../../contract/coded-error.ts";
import { ERASURE_WAITS, type ErasureObstacle, type ErasureStatus } from "../../model/takedowns/page-erasure.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import { ErasurePass, type Findings, type PassParts } from "./erasure-pass.ts";
import { type Erasure, type ErasureName, type ErasureStore, erasureKey } from "./erasure-store.ts";
import { ErasureError } from "./errors.ts";
import { returnOriginals } from "./file-steps.ts";

interface ErasureParts extends PassParts {
  /** Resolves when the next file is stored or withdrawn. */
  readonly nextChange: () => Promise<void>;
  /** Registers a listener that is called when the list of unknown files in the object store changes. */
  readonly onUnknownFiles: (listener: () => void) => void;
}

/**
 * The delay between a request to erase a page and the start of the work. Further requests within this time are handled in the
 * same round, so that a file with several of the pages is rewritten only once.
 */
const GATHER_MS = 2_000;
const MAX_POLL_MS = 60_000;
const STALLED_MS = 3_600_000;

/** The object store may have files that the archive has never seen. That does not undo an earlier completion, but puts it in doubt. */
const UNSEEN: ReadonlySet<ErasureObstacle["kind"]> = new Set(["unmerged", "unknown-files", "deletions"]);
/** The reasons for an incomplete erasure that need no action on the erasure itself. With only these, it has the state `waiting`. */
const PASSING: ReadonlySet<ErasureObstacle["kind"]> = new Set([
  ...ERASURE_WAITS,
  "index",
  "text",
  "object-store",
  "unread",
  ...UNSEEN,
]);
/** The reasons for an incomplete erasure that are reported as a problem at once. Most others are reported after `STALLED_MS`. */
const URGENT: ReadonlySet<ErasureObstacle["kind"]> = new Set([
  "damaged",
  "failed",
  "unconfirmed",
  "unattributed",
  "other-history",
  "spare-volume",
]);

/**
 * The reasons for an incomplete erasure that never make it count as stalled, however long they last. `mirror`: a mirror has the
 * page, and only its owner can change that. `copy-missing`: a rewritten file was lost, which is reported as a separate problem.
 * `unread`: reading a large collection takes days.
 */
const UNREPORTED: ReadonlySet<ErasureObstacle["kind"]> = new Set(["mirror", "copy-missing", "unread"]);

export class Erasures implements Component {
  readonly name = "erasures";
  readonly #parts: ErasureParts;
  readonly #store: ErasureStore;
  readonly #pass: ErasurePass;
  readonly #scheduler = new Scheduler({
    schedule: {},
    run: (signal) => this.#run(signal),
    onError: (err) => {
      this.#parts.logger.warn({ err }, "could not continue the erasure of pages; will retry");
      const failed = [{ kind: "failed", subject: messageOf(err) }] as const;
      for (const one of this.#store.all().filter(this.#store.isActive)) this.#findings.set(erasureKey(one), failed);
      return MAX_POLL_MS;
    },
  });
  #findings: Findings = new Map();
  /**
   * The `erasureKey`s of the erasures that the last pass (round of work) has checked. Only these are reported as complete. The
   * stored `completedAt` is not enough, because a restore may since have brought back a file with the page.
   */
  #checked: ReadonlySet<string> = new Set();
  /** For each incomplete erasure, when this process first found it incomplete, in epoch milliseconds. */
  #openSince: ReadonlyMap<string, number> = new Map();
  #pollMs = GATHER_MS;
  #isWatching = false;
  #gathering = 0;

  constructor(parts: ErasureParts) {
    this.#parts = parts;
    this.#store = parts.services.erasureStore;
    this.#pass = new ErasurePass(parts);
  }

  async start(): Promise<void> {
    this.#store.onChange(() => this.#wake());
    this.#parts.onUnknownFiles(() => this.#wake());
    this.#scheduler.start();
    this.#wake();
  }

  stop(): Promise<void> {
    return this.#scheduler.stop();
  }

  /** Requests the erasure of a page that is already withdrawn. The request is on disk when the promise resolves. */
  async request(erasure: Omit<Erasure, "requestedAt">): Promise<ErasureStatus> {
    const obstacles = this.#findings.get(erasureKey(erasure)) ?? [];
    const before = this.#store.isActive(erasure) ? this.#store.get(erasure) : undefined;
    const named = (kind: ErasureObstacle["kind"], earlier: readonly string[] = []) => [
      ...new Set([...earlier, ...obstacles.filter((one) => one.kind === kind).flatMap(({ hash }) => hash ?? [])]),
    ];
    const [reviewed, confirmed] = [named("unattributed", before?.reviewed), named("unconfirmed", before?.confirmed)];
    if (before !== undefined) await returnOriginals(this.#parts, before);
    await this.#store.request({
      ...erasure,
      ...(reviewed.length > 0 && { reviewed }),
      ...(confirmed.length > 0 && { confirmed }),
      withAttached: true,
      requestedAt: new Date().toISOString(),
    });
    this.#pass.retryFailures();
    return this.status(erasure);
  }

  /**
   * Keeps new rounds of erasure work from starting until the result is disposed. Use this around several requests, so that a
   * file with several of the pages is rewritten only once.
   */
  gather(): Disposable {
    this.#gathering += 1;
    return {
      [Symbol.dispose]: () => {
        this.#gathering -= 1;
      },
    };
  }

  async skipHolders(name: ErasureName): Promise<ErasureStatus> {
    await this.#store.update(name, (stored) => ({ ...stored, skipsHolders: true }));
    return this.status(name);
  }

  /** The status of each erasure, newest request first. @param collection - lists only its erasures; if absent, those of all */
  list(collection?: string): readonly ErasureStatus[] {
    const own = this.#store.all().filter((one) => collection === undefined || one.collection === collection);
    const rewrites = this.#store.rewrites();
    return own.map((one) => this.status(one, rewrites)).sort((a, b) => b.requestedAt.localeCompare(a.requestedAt));
  }

  /** @throws {ErasureError} `ERASURE_UNKNOWN` */
  status(name: ErasureName, rewrites = this.#store.rewrites()): ErasureStatus {
    const erasure = this.#store.get(name);
    if (erasure === undefined) throw new ErasureError("ERASURE_UNKNOWN", { collection: name.collection });
    const {
      isEnded: _isEnded,
      withAttached: _withAttached,
      reviewed: _reviewed,
      confirmed: _confirmed,
      needsConfirmation: _needsConfirmation,
      completedAt,
      ...request
    } = erasure;
    const key = erasureKey(name);
    const state = this.#stateOf(erasure);
    const obstacles = state === "ended" ? [] : (this.#findings.get(key) ?? []);
    const isOverdue = completedAt === undefined && Date.now() - (this.#openSince.get(key) ?? Date.now()) >= STALLED_MS;
    return {
      ...request,
      state,
      ...(state === "complete" && { completedAt }),
      isStalled: obstacles.some(({ kind }) => URGENT.has(kind) || (isOverdue && !UNREPORTED.has(kind))),
      files: rewrites
        .filter(({ erasures }) => erasures.includes(name.id))
        .filter(({ collection }) => this.#parts.services.trials.parentOf(collection) === name.collection)
        .map(({ hash, filename, copy, records, takenDownAt }) => ({
          ...{ hash, records, ...(filename && { filename }), ...(copy && { copy }) },
          // Another history may have taken down a file that is still here.
          ...(takenDownAt &&
            !obstacles.some((one) => one.hash === hash && one.collection === name.collection) && { takenDownAt }),
        })),
      obstacles,
    };
  }

  /**
   * Lists the rewritten copies (files without an erased page) that the archive lacks although their originals are taken down,
   * for example after the restore of an older backup. They get a list of their own, because the archive may no longer know the
   * erasures for which they were made.
   */
  missingCopies(): readonly ErasureObstacle[] {
    const missing = [...this.#findings.values()].flat().filter(({ kind }) => kind === "copy-missing");
    return [...new Map(missing.map((one) => [`${one.collection}/${one.hash}`, one])).values()];
  }

  #stateOf(erasure: Erasure): ErasureStatus["state"] {
    if (!this.#store.isActive(erasure)) return "ended";
    const obstacles = this.#findings.get(erasureKey(erasure));
    if (obstacles === undefined && erasure.completedAt && this.#checked.has(erasureKey(erasure))) return "complete";
    if (obstacles === undefined || obstacles.length === 0) return "working";
    return obstacles.every(({ kind }) => PASSING.has(kind)) ? "waiting" : "incomplete";
  }

  #wake(): void {
    this.#pollMs = GATHER_MS;
    if (this.#store.hasAny) this.#scheduler.runBy(Date.now() + GATHER_MS);
  }

  #watchFiles(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    void this.#parts.nextChange().then(() => {
      this.#isWatching = false;
      this.#wake();
    });
  }

  async #run(signal: AbortSignal): Promise<number | undefined> {
    if (this.#gathering > 0) return GATHER_MS;
    const store = this.#store;
    this.#watchFiles();
    // Marks each erasure as ended whose page is no longer withdrawn. This release does that when it lifts a withdrawal, but an
    // earlier release that has run on the same data does not.
    for (const one of store.all())
      await store.update(one, (now) => (now.isEnded || store.isActive(now) ? undefined : { ...now, isEnded: true }));
    const active = store.all().filter(store.isActive);
    const findings = await this.#pass.run(active, signal);
    this.#findings = findings;
    this.#checked = new Set(active.map(erasureKey));
    this.#openSince = new Map(Array.from(findings.keys(), (key) => [key, this.#openSince.get(key) ?? Date.now()]));
    for (const one of active) {
      const obstacles = findings.get(erasureKey(one));
      if (obstacles?.some(({ kind }) => UNSEEN.has(kind))) continue;
      const isComplete = obstacles === undefined;
      if (isComplete === (one.completedAt !== undefined)) continue;
      await store.update(one, ({ completedAt: _before, ...open }) =>
        // On completion, `skipsHolders` is reset. The administrator chose not to wait for holders for the files found so far.
        // For a file with the page that arrives later, the erasure waits again until the holders have its rewritten copy.
        isComplete ? { ...open, skipsHolders: false, completedAt: new Date().toISOString() } : open,
      );
    }
    const isReading = [...findings.values()].flat().some(({ kind }) => kind === "unread");
    this.#pollMs = isReading ? GATHER_MS : Math.min(MAX_POLL_MS, this.#pollMs * 1.25);
    return findings.size === 0 ? undefined : this.#pollMs;
  }
}
