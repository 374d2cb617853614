/**
 * What earlier settings still decide about collections: pins and earlier rules. They apply on every member. The primary
 * runs this as a component, which writes them to the journal as soon as settings change.
 */
import type { CollectionRules } from "../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { CollectionCause, NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import type { EditService, NewEdit } from "../edits/edits.ts";
import type { Settings } from "../settings/settings.ts";
import { CollectionPins } from "./collection-pins.ts";
import { EarlierRules, type Inheritance, type RequiredRules } from "./earlier-rules.ts";
import { mistypedRuleNotes, shortAgeNotes } from "./mistyped-rules.ts";

interface HistoryParts {
  readonly settings: Settings;
  /** Of an archive that has not started. */
  readonly edits: Pick<EditService, "write" | "cached">;
  /** Exists once the files without a collection have been examined. From then on, those without rules were public. */
  readonly markFile: string;
  /** The names under which files are stored, but which no collection has. */
  readonly undeclared: () => Promise<readonly string[]>;
  readonly hasFiles: (collection: string) => Promise<boolean>;
  readonly state: Pick<NodeState, "reporter" | "check">;
  readonly logger: Logger;
}

export type RequiredCollection = CollectionConfig & RequiredRules;

/** Restrictions that stay in force although the entry of a collection lacks them. */
export interface InheritedRules {
  readonly restricting: EarlierRules["restricting"];
  readonly of: (name: string) => Inheritance | undefined;
  /** For a restore. @param required - the collections of the backup @throws {StorageError} */
  readonly keep: (name: string, required: readonly RequiredCollection[]) => Promise<void>;
  /** @throws {StorageError} */
  readonly lift: (name: string) => Promise<void>;
}

/** Between attempts. */
const PAUSE_MS = 1_000;

export class CollectionHistory extends BackgroundTask implements Component {
  readonly name = "collection history";
  readonly #parts: HistoryParts;
  readonly #pins: CollectionPins;
  readonly #rules: EarlierRules;
  readonly #report: Report;
  readonly #lock = new Semaphore();
  /** Collections that count as having files, although the first may not be in the catalog yet. */
  readonly #receiving = new Set<string>();
  #changed = Promise.withResolvers<void>();
  #isStarted = false;
  #isMarked = false;
  #logged: readonly string[] = [];

  constructor(parts: HistoryParts) {
    super();
    const { settings, edits, state } = parts;
    const changed = (): void => this.#changed.resolve();
    this.#parts = parts;
    this.#pins = new CollectionPins(settings, edits, changed);
    this.#rules = new EarlierRules(settings, edits, changed);
    this.#report = state.reporter("collection-change-failed");
  }

  override async start(): Promise<void> {
    this.#parts.state.check("collection-rules", () => this.#notes());
    this.#parts.state.check("embargo-short", () => shortAgeNotes(this.#parts.settings));
    this.#isStarted = true;
    await this.#trySaving();
    await super.start();
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#trySaving();
  }

  /**
   * Stores the collection's restrictions, so that they precede its first file in the journal. Then no crash, replica or
   * backup has the file without them.
   *
   * @throws {StorageError}
   */
  async beforeFile(collection: string): Promise<void> {
    this.#receiving.add(collection);
    if (this.#isStarted) await this.#update(() => this.#rules.unsavedOf(collection));
  }

  readonly inheritedRules: InheritedRules = {
    of: (name) => this.#rules.inheritanceOf(name),
    keep: (name, required) => {
      const own = required.filter((one) => one.name === name);
      return this.#update(() => this.#rules.keeping(name, own));
    },
    restricting: (value) => this.#rules.restricting(value),
    lift: (name) => this.#update(() => this.#rules.lifting(name)),
  };

  readonly lastRulesOf = (name: string): CollectionRules | undefined => this.#rules.of(name);

  #notes(): readonly (string | CollectionCause)[] {
    return [...this.#rules.notes(), ...this.#pins.notes(), ...mistypedRuleNotes(this.#parts.settings)];
  }

  protected async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#changed = Promise.withResolvers<void>();
      const isSaved = await this.#trySaving();
      const reasons: Promise<unknown>[] = [this.#changed.promise];
      if (!isSaved) reasons.push(background.pause(PAUSE_MS, { signal }).catch(() => undefined));
      await untilAborted(Promise.race(reasons), signal);
    }
  }

  /** A full volume must not keep the node from starting. */
  async #trySaving(): Promise<boolean> {
    const all = [...this.#notes(), ...shortAgeNotes(this.#parts.settings)];
    const notes = all.map((note) => (typeof note === "string" ? note : note.cause));
    for (const note of notes) if (!this.#logged.includes(note)) this.#parts.logger.warn(note);
    this.#logged = notes;
    try {
      await this.#write(this.#pins.unsaved());
      await this.#saveRules();
      if (!this.#isMarked) await this.#closeUndeclared();
      this.#report(undefined);
      return true;
    } catch (error) {
      this.#report(`cannot record a change of collections: ${String(error)}`);
      return false;
    }
  }

  /** An empty collection has nothing to protect, and an empty archive keeps an empty journal. */
  async #saveRules(): Promise<void> {
    const due: string[] = [];
    for (const { key } of this.#rules.unsaved()) {
      if (this.#rules.has(key) || (await this.#parts.hasFiles(key)) || this.#receiving.has(key)) due.push(key);
    }
    await this.#update(() => due.flatMap((name) => this.#rules.unsavedOf(name)));
  }

  async #closeUndeclared(): Promise<void> {
    const { markFile, undeclared } = this.#parts;
    if ((await readIfExists(markFile)) === undefined) {
      const unknown = (await undeclared()).filter((name) => !this.#rules.has(name));
      await this.#write(unknown.map((name) => this.#rules.ofUnknown(name)));
      // Without the file, the next start only examines them again.
      await writeDurably(markFile, "").catch(() => undefined);
    }
    this.#isMarked = true;
  }

  /** The edits derive from the stored rules, so they must not overwrite one that is still being written. */
  async #update(next: () => readonly NewEdit[]): Promise<void> {
    using _turn = this.#lock.tryAcquire() ?? (await this.#lock.acquire());
    await this.#write(next());
  }

  async #write(edits: readonly NewEdit[]): Promise<void> {
    if (edits.length > 0) await this.#parts.edits.write(...edits);
  }
}
