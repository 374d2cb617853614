/**
 * Opens trials and carries out the decisions about them. Only the primary changes them, and callers check the roles.
 *
 * A decision is stored before any file moves, and `settle` derives the remaining steps from the stored state. So a crash,
 * a promotion or a restore can interrupt it anywhere.
 */
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CollectionList } from "../collections/collection-list.ts";
import { trashExpiryMs } from "../lifecycle/describe-collection.ts";
import { TrialError } from "./errors.ts";
import type { TrialFiles } from "./trial-files.ts";
import { newTrialId, type Trial, type TrialList, trialExpiryMs } from "./trial-list.ts";

interface TrialParts {
  readonly list: TrialList;
  readonly files: TrialFiles;
  readonly collectionList: Pick<CollectionList, "stateOf" | "own" | "isErased">;
}

const now = (): string => wholeSeconds(new Date());

/** All changes can throw a `StorageError`. */
export class Trials {
  readonly #parts: TrialParts;
  /** By the id of a trial. */
  readonly #turns = new Semaphore();
  /** By parent, so that no two trials are given the same room. */
  readonly #keeping = new Semaphore();

  constructor(parts: TrialParts) {
    this.#parts = parts;
  }

  /** The oldest first. A decided trial stays for 30 days, and for as long as it has files in the trash. */
  list(collection?: string): readonly Trial[] {
    const all = this.#parts.list.all();
    return collection === undefined ? all : all.filter((trial) => trial.collection === collection);
  }

  get(id: string): Trial | undefined {
    return this.#parts.list.get(id);
  }

  /** See `TrialList`. */
  readonly parentOf = (name: string): string => this.#parts.list.parentOf(name);
  readonly shownIn = (name: string): string | undefined => this.#parts.list.shownIn(name);

  /** Also tells of expiries, returns from the trash, and decisions that end after a restart. @returns its removal */
  onChange(listener: () => void): () => void {
    return this.#parts.list.onChange(listener);
  }

  /** Those that wait in its companion collection, the oldest first. */
  files(id: string, signal?: AbortSignal): Promise<readonly CatalogBlob[]> {
    return this.#parts.files.held(id, signal);
  }

  /**
   * Add its files with `intake.take`, to the collection that has the trial's `id` as its name. A file that arrives after the
   * decision goes into the trash.
   *
   * @throws {TrialError} `NO_COLLECTION`
   */
  async open(wanted: Pick<Trial, "collection" | "of" | "result" | "isHeld">, author: string): Promise<Trial> {
    this.#checkParent(wanted.collection);
    const startedAt = new Date().toISOString();
    const trial: Trial = { id: newTrialId(), ...wanted, startedAt, state: "waiting", since: now() };
    await this.#parts.list.save(trial, author);
    return trial;
  }

  /** Replaces its `result`, in any state. @throws {TrialError} `UNKNOWN` {EditError} */
  async setResult(id: string, result: unknown): Promise<void> {
    using _turn = await this.#turns.acquire(id);
    await this.#parts.list.save({ ...this.#known(id), result }, "");
  }

  /**
   * Adds its files to the parent, without what the parent has withdrawn or erased. It may be repeated.
   *
   * @throws {TrialError} {StorageError} `QUOTA_REACHED` {ErasureError}
   */
  async keep(id: string, author: string, signal: AbortSignal): Promise<Trial> {
    const { files } = this.#parts;
    using _turn = await this.#turns.acquire(id, signal);
    const trial = await this.#withReturnedDiscard(this.#known(id));
    if (trial.state === "discarded") throw new TrialError("DECIDED", { id, state: "discarded" });
    if (trial.state === "kept") return trial;
    using _room = await this.#keeping.acquire(trial.collection, signal);
    this.#checkParent(trial.collection);
    if (trial.state === "keeping") return await this.#finishKeeping(trial, signal);
    // What can be refused comes before the decision, so that the trial can still be discarded.
    await files.erasePages(trial, signal);
    if (await files.lacksCopy(id)) throw new TrialError("INCOMPLETE", { id });
    await files.checkQuota(trial);
    return await this.#finishKeeping(await this.#enter(trial, "keeping", author), signal);
  }

  /** Moves its files into the trash. It may be repeated. @throws {TrialError} `UNKNOWN`, `DECIDED` */
  async discard(id: string, author: string): Promise<Trial> {
    using _turn = await this.#turns.acquire(id);
    const before = this.#known(id);
    if (before.state === "keeping" || before.state === "kept") throw new TrialError("DECIDED", { id, state: "kept" });
    const trial = before.state === "waiting" ? await this.#enter(before, "discarded", author) : before;
    await this.#parts.files.trash(trial);
    return trial;
  }

  /** Takes all its files out of the trash, also those that arrived after Keep. It then waits again. @throws {TrialError} */
  async restore(id: string, author: string): Promise<Trial> {
    const { files } = this.#parts;
    using _turn = await this.#turns.acquire(id);
    const trial = await this.#withReturnedDiscard(this.#known(id));
    if (trial.state === "waiting") return trial;
    if (trial.state === "keeping") throw new TrialError("DECIDED", { id, state: "kept" });
    this.#checkParent(trial.collection);
    if ((await files.discarded(id)).some(({ hasBytes }) => !hasBytes)) throw new TrialError("INCOMPLETE", { id });
    await files.bringBack(id);
    return await this.#enter(trial, "waiting", author);
  }

  /** The trial of this collection that has the file in the trash. */
  async withTrashed(collection: string, hash: string): Promise<Trial | undefined> {
    return (await this.#holding(collection, hash)).find(({ kept }) => kept.trash !== undefined)?.trial;
  }

  /** Erases a file that its collection has taken down from that collection's trials, also in the trash. */
  async followTakedown(collection: string, hash: string): Promise<void> {
    for (const { trial } of await this.#holding(collection, hash)) await this.#parts.files.takeDown(trial.id, hash);
  }

  /** Replaces its files that have erased pages of the parent by copies without them. @throws {ErasureError} */
  async erasePages(id: string, signal: AbortSignal): Promise<void> {
    using _turn = await this.#turns.acquire(id, signal);
    const trial = this.get(id);
    if (trial?.state === "waiting" || trial?.state === "keeping") await this.#parts.files.erasePages(trial, signal);
  }

  /**
   * Does what is due for a trial: the rest of a decision, its expiry, or what follows from the fate of its parent.
   *
   * @returns whether that has discarded it
   */
  async settle(id: string, signal: AbortSignal): Promise<boolean> {
    const { list, files, collectionList } = this.#parts;
    using _turn = await this.#turns.acquire(id, signal);
    const stored = this.get(id);
    if (stored === undefined) return false;
    if (collectionList.isErased(stored.collection)) {
      await files.erase(id, signal);
      await list.remove(stored);
      return false;
    }
    let trial = await this.#withReturnedDiscard(stored);
    if (trial.state === "keeping" && this.#takesFiles(trial.collection))
      trial = await this.#finishKeeping(trial, signal);
    const isUndecided = trial.state === "waiting" || trial.state === "keeping";
    const isOver = Date.now() >= trialExpiryMs(trial) || collectionList.stateOf(trial.collection).role === "holder";
    if (isUndecided && !isOver) return false;
    if (isUndecided) trial = await this.#enter(trial, "discarded", "");
    await files.trash(trial);
    if (Date.now() >= trashExpiryMs(trial.since) && !(await files.hasTrash(id, signal))) await list.remove(trial);
    return isUndecided;
  }

  async #finishKeeping(trial: Trial, signal: AbortSignal): Promise<Trial> {
    await this.#parts.files.erasePages(trial, signal);
    await this.#parts.files.moveToParent(trial, () => this.#checkParent(trial.collection));
    return this.#enter(trial, "kept", "");
  }

  /** A restore or a promotion can bring the withdrawals of a discarded trial's files without the decision. */
  async #withReturnedDiscard(trial: Trial): Promise<Trial> {
    const isDiscarded = trial.state === "waiting" && (await this.#parts.files.discarded(trial.id)).length > 0;
    return isDiscarded ? this.#enter(trial, "discarded", "") : trial;
  }

  async #holding(collection: string, hash: string) {
    if (this.list(collection).length === 0) return [];
    return (await this.#parts.files.placesOf(hash)).flatMap((state) => {
      const trial = this.get(state.collection);
      return trial?.collection === collection ? { ...state, trial } : [];
    });
  }

  async #enter(before: Trial, state: Trial["state"], author: string): Promise<Trial> {
    const trial = { ...before, state, since: now() };
    await this.#parts.list.save(trial, author);
    return trial;
  }

  #known(id: string): Trial {
    const trial = this.get(id);
    if (trial === undefined) throw new TrialError("UNKNOWN", { id });
    return trial;
  }

  #takesFiles(collection: string): boolean {
    return this.#parts.collectionList.own().some(({ name }) => name === collection);
  }

  #checkParent(collection: string): void {
    if (!this.#takesFiles(collection)) throw new TrialError("NO_COLLECTION", { collection });
  }
}
