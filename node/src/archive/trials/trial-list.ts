/**
 * The trials that the journal knows, on every member. The files of each are in a companion collection of its own, which
 * is in no list of collections. So only code that asks this list can show them.
 */
import { randomBytes } from "node:crypto";
import Type, { type Static } from "typebox";
import { companionName, isCompanionName } from "../../contract/collections/companion-name.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { CachedEdits, Edit, EditService } from "../edits/edits.ts";

const TRIAL = "trial";
const TRIAL_DAYS = 60;

const StoredTrialSchema = Type.Object({
  collection: Type.String(),
  of: Type.Object({ kind: Type.Enum(["site", "crawl"]), key: Type.String() }),
  startedAt: Type.String(),
  state: Type.Enum(["waiting", "keeping", "kept", "discarded"]),
  since: Type.String(),
  /** No user has asked for it, so it does not expire. */
  isHeld: Type.Optional(Type.Boolean()),
  result: Type.Optional(Type.Unknown()),
});
const isStoredTrial = lazyValidator(StoredTrialSchema);

export interface Trial extends Readonly<Static<typeof StoredTrialSchema>> {
  /** Also the name of its companion collection: store its files under it, and use it in the paths of replay. */
  readonly id: string;
  /** The parent. */
  readonly collection: string;
  /** RFC 3339. When it entered its state. */
  readonly since: string;
  /** JSON of the crawler, which the archive only stores. */
  readonly result?: unknown;
}

/** When a waiting trial is discarded, in epoch milliseconds. */
export const trialExpiryMs = ({ since, isHeld }: Trial): number =>
  isHeld === true ? Number.POSITIVE_INFINITY : Date.parse(since) + TRIAL_DAYS * DAY_MS;

export const newTrialId = (): string => companionName(randomBytes(8).toString("hex"));

export class TrialList {
  readonly #edits: Pick<EditService, "write">;
  readonly #cache: CachedEdits;
  readonly #listeners = new Set<() => void>();
  #known: { readonly byId: ReadonlyMap<string, Trial>; readonly list: readonly Trial[] } = {
    byId: new Map(),
    list: [],
  };

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "write" | "cached">) {
    this.#edits = edits;
    this.#cache = edits.cached(TRIAL);
    this.#cache.onChange(() => {
      const list = this.#cache.all().flatMap(trialIn);
      list.sort((one, other) => one.startedAt.localeCompare(other.startedAt) || one.id.localeCompare(other.id));
      this.#known = { byId: new Map(list.map((trial) => [trial.id, trial])), list };
      for (const listener of this.#listeners) listener();
    });
  }

  /** The oldest first. It is the same list until something changes. */
  readonly all = (): readonly Trial[] => this.#known.list;

  readonly get = (id: string): Trial | undefined => this.#known.byId.get(id);

  /** The parent of a companion collection. Any other name is returned as it is. */
  readonly parentOf = (name: string): string => this.get(name)?.collection ?? name;

  /** The parent whose staff may read the companion collection of this name. */
  readonly shownIn = (name: string): string | undefined => {
    const trial = this.get(name);
    return trial?.state === "waiting" ? trial.collection : undefined;
  };

  /** @returns a function that removes the listener */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** @throws {StorageError} {EditError} */
  async save({ id, ...value }: Trial, author: string): Promise<void> {
    await this.#edits.write({ kind: TRIAL, key: id, value, collection: value.collection, author });
  }

  /** @throws {StorageError} */
  async remove({ id, collection }: Trial): Promise<void> {
    await this.#edits.write({ kind: TRIAL, key: id, value: null, collection, author: "" });
  }
}

function trialIn({ key, value }: Edit): readonly Trial[] {
  return isCompanionName(key) && isStoredTrial(value) ? [{ ...value, id: key }] : [];
}
