/**
 * What follows for this archive's collections from their signed records, whoever owns their entries: which holders stay
 * admitted under restrictions, which members of a group keep them, and which collections are closed because their latest
 * rules may be lost. The sources of restricted copies limit them too. All this is in the journal, so read replicas derive the same entries.
 */
import Type from "typebox";
import { isRestricted } from "../../contract/collections/collection-rules.ts";
import { MAX_HOLDERS } from "../../contract/collections/custody.ts";
import { type Placement, PlacementSchema, type WithPresentIds } from "../../contract/collections/placement.ts";
import { isAmong, literalId } from "../../contract/identity/present-id.ts";
import { type CollectionConfig, groupCopiesOf } from "../../contract/settings/collections.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { CopySources } from "../copies/copy-sources.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";
import { ClosingMarks } from "../lifecycle/closing-marks.ts";
import { areRulesInDoubt } from "../lifecycle/closing-reasons.ts";
import type { Settings } from "../settings/settings.ts";

const ENFORCERS = "collection-enforcers";
const PLACEMENT = "collection-placement";
const EnforcersSchema = Type.Array(Type.String());
const areEnforcers = lazyValidator(EnforcersSchema);
const isPlacement = lazyValidator(PlacementSchema);

export const enforcersEdit = (collection: string, nodeIds: readonly string[] | undefined): NewEdit =>
  internalEdit(ENFORCERS, collection, nodeIds ?? null);

export const placementEdit = (
  collection: string,
  placement: Placement | WithPresentIds<Placement> | undefined,
): NewEdit => internalEdit(PLACEMENT, collection, placement ?? null);

export class CollectionOverrides {
  readonly marks: ClosingMarks;
  readonly sources: CopySources;
  readonly #edits: Pick<EditService, "presentId">;
  readonly #enforcers: CachedEdits;
  readonly #placements: CachedEdits;

  /** @param edits - of an archive that has not started */
  constructor(settings: Pick<Settings, "derive">, edits: Pick<EditService, "write" | "cached" | "presentId">) {
    this.#edits = edits;
    this.#enforcers = edits.cached(ENFORCERS);
    this.#placements = edits.cached(PLACEMENT);
    this.marks = new ClosingMarks(edits);
    this.sources = new CopySources(edits);
    const refresh = settings.derive("collections", (entries) =>
      entries.map((entry) => ({ ...entry, value: this.adjusted(entry.value) })),
    );
    this.#enforcers.onChange(refresh);
    this.#placements.onChange(refresh);
    this.marks.onChange(refresh);
    this.sources.onChange(refresh);
  }

  /** The last one that was stored. It applies only while the collection is in that group. */
  placementOf(collection: string): Placement | undefined {
    const value = this.#placements.get(collection)?.value;
    return value !== undefined && isPlacement(value) ? value : undefined;
  }

  /** The collections that have a stored placement. */
  placed(): readonly string[] {
    return this.#placements.all().map(({ key }) => key);
  }

  /** Adds what follows from the group of an entry. Its list of holders limits the members at once. */
  withPlacement(entry: CollectionConfig): CollectionConfig {
    const { name, group, holders, custodians: named = [] } = entry;
    if (group === undefined) return entry;
    const copies = groupCopiesOf(entry.copies);
    const stored = this.placementOf(name);
    if (stored?.name !== group) return { ...entry, copies };
    const { presentId } = this.#edits;
    const { custodians = [], ...placement } = stored;
    const isNamed = isAmong(named, presentId);
    const isListed = isAmong(holders ?? custodians, presentId);
    const added = custodians.filter((id) => isListed(id) && !isNamed(id)).slice(0, MAX_HOLDERS - named.length);
    if (added.length === 0) return { ...entry, copies, placement };
    return {
      ...entry,
      copies,
      custodians: [...named, ...added].map(literalId),
      placement: { ...placement, custodians: added },
    };
  }

  /** An entry as it would apply. */
  adjusted(given: CollectionConfig): CollectionConfig {
    const { enforcers: _enforcers, placement: _placement, copyReaders: _copyReaders, ...written } = given;
    if (written.mirror !== undefined) return written;
    const entry = this.sources.limited(this.withPlacement(written));
    const isClosed = areRulesInDoubt(this.marks.reasonsOf(entry.name));
    const applying: CollectionConfig = isClosed ? { ...entry, access: "Private", networks: [] } : entry;
    const enforcers = this.#enforcers.get(entry.name)?.value;
    return isRestricted(applying) && enforcers !== undefined && areEnforcers(enforcers)
      ? { ...applying, enforcers }
      : applying;
  }
}
