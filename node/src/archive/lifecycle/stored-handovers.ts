/** What this archive has decided and signed about changes of owner, by the local names of the collections. */
import Type, { type Static } from "typebox";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { AdoptionSchema, AdoptionsSchema } from "../../protocol/collection-adoption.ts";
import { HandoversSchema, OfferSchema } from "../../protocol/collection-handover.ts";
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../edits/edits.ts";

const HandoverStateSchema = Type.Object({
  /** Of this archive. With `signed`, the collection has become a mirror. */
  offer: Type.Optional(OfferSchema),
  /** The group in which it is offered, and whether that is because this archive leaves. */
  group: Type.Optional(Type.String()),
  isLeaving: Type.Optional(Type.Boolean()),
  /** Of a mirror: the `since` of the offer that an administrator has accepted, and the name that the collection gets. */
  accepted: Type.Optional(Type.Object({ since: Type.Integer(), as: Type.String() })),
  /** Those that made this archive the owner. */
  received: Type.Optional(HandoversSchema),
  /** As in its record. */
  adoptions: Type.Optional(AdoptionsSchema),
  /** If this archive has made the last of `adoptions`. */
  gathering: Type.Optional(
    Type.Object({
      /** Those at which the lost owner had placed it. */
      members: Type.Array(Type.String()),
      /** Of the lost owner's newest record that is applied. */
      version: Type.Integer(),
      /** Of its newest record that holders have given, whether or not that was usable. */
      seen: Type.Optional(Type.Integer()),
      /** How many files of the applied record have not arrived. */
      missing: Type.Optional(Type.Integer()),
      /** When no member was left that could have them. */
      lostAtMs: Type.Optional(Type.Integer()),
      /** The reachable holders may still have more, so it is not placed yet. */
      isPending: Type.Boolean(),
      isRestored: Type.Optional(Type.Boolean()),
      /** After a restore: those of `members` that may have a later record. */
      awaited: Type.Optional(Type.Array(Type.String())),
    }),
  ),
  /** It is from the backup of another identity, which had placed it in the group with this id. */
  restoredFrom: Type.Optional(Type.Object({ owner: Type.String(), group: Type.String() })),
  /** Of a mirror: the owners that it has left for an adopter, and when that was confirmed. */
  left: Type.Optional(Type.Array(AdoptionSchema)),
});
export type HandoverState = Readonly<Static<typeof HandoverStateSchema>>;

const HANDOVER = "collection-handover";
const isState = lazyValidator(HandoverStateSchema);

export const handoverEdit = (collection: string, state: HandoverState): NewEdit =>
  internalEdit(HANDOVER, collection, Object.keys(state).length === 0 ? null : state);

/** What outlasts an offer: how the collection came to this archive. */
export function withoutOffer(state: HandoverState): HandoverState {
  const { offer: _offer, group: _group, isLeaving: _isLeaving, accepted: _accepted, ...origin } = state;
  return origin;
}

export class CollectionHandovers {
  readonly #stored: CachedEdits;

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "cached">) {
    this.#stored = edits.cached(HANDOVER);
  }

  of(collection: string): HandoverState {
    const value = this.#stored.get(collection)?.value;
    return value !== undefined && isState(value) ? value : {};
  }

  names(): readonly string[] {
    return this.#stored.all().map(({ key }) => key);
  }

  onChange(listener: () => void): void {
    this.#stored.onChange(listener);
  }
}
