/** Reads what the plan needs from the settings, the journal and the statuses of the members. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import { hasOwnPages } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { isRestricted } from "../../../contract/collections/collection-rules.ts";
import { type Placement, placedMembers } from "../../../contract/collections/placement.ts";
import { isAmong, literalId, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { type CollectionConfig, groupCopiesOf } from "../../../contract/settings/collections.ts";
import type { KeptCollection, MemberStatus } from "../../../protocol/group-status.ts";
import type { CopyMapService } from "../../copy-map/copy-map-service.ts";
import type { Holders } from "../../mirrors/owner/holders.ts";
import type { HeldGroup, Member, MemberStatuses } from "../interfaces.ts";
import type { Assignment, CollectionFacts, GroupFacts, MemberFacts } from "./facts.ts";
import type { Refusals, Response } from "./refusals.ts";

export interface FactParts {
  readonly services: Pick<ArchiveServices, "collectionList" | "withdrawnPages">;
  readonly statuses: MemberStatuses;
  readonly holders: Pick<Holders, "known">;
  readonly copyMap: Pick<CopyMapService, "verifiedAmong">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
  readonly isPlain: (nodeId: string) => boolean;
}

export function isRestrictedNow({ services }: Pick<FactParts, "services">, entry: CollectionConfig): boolean {
  return isRestricted(entry) || hasOwnPages(services.withdrawnPages.of(entry.name));
}

/** One group at one moment. */
export class GroupSnapshot {
  readonly facts: GroupFacts;
  readonly #parts: FactParts;
  readonly #group: HeldGroup;
  readonly #statuses = new Map<string, MemberStatus>();
  /** By collection of this archive, and by member. */
  readonly #kept = new Map<string, Map<string, KeptCollection>>();
  /** The collections of this archive, by their former owners and names. An absent holder still reports those. */
  readonly #former = new Map<string, string>();

  constructor(parts: FactParts, group: HeldGroup) {
    this.#parts = parts;
    this.#group = group;
    const { handovers } = parts.services.collectionList;
    for (const name of handovers.names()) {
      const { received = [], adoptions = [] } = handovers.of(name);
      for (const { owner, collection } of [...adoptions, ...received.map(({ handover }) => handover)])
        this.#former.set(`${parts.presentId(owner)}/${collection}`, name);
    }
    const self = parts.nodeId();
    for (const { nodeId, isBlocked } of group.members) {
      const status = isBlocked ? undefined : parts.statuses.of(group.setting.name, nodeId);
      if (status !== undefined) this.#add(nodeId, status, self);
    }
    const members = new Map(group.members.map((member) => [member.nodeId, this.#factsOf(member)]));
    this.facts = { self, site: group.setting.site, members };
  }

  /** The members that have a verified copy of the collection, and do not keep it for the group. */
  async mirrorsOf(collection: string, signal: AbortSignal): Promise<ReadonlySet<string>> {
    const { holders, copyMap } = this.#parts;
    const mirrors = new Set<string>();
    for (const { nodeId, role } of holders.known(collection)) {
      const isOther = this.#statuses.has(nodeId) && this.#kept.get(collection)?.has(nodeId) !== true;
      if (!isOther || (role !== "holder" && role !== "custodian")) continue;
      if ((await copyMap.verifiedAmong(collection, [nodeId], signal)) === 1) mirrors.add(nodeId);
    }
    return mirrors;
  }

  /** @returns also when the facts change by themselves */
  of(
    entry: CollectionConfig,
    { bytes, mirrors }: Pick<CollectionFacts, "bytes" | "mirrors">,
    refusals: Refusals,
    nowMs: number,
  ): CollectionFacts & { readonly dueMs: number } {
    const { services, presentId } = this.#parts;
    const { name } = entry;
    const { custodians = [], copies } = services.collectionList.namedCustody(entry);
    const stored = services.collectionList.overrides.placementOf(name);
    const before =
      stored !== undefined && stored.group === this.#group.id
        ? this.#assignmentOf(this.#withReturned(name, stored))
        : undefined;
    const kept = this.#kept.get(name) ?? new Map<string, KeptCollection>();
    const restricted = isRestrictedNow(this.#parts, entry);
    const responses = Array.from(this.#statuses, ([nodeId, { space, approved, departure }]): Response => {
      const role = before?.holders.includes(nodeId) ? "holder" : before?.substitutes.includes(nodeId) && "substitute";
      const terms = `${space} ${approved.length} ${restricted} ${departure}`;
      return { nodeId, role: role || undefined, state: kept.get(nodeId)?.state, terms };
    });
    const { offer } = services.collectionList.handovers.of(name);
    return {
      ...{ name, bytes, before, kept, mirrors },
      offeredTo: offer && presentId(offer.to),
      copies: groupCopiesOf(copies).targetCopies,
      isRestricted: restricted,
      admitted: entry.holders && new Set([...entry.holders, ...custodians].map(presentId)),
      ...refusals.update(responses, nowMs),
    };
  }

  #add(member: string, status: MemberStatus, self: string): void {
    this.#statuses.set(member, status);
    for (const kept of status.kept) {
      const owner = this.#parts.presentId(kept.owner);
      const name = owner === self ? kept.collection : this.#former.get(`${owner}/${kept.collection}`);
      if (name === undefined) continue;
      const reports = this.#kept.get(name) ?? new Map<string, KeptCollection>();
      if (owner === self || !reports.has(member)) this.#kept.set(name, reports.set(member, kept));
    }
  }

  /** A former owner or a competing adopter that has given way keeps its copy, as after a handover. */
  #withReturned(name: string, placement: Placement): Placement {
    const { services, presentId } = this.#parts;
    const { adoptions = [], gathering } = services.collectionList.handovers.of(name);
    const isPlaced = isAmong(placedMembers(placement), presentId);
    const returned = [...adoptions.map(({ owner }) => owner), ...(gathering?.members ?? [])]
      .map(presentId)
      .filter((nodeId) => !isPlaced(nodeId) && (this.#kept.get(name)?.get(nodeId)?.bytes ?? 0) > 0);
    return { ...placement, holders: [...placement.holders, ...returned.map(literalId)] };
  }

  #assignmentOf({ custodians: _custodians, ...stored }: Placement): Assignment {
    const present = (nodeIds: readonly string[] = []) => [...new Set(nodeIds.map(this.#parts.presentId))];
    const holders = present(stored.holders);
    const substitutes = present(stored.substitutes).filter((nodeId) => !holders.includes(nodeId));
    return { ...stored, holders, substitutes, replaced: present(stored.replaced), released: present(stored.released) };
  }

  #factsOf({ nodeId, isApproved, isBlocked, isRemoved }: Member): MemberFacts {
    const { statuses, presentId, isPlain } = this.#parts;
    const { health } = statuses.presenceOf(this.#group.setting.name, nodeId);
    const { available = 0, approved = [], site, departure } = this.#statuses.get(nodeId) ?? {};
    const isGone = isBlocked || health === "lost" || departure !== undefined || isPlain(nodeId);
    const isPresent = health === "connected" && !isRemoved;
    return {
      standing: isGone ? "gone" : isPresent ? "present" : "waiting",
      isApproved: isApproved && !isBlocked,
      approves: new Set(approved.map(presentId)),
      site,
      available: isRemoved ? 0 : available,
    };
  }
}
