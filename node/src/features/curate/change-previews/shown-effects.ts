/** What a change makes visible, and to whom. */
import type { Opening } from "../../../archive/services/withdrawal-service.ts";
import { areAsStrict, areClosed } from "../../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { Shown } from "../../../model/collections/effects.ts";
import type { Previewed } from "../../../operations/operation.ts";
import type { ContentNeeds } from "../takedowns/content-effects.ts";
import { readersAfter } from "./audiences.ts";

interface Change extends Opening {
  /** Content comes back that cannot be counted, such as files whose captures are not indexed. */
  readonly hasUncounted?: boolean;
}

/** Looser rules are reported even if they show no capture yet, because they also apply to later ones. */
export async function shownEffects(
  { withdrawnPages }: Pick<ContentNeeds, "withdrawnPages">,
  { hasUncounted = false, ...change }: Change,
  signal: AbortSignal,
): Promise<Previewed> {
  const { before, after, restored } = change;
  if (areClosed(after)) return { canUndo: true };
  const isLooser = hasUncounted || restored !== undefined || (before !== undefined && hidesLess(before, after));
  const shown: Shown[] = [];
  for (const isNew of isLooser ? [true, false] : [true]) {
    const readers = readersAfter(before, after).filter((one) => one.isNew === isNew);
    if (readers.length === 0) continue;
    const gain = await withdrawnPages.previewGain({ ...change, before: isNew ? undefined : before }, signal);
    const count = { collection: after.name, captures: gain.captures, isCut: gain.isCut || hasUncounted };
    shown.push(...readers.map(({ audience }) => ({ ...count, audience })));
  }
  // Commands of earlier releases do not know `shown`, but print the code of a note.
  return { shown, notes: shown.length === 0 ? [] : [{ code: "more-visible" }], canUndo: true };
}

/** The merged rules of a mirror can stay the same when one of its layers is lifted. */
function hidesLess(before: CollectionConfig, after: CollectionConfig): boolean {
  const layersOf = (one: CollectionConfig) =>
    (one.mirror?.layers ?? [one]).map((layer) => ({ ...layer, access: "Public" as const }));
  return layersOf(before).some((former) => !layersOf(after).some((layer) => areAsStrict(layer, former)));
}
