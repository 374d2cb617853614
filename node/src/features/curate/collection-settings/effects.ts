/** What a change or the deletion of a collection takes away or makes visible. */

import { areAsStrict, hidesCaptures, isRestricted, rulesOf } from "../../../contract/collections/collection-rules.ts";
import { type CollectionConfig, groupCopiesOf } from "../../../contract/settings/collections.ts";
import type { EffectNote } from "../../../model/collections/effects.ts";
import type { Previewed } from "../../../operations/operation.ts";
import type { Services } from "../../services.ts";
import { shownEffects } from "../change-previews/shown-effects.ts";
import { atHolders, type ContentNeeds, combined, erasedNote } from "../takedowns/content-effects.ts";
import type { FeatureNeeds } from "./needs.ts";

export type EffectNeeds = ContentNeeds &
  Pick<Services, "collectionHolders" | "collectionList" | "collections" | "tags" | "trash">;

const HIDES_NOTHING = { embargoSeconds: 0, exclude: [], visibilityRules: [] };
const FOR_EVERYONE = { access: "Public" } as const;

/** @param written - the new entry, to which inherited restrictions and a closure still apply */
export async function changeEffects(
  needs: FeatureNeeds,
  before: CollectionConfig,
  written: CollectionConfig,
  signal: AbortSignal,
): Promise<Previewed> {
  const { overrides } = needs.collectionList;
  return combined([
    await openingEffects(needs, before, overrides.adjusted(needs.inheritedRules.restricting(written)), signal),
    await restrictionEffects(needs, before, overrides.withPlacement(written), signal),
  ]);
}

/** A new collection can have the files of an earlier one with its name. */
export async function creationEffects(
  needs: EffectNeeds,
  after: CollectionConfig,
  signal: AbortSignal,
): Promise<Previewed> {
  const effects = await shownEffects(needs, { before: undefined, after }, signal);
  const hasCaptures = effects.shown?.some(({ captures, isCut }) => captures > 0 || isCut);
  return hasCaptures ? effects : { canUndo: true };
}

/** What readers and custodians get that they lack now. */
export async function openingEffects(
  needs: FeatureNeeds,
  before: CollectionConfig,
  after: CollectionConfig,
  signal: AbortSignal,
): Promise<Previewed> {
  const { group, custodians = [] } = after;
  const notes = custodians
    .filter((nodeId) => before.custodians?.includes(nodeId) !== true)
    .map((nodeId): EffectNote => ({ code: "new-custodian", subject: needs.federation.names.of(nodeId) }));
  const hasHidden = isRestricted(after) || needs.withdrawnPages.hiddenIn(after.name) !== undefined;
  if (group !== undefined && group !== before.group && hasHidden) notes.push({ code: "new-group", subject: group });
  return combined([await shownEffects(needs, { before, after }, signal), { notes, canUndo: true }]);
}

async function restrictionEffects(
  needs: EffectNeeds,
  before: CollectionConfig,
  after: CollectionConfig,
  signal: AbortSignal,
): Promise<Previewed> {
  const { name } = before;
  const isStricterWith = (ignored: Partial<CollectionConfig>) =>
    !areAsStrict({ ...before, ...ignored }, { ...after, ...ignored });
  const [hasFewerReaders, hidesMore] = [isStricterWith(HIDES_NOTHING), isStricterWith(FOR_EVERYONE)];
  const admitted = needs.collectionHolders.admittedUnder(after);
  const ofAdmitted = hasFewerReaders || hidesMore ? "hides" : undefined;
  const partners = atHolders(needs, name, ({ nodeId }) => (admitted.includes(nodeId) ? ofAdmitted : "closes"));
  const known = needs.collectionHolders.isCutOff(name) ? [] : needs.collectionHolders.known(name);
  const following = new Set(known.flatMap(({ nodeId, role }) => (role === "not-admitted" ? [] : nodeId)));
  const released = releasedBy(before, after);
  const notes: readonly (EffectNote | false)[] = [
    hasFewerReaders && { code: "fewer-readers", subject: name },
    hidesMore && { code: "future-captures" },
    isStricterWith({ ...FOR_EVERYONE, embargoSeconds: 0 }) && { code: "quotations" },
    hidesMore && hidesCaptures(after) && { code: "files-restricted" },
    released > 0 && { code: "holders-released", subject: String(released) },
    ofAdmitted !== undefined && { code: "other-copies" },
  ];
  return {
    ...(hidesMore && (await needs.withdrawnPages.previewLoss(name, { rules: rulesOf(after) }, signal))),
    partners: ofAdmitted === undefined ? partners.filter(({ nodeId }) => following.has(nodeId)) : partners,
    notes: notes.filter((note) => note !== false),
    canUndo: true,
  };
}

/** How many holders in its group will no longer be asked to keep it. */
function releasedBy({ placement }: CollectionConfig, after: CollectionConfig): number {
  if (placement === undefined) return 0;
  const { holders, replaced = [], copies } = placement;
  const kept = holders.length - replaced.length;
  const wanted = after.placement === undefined ? 1 : groupCopiesOf(after.copies).targetCopies;
  if (wanted === 1) return kept;
  return wanted < copies && placement.divided !== true ? kept - (wanted - 1) : 0;
}

export async function deletionEffects(needs: EffectNeeds, name: string, signal: AbortSignal): Promise<Previewed> {
  const { files = 0, bytes = 0, captures = 0 } = (await needs.collections.totals()).get(name) ?? {};
  const tagged = needs.tags.all([name]).length;
  const hasTrash = needs.collectionList.isTrashed(name) || (await needs.trash.hasFiles(name, signal));
  return {
    captures,
    files,
    bytes,
    partners: atHolders(needs, name, () => "closes"),
    notes: [
      ...(hasTrash ? [{ code: "erased-from-trash" } as const] : []),
      erasedNote(needs),
      { code: "collection-deleted", subject: name },
      ...(tagged === 0 ? [] : [{ code: "tags-deleted", subject: String(tagged) } as const]),
      { code: "intake-stops" },
      { code: "other-copies" },
    ],
    canUndo: false,
  };
}
