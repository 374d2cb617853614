/** One pass of a policy over its due files: which it takes, and under which source it stores them. */
import type { HoldingQueries } from "../../../archive/archive.ts";
import type { PlannedTarget } from "../policies/plan.ts";
import type { PlacedFilesParts } from "../replication/placed-files.ts";
import { COPY, type Placement } from "../replication/placement.ts";
import type { DueItem } from "../wanted/calls.ts";
import type { CopyChooser, Taken } from "./choose-copies.ts";

export interface PolicyPassParts {
  readonly planned: PlannedTarget;
  readonly chooser: Pick<CopyChooser, "choose">;
  readonly holdings: Pick<HoldingQueries, "heldOf">;
  /** Absent unless the policy is divided. */
  readonly byCopies: PlacedFilesParts["decide"] | undefined;
}

const LEFT_OUT = {
  "not-selected": { kind: "left-out", reason: "not-selected" },
  /** The peer is asked again, because a source can name further partners. */
  withheld: { kind: "left-out", reason: "not-selected", waitMs: 600_000 },
} as const satisfies Record<string, Placement>;

/** A file that the peer does not hold, or that is here already, has no source to be stored under. */
export type SourcedItem = DueItem & { readonly taken?: Taken | undefined };

export class PolicyPass {
  readonly #parts: PolicyPassParts;
  /** Of the last page, whose files are handed out before the next one is decided. */
  #taken: ReadonlyMap<string, Taken> = new Map();

  constructor(parts: PolicyPassParts) {
    this.#parts = parts;
  }

  /** See `PlacedFilesParts.decide`. @throws {SyncError} {@link StorageError} what the calls throw; the signal's reason */
  async decide(items: readonly DueItem[], signal: AbortSignal): Promise<readonly Placement[] | undefined> {
    const { planned, chooser, holdings, byCopies } = this.#parts;
    const all = items.map(({ hash }) => hash);
    // The attempt to fetch a file that is here counts it as held.
    const held = await holdings.heldOf(planned.collection, all, signal);
    const missing = all.filter((hash) => !held.has(hash));
    const choices = missing.length === 0 ? [] : [...(await chooser.choose(planned, missing, signal))];
    const decided = new Map<string, Placement>(
      choices.flatMap(([hash, choice]) => (typeof choice === "string" ? [[hash, LEFT_OUT[choice]]] : [])),
    );
    const rest = items.filter(({ hash }) => !decided.has(hash));
    const placements = byCopies === undefined || rest.length === 0 ? [] : await byCopies(rest);
    if (placements === undefined) return undefined;
    for (const [at, { hash }] of rest.entries()) decided.set(hash, placements[at] ?? COPY);
    this.#taken = new Map(choices.flatMap(([hash, choice]) => (typeof choice === "string" ? [] : [[hash, choice]])));
    return items.map(({ hash }) => decided.get(hash) ?? COPY);
  }

  withSources(group: readonly DueItem[]): readonly SourcedItem[] {
    return group.map((item) => ({ ...item, taken: this.#taken.get(item.hash) }));
  }
}
