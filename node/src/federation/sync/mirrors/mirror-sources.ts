/** Combines the components that provide mirrors: the mirrors of this archive, and the rebuild of its own collections. */
import type { MirrorPlan, MirrorSource } from "./mirror-source.ts";

export class MirrorSources implements Omit<MirrorSource, "onChange"> {
  readonly #sources: MirrorSource[] = [];
  readonly #changed: () => void;
  /** By the local name; `undefined` after a change. */
  #known: ReadonlyMap<string, { readonly plan: MirrorPlan; readonly source: MirrorSource }> | undefined;

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  readonly add = (source: MirrorSource): void => {
    const changed = (): void => {
      this.#known = undefined;
      this.#changed();
    };
    this.#sources.push(source);
    source.onChange(changed);
    changed();
  };

  readonly plans = (): readonly MirrorPlan[] => [...this.#byName.values()].map(({ plan }) => plan);

  readonly planOf = (collection: string): MirrorPlan | undefined => this.#byName.get(collection)?.plan;

  readonly versionOf: MirrorSource["versionOf"] = (collection) =>
    this.#byName.get(collection)?.source.versionOf(collection);

  readonly restrictionsOf = (collection: string): string | undefined =>
    this.#byName.get(collection)?.source.restrictionsOf?.(collection);

  readonly noteChecked: NonNullable<MirrorSource["noteChecked"]> = async (collection, ...result) =>
    this.#byName.get(collection)?.source.noteChecked?.(collection, ...result);

  readonly noteShortage: NonNullable<MirrorSource["noteShortage"]> = (collection, shortage) =>
    this.#byName.get(collection)?.source.noteShortage?.(collection, shortage);

  readonly signedFiles: MirrorSource["signedFiles"] = async (collection, hashes, signal) =>
    (await this.#byName.get(collection)?.source.signedFiles(collection, hashes, signal)) ?? new Set();

  get #byName() {
    this.#known ??= new Map(
      this.#sources.flatMap((source) => source.plans().map((plan) => [plan.collection, { plan, source }] as const)),
    );
    return this.#known;
  }
}
