/** Relates the adoptions that members report to the collections that this archive keeps or owns. Pure. */
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { CollectionRecord, CollectionRef } from "../../../protocol/collection-record.ts";
import type { HeldGroup, MemberStatuses } from "../interfaces.ts";
import { keyOf } from "../keeping/new-owners.ts";

/** A collection with its changes of owner. */
export interface Ancestry extends CollectionRef {
  readonly adoptions?: CollectionRecord["adoptions"];
  readonly handovers?: CollectionRecord["handovers"];
}

export interface Claim extends Ancestry {
  /** Its member is approved, listed, and not lost. */
  readonly isCredible: boolean;
}

const changesOf = ({ adoptions = [], handovers = [] }: Ancestry) => [
  ...adoptions,
  ...handovers.map(({ handover }) => handover),
];

/** The version of the last change of owner; 0 for the first owner. */
export const lastChangeOf = (ancestry: Ancestry): number =>
  Math.max(0, ...changesOf(ancestry).map(({ version }) => version));

export class Claims {
  readonly #presentId: PresentId;
  readonly #byKey = new Map<string, Claim>();
  /** By the key of each adopted collection. */
  readonly #byFormer = new Map<string, Claim[]>();

  constructor({ setting, members }: HeldGroup, statuses: MemberStatuses, presentId: PresentId) {
    this.#presentId = presentId;
    for (const { nodeId: owner, isApproved, isRemoved } of members.filter(({ isBlocked }) => !isBlocked)) {
      const { adopted, collections = [] } = statuses.of(setting.name, owner) ?? {};
      if (adopted === undefined) continue;
      const isCredible = isApproved && !isRemoved && statuses.presenceOf(setting.name, owner).health !== "lost";
      const handovers = new Map(collections.map((one) => [one.collection, one.handovers]));
      for (const { collection, adoptions } of adopted)
        this.#add({ owner, collection, adoptions, handovers: handovers.get(collection), isCredible });
    }
  }

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  get(ref: CollectionRef): Claim | undefined {
    return this.#byKey.get(this.#keyOf(ref));
  }

  /** The other collections that continue this one, or one that it continues. */
  related(ancestry: Ancestry): readonly Claim[] {
    const found = [ancestry, ...(ancestry.adoptions ?? [])].flatMap(
      (ref) => this.#byFormer.get(this.#keyOf(ref)) ?? [],
    );
    return [...new Set(found)].filter((claim) => this.#keyOf(claim) !== this.#keyOf(ancestry));
  }

  /** Those that an administrator may confirm, one for each member. A handover has a consent of its own. */
  offered(ancestry: Ancestry): readonly Claim[] {
    const open = this.related(ancestry).filter(
      (claim) =>
        claim.isCredible && !this.#succeeds(ancestry, claim) && !this.#succeeds({ ...claim, adoptions: [] }, ancestry),
    );
    return [...new Map(open.map((claim) => [claim.owner, claim])).values()];
  }

  #succeeds(later: Ancestry, earlier: Ancestry): boolean {
    const [key, since] = [this.#keyOf(earlier), lastChangeOf(earlier)];
    return changesOf(later).some((change) => this.#keyOf(change) === key && change.version > since);
  }

  #add(claim: Claim): void {
    this.#byKey.set(this.#keyOf(claim), claim);
    for (const former of claim.adoptions ?? []) {
      const claims = this.#byFormer.get(this.#keyOf(former)) ?? [];
      claims.push(claim);
      this.#byFormer.set(this.#keyOf(former), claims);
    }
  }

  #keyOf({ owner, collection }: CollectionRef): string {
    return keyOf(this.#presentId(owner), collection);
  }
}
