/** The owner's side of a handover: its offers, and the step that signs a collection over and makes it a mirror. */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { placementEdit } from "../../../archive/collections/collection-overrides.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { handoverEdit, withoutOffer } from "../../../archive/lifecycle/stored-handovers.ts";
import { rulesOf, stricterRules } from "../../../contract/collections/collection-rules.ts";
import { literalId, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { GroupHandover } from "../../../contract/reports/group-view.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { copyCountsOf } from "../../../contract/settings/policies.ts";
import { type Offer, type SignedHandover, signHandover } from "../../../protocol/collection-handover.ts";
import type { Acceptance } from "../../../protocol/group-status.ts";
import { isAhead } from "../../../protocol/signed-versions.ts";
import type { NodeIdentity } from "../../identity/node-identity.ts";
import { updateState } from "../../mirrors/follow/apply-record.ts";
import { formerOwnEdit } from "../../mirrors/follow/placed-mirrors.ts";
import { versionEdit } from "../../mirrors/owner/known-versions.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import type { LostHandovers } from "../../mirrors/recovery/lost-handovers.ts";
import type { OutgoingPeers } from "../../peers/outgoing-peers.ts";
import { GroupError } from "../errors.ts";
import type { HeldGroup, MemberStatuses } from "../interfaces.ts";

export interface GivingParts {
  readonly services: Pick<ArchiveServices, "settings" | "edits" | "collectionList" | "mirrorStates">;
  readonly records: Pick<CollectionRecords, "own">;
  readonly statuses: MemberStatuses;
  readonly lostHandovers: Pick<LostHandovers, "repeat" | "close">;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly links: Pick<OutgoingPeers, "timeOf">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
  readonly nameOf: (nodeId: string) => string;
}

export class Giving {
  readonly #parts: GivingParts;

  constructor(parts: GivingParts) {
    this.#parts = parts;
  }

  /** @throws {GroupError} */
  checkMember({ setting: { name: group }, members }: HeldGroup, nodeId: string): void {
    const [found, member] = [members.find((one) => one.nodeId === nodeId), this.#parts.nameOf(nodeId)];
    if (found?.isRemoved !== false) throw new GroupError("NOT_A_MEMBER", { group, member });
    if (!found.isApproved || found.isBlocked) throw new GroupError("NOT_APPROVED", { group, member });
    if (this.#parts.statuses.of(group, nodeId)?.departure !== undefined) throw new GroupError("LEAVING", { member });
  }

  /** @throws {GroupError} */
  check(group: HeldGroup, collection: string, to: string): void {
    const { services, presentId, nameOf } = this.#parts;
    const entry = this.#ownIn(group).find(({ name }) => name === collection);
    if (entry === undefined) throw new GroupError("NOT_IN_GROUP", { group: group.setting.name, collection });
    this.checkMember(group, to);
    const { holders, custodians = [] } = services.collectionList.namedCustody(entry);
    if (holders !== undefined && ![...holders, ...custodians].map(presentId).includes(to))
      throw new GroupError("NOT_A_HOLDER", { collection, member: nameOf(to) });
  }

  async offer({ setting }: HeldGroup, collection: string, to: string, author: string): Promise<void> {
    const { services, presentId } = this.#parts;
    const { offer, ...before } = services.collectionList.handovers.of(collection);
    if (offer !== undefined && presentId(offer.to) === to) return;
    const since = Math.max(Date.now(), (offer?.since ?? 0) + 1);
    const state = { offer: { to, since }, group: setting.name, ...(setting.leave && { isLeaving: true }) };
    await services.edits.write(handoverEdit(collection, { ...withoutOffer(before), ...state }));
    await this.#log(author, collection, "offered to", to);
  }

  /** @throws {GroupError} */
  async cancel(collection: string, author: string): Promise<void> {
    const { collectionList, edits } = this.#parts.services;
    const { offer, ...before } = collectionList.handovers.of(collection);
    if (offer === undefined) return;
    if (offer.signed !== undefined) throw new GroupError("HANDED_OVER", { collection });
    await edits.write(handoverEdit(collection, withoutOffer(before)));
    await this.#log(author, collection, "no longer offered to", offer.to);
  }

  list(group: HeldGroup): readonly GroupHandover[] {
    const { nodeId } = this.#parts;
    return this.#ownIn(group).flatMap(({ name: collection }) => {
      const to = this.#recipientOf(group, collection);
      if (to === undefined) return [];
      return { collection, local: collection, from: nodeId(), to, state: this.#stateOf(group, collection, to) };
    });
  }

  /** The collections that may need an offer, or that a member says it has received from this archive. */
  concerned(group: HeldGroup): readonly string[] {
    const leaving = group.setting.leave?.to === undefined ? [] : this.#ownIn(group).map(({ name }) => name);
    return [...leaving, ...this.#reportedIn(group).map(({ signed }) => signed.handover.collection)];
  }

  /** Ends the offer if the collection is no longer in its group. */
  async endObsolete(name: string, groups: readonly HeldGroup[]): Promise<void> {
    const { settings, collectionList } = this.#parts.services;
    const { offer, group, isLeaving } = collectionList.handovers.of(name);
    const [entry, held] = [settings.get("collections", name), groups.find(({ setting }) => setting.name === group)];
    if (offer === undefined || offer.signed !== undefined || entry === undefined) return;
    const stays = isLeaving === true && held !== undefined && held.setting.leave?.to === undefined;
    if (stays || entry.value.group !== group) await this.cancel(name, "");
  }

  /** Makes the offer of a member that leaves, and signs an offer that is accepted. */
  async advance(group: HeldGroup, collection: string, author: string): Promise<void> {
    const { services, statuses, lostHandovers } = this.#parts;
    if (!this.#isOwn(collection)) return;
    const lost = this.#reportedIn(group).filter(({ signed }) => signed.handover.collection === collection);
    for (const { signed, isApproved } of lost)
      await (isApproved ? lostHandovers.repeat(signed) : lostHandovers.close(signed));
    const to = this.#recipientOf(group, collection);
    if (to === undefined || !this.#mayOffer(group, collection, to)) return;
    await this.offer(group, collection, to, author);
    const { offer } = services.collectionList.handovers.of(collection);
    const accepted = this.#acceptanceOf(group, collection, to);
    const isThere = statuses.presenceOf(group.setting.name, to).health === "connected";
    if (offer !== undefined && accepted !== undefined && isThere) await this.#sign(group, offer, accepted, author);
  }

  /** After a restore, a member may own what this archive takes for its own. A former key may have been stolen. */
  #reportedIn({
    setting,
    members,
  }: HeldGroup): readonly { readonly signed: SignedHandover; readonly isApproved: boolean }[] {
    const { statuses, nodeId: self } = this.#parts;
    return members.flatMap(({ nodeId, isApproved, isBlocked }) => {
      const reported = statuses.of(setting.name, nodeId)?.collections.flatMap(({ handovers = [] }) => handovers) ?? [];
      const ofSelf = reported.filter(
        ({ handover }) => literalId(handover.owner) === self() && this.#isOwn(handover.collection),
      );
      // One for each collection, however many a member makes up.
      const byName = new Map(ofSelf.map((signed) => [signed.handover.collection, { signed, isApproved }]));
      return isBlocked ? [] : [...byName.values()];
    });
  }

  #isOwn(collection: string): boolean {
    const entry = this.#parts.services.settings.get("collections", collection)?.value;
    return entry !== undefined && entry.mirror === undefined;
  }

  #recipientOf({ setting }: HeldGroup, collection: string): string | undefined {
    const { services, presentId } = this.#parts;
    const named = setting.leave?.to ?? services.collectionList.handovers.of(collection).offer?.to;
    return named === undefined ? undefined : presentId(named);
  }

  #ownIn({ setting }: HeldGroup): readonly CollectionConfig[] {
    return this.#parts.services.collectionList.own().filter(({ group }) => group === setting.name);
  }

  #mayOffer(group: HeldGroup, collection: string, to: string): boolean {
    try {
      this.check(group, collection, to);
      return true;
    } catch (error) {
      if (error instanceof GroupError) return false;
      throw error;
    }
  }

  #acceptanceOf({ setting }: HeldGroup, collection: string, to: string): Acceptance | undefined {
    const { services, statuses } = this.#parts;
    const since = services.collectionList.handovers.of(collection).offer?.since;
    return statuses.of(setting.name, to)?.accepts?.find((one) => one.collection === collection && one.since === since);
  }

  #stateOf(group: HeldGroup, collection: string, to: string): GroupHandover["state"] {
    const { services, statuses, presentId, nodeId } = this.#parts;
    if (!this.#mayOffer(group, collection, to)) return "blocked";
    if (this.#acceptanceOf(group, collection, to) !== undefined) return "accepted";
    const { placement } = services.settings.get("collections", collection)?.value ?? {};
    const { state } =
      statuses
        .of(group.setting.name, to)
        ?.kept.find((one) => one.collection === collection && presentId(one.owner) === nodeId()) ?? {};
    const isAsked = placement?.holders.map(presentId).includes(to) === true;
    if (!isAsked || state === "full" || state === "declined") return "blocked";
    return state === "complete" ? "offered" : "copying";
  }

  /** In one write, so the collection takes no file from the moment that the new owner can learn of the signature. */
  async #sign(group: HeldGroup, offer: Offer, { collection: name, as }: Acceptance, author: string): Promise<void> {
    const { services, records, identity, links, presentId } = this.#parts;
    const { settings, collectionList, mirrorStates } = services;
    const [entry, record] = [settings.get("collections", name)?.value, records.own(name)];
    // After a restore, its rules may be outdated.
    if (entry === undefined || record === undefined || collectionList.isInDoubt(name)) return;
    const origin = withoutOffer(collectionList.handovers.of(name));
    const { nodeId: owner, delegation, serviceKey } = identity.keys();
    const to = { owner: literalId(presentId(offer.to)), collection: as };
    const version = Math.max(Date.now(), record.version + 1, (origin.received?.at(-1)?.handover.version ?? 0) + 1);
    // A handover cannot be signed again, so it waits until the clock is right.
    if (isAhead(version, links.timeOf(to.owner) ?? Date.now())) return;
    const signed = signHandover({ owner, collection: name, version, delegation, to }, serviceKey);
    const { custodians = [], holders, enforcers, copies } = entry;
    const rules = rulesOf({ ...entry, networks: [] });
    const custody = {
      custodians: custodians.map(literalId),
      ...(holders && { holders: holders.map(literalId) }),
      ...(enforcers && { enforcers: [...enforcers] }),
    };
    await mirrorStates.save(
      name,
      {
        ...to,
        ...custody,
        ...(copies && { copies: copyCountsOf(copies) }),
        rules,
        version: 0,
        transition: { type: "handing-over" },
      },
      handoverEdit(name, { ...origin, offer: { ...offer, signed } }),
      placementEdit(name, undefined),
      versionEdit(name, version),
      formerOwnEdit(name, to, group.setting.name),
    );
    // A restriction may have been saved while this was written.
    const written = settings.of("user", "collections")?.get(name);
    const stricter = written && rulesOf(stricterRules(rules, { ...written, networks: [] }));
    if (stricter && !isDeepStrictEqual(stricter, rules)) await updateState(services, name, { rules: stricter });
    await this.#log(author, name, "signed over to", to.owner);
  }

  #log(author: string, collection: string, what: string, member: string): Promise<void> {
    const subject = `${collection}: ${what} ${this.#parts.nameOf(member)} (${member})`;
    return this.#parts.changes.record(author, { action: "hand-over-collection", collection, subject });
  }
}
