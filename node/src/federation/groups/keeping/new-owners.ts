/** Finds the collections that were handed over, among those that the members of a group report as their own. Pure. */
import type { WithPresentIds } from "../../../contract/collections/placement.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import { handoverBetween, type SignedHandover } from "../../../protocol/collection-handover.ts";
import type { CollectionRef } from "../../../protocol/collection-record.ts";
import type { OwnCollection } from "../../../protocol/group-status.ts";

/** A collection at its new owner. */
export interface NewOwner {
  readonly ref: CollectionRef;
  readonly reported: WithPresentIds<OwnCollection>;
}

export const keyOf = (owner: string, collection: string): string => `${owner}/${collection}`;

export class NewOwners {
  readonly #presentId: PresentId;
  /** By the key of each former collection. Not verified. */
  readonly #claims = new Map<string, NewOwner[]>();

  constructor(presentId: PresentId) {
    this.#presentId = presentId;
  }

  add(ref: CollectionRef, told: OwnCollection): void {
    if (told.handovers === undefined) return;
    const [holders, substitutes] = [told.holders.map(this.#presentId), told.substitutes.map(this.#presentId)];
    const reported = { ...told, holders, substitutes };
    for (const { handover } of told.handovers) {
      const key = keyOf(this.#presentId(handover.owner), handover.collection);
      this.#claims.set(key, [...(this.#claims.get(key) ?? []), { ref, reported }]);
    }
  }

  /** The last owner to which valid handovers lead. @param counts - whether the first of them still applies */
  of(from: CollectionRef, counts: (handover: SignedHandover) => boolean, nowMs: number): NewOwner | undefined {
    return this.#claims
      .get(keyOf(from.owner, from.collection))
      ?.toSorted((one, other) => ownedSince(other.reported) - ownedSince(one.reported))
      .find(({ ref: to, reported: { handovers = [] } }) => {
        const first = handoverBetween(handovers, { from, to }, this.#presentId, nowMs);
        return first !== undefined && counts(first);
      });
  }
}

/** The version of the last handover; 0 for the first owner. */
export const ownedSince = (reported: Pick<OwnCollection, "handovers"> | undefined): number =>
  reported?.handovers?.at(-1)?.handover.version ?? 0;
