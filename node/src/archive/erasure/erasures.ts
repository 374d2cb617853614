/** Runs the erasures of pages in the background, and reports their status. Runs only on the primary. */
import { messageOf } from "../../contract/coded-error.ts";
import { ERASURE_WAITS, type ErasureObstacle, type ErasureStatus } from "../../contract/page-erasure.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import { ErasurePass, type Findings, type PassParts } from "./erasure-pass.ts";
import { type Erasure, type ErasureName, type ErasureStore, erasureKey } from "./erasure-store.ts";
import { ErasureError } from "./errors.ts";

interface ErasureParts extends PassParts {
  /** Resolves when the next file is stored or withdrawn. */
  readonly nextChange: () => Promise<void>;
}

/** Requests within this time share a pass, so that a file is rewritten once for all of them. */
const GATHER_MS = 2_000;
const MAX_POLL_MS = 60_000;
const STALLED_MS = 3_600_000;

/** The obstacles that go away without a person. */
const PASSING: ReadonlySet<ErasureObstacle["kind"]> = new Set([...ERASURE_WAITS, "index", "object-store"]);
/** The obstacles that are reported as problems at once. */
const URGENT: ReadonlySet<ErasureObstacle["kind"]> = new Set(["damaged", "failed"]);

/**
 * The obstacles that never make an erasure count as stalled. Only the owner can change a mirror, and a missing copy is
 * reported as a problem of its own.
 */
const UNREPORTED: ReadonlySet<ErasureObstacle["kind"]> = new Set(["mirror", "copy-missing"]);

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
   * The keys of the erasures that the last pass has checked. Only these can be reported as complete, because a restore may
   * have brought back a file since the completion was stored.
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
    this.#scheduler.start();
    this.#wake();
  }

  stop(): Promise<void> {
    return this.#scheduler.stop();
  }

  /** Requests the erasure of a page that is already withdrawn. The request is on disk when the promise resolves. */
  async request(erasure: Omit<Erasure, "requestedAt">): Promise<ErasureStatus> {
    await this.#store.request({ ...erasure, requestedAt: new Date().toISOString() });
    this.#pass.retryFailures();
    return this.status(erasure);
  }

  /** No pass begins until the result is disposed, so that a file is rewritten once for all requests of that time. */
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

  /** Newest first. @param collection - default: all */
  list(collection?: string): readonly ErasureStatus[] {
    const own = this.#store.all().filter((one) => collection === undefined || one.collection === collection);
    const rewrites = this.#store.rewrites();
    return own.map((one) => this.status(one, rewrites)).sort((a, b) => b.requestedAt.localeCompare(a.requestedAt));
  }

  /** @throws {ErasureError} `ERASURE_UNKNOWN` */
  status(name: ErasureName, rewrites = this.#store.rewrites()): ErasureStatus {
    const erasure = this.#store.get(name);
    if (erasure === undefined) throw new ErasureError("ERASURE_UNKNOWN", { collection: name.collection });
    const { isEnded: _isEnded, completedAt, ...request } = erasure;
    const key = erasureKey(name);
    const state = this.#stateOf(erasure);
    const obstacles = state === "ended" ? [] : (this.#findings.get(key) ?? []);
    const isOverdue = Date.now() - (this.#openSince.get(key) ?? Date.now()) >= STALLED_MS;
    return {
      ...request,
      state,
      ...(state === "complete" && { completedAt }),
      isStalled: obstacles.some(({ kind }) => URGENT.has(kind) || (isOverdue && !UNREPORTED.has(kind))),
      files: rewrites
        .filter(({ collection, erasures }) => collection === name.collection && erasures.includes(name.id))
        .map(({ collection: _collection, erasures: _erasures, isUndone: _isUndone, ...file }) => file),
      obstacles,
    };
  }

  /**
   * The rewritten copies that the archive lacks although their originals are taken down, as after the restore of an older
   * backup. They are listed apart from the erasures, which the archive may no longer know.
   */
  missingCopies(): readonly ErasureObstacle[] {
    const missing = [...this.#findings.values()].flat().filter(({ kind }) => kind === "copy-missing");
    return [...new Map(missing.map((one) => [`${one.collection}/${one.hash}`, one])).values()];
  }

  /** The erasure for which a file was rewritten. */
  erasureOfFile(collection: string, hash: string): Erasure | undefined {
    const [id] = this.#store.chainOf({ collection, hash })[0]?.erasures ?? [];
    return id === undefined ? undefined : this.#store.get({ collection, id });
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
    // Ends the erasures whose withdrawals are gone, because an earlier release lifts a withdrawal without ending its
    // erasure.
    for (const one of store.all())
      await store.update(one, (now) => (now.isEnded || store.isActive(now) ? undefined : { ...now, isEnded: true }));
    const active = store.all().filter(store.isActive);
    const findings = await this.#pass.run(active, signal);
    this.#findings = findings;
    this.#checked = new Set(active.map(erasureKey));
    this.#openSince = new Map(Array.from(findings.keys(), (key) => [key, this.#openSince.get(key) ?? Date.now()]));
    for (const one of active) {
      const isComplete = !findings.has(erasureKey(one));
      if (isComplete === (one.completedAt !== undefined)) continue;
      await store.update(one, ({ completedAt: _before, ...open }) =>
        // `skipsHolders` is reset, because it was decided for the files found so far and not for those that arrive later.
        isComplete ? { ...open, skipsHolders: false, completedAt: new Date().toISOString() } : open,
      );
    }
    this.#pollMs = Math.min(MAX_POLL_MS, this.#pollMs * 1.25);
    return findings.size === 0 ? undefined : this.#pollMs;
  }
}
