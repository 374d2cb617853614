/** Decides about the lists and notices that members pass on. */

import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import {
  type GroupList,
  type GroupNotice,
  isListed,
  isRemovedBy,
  type SignedGroupList,
  signerOf,
  standingOf,
} from "../../../protocol/group-list.ts";
import { isBarelyValid } from "../../../protocol/signed-versions.ts";
import type { GroupLists, ReceiveList } from "../interfaces.ts";
import type { HeldGroups } from "./held-groups.ts";
import { recordEdits, SELF } from "./member-records.ts";
import type { Roster } from "./roster.ts";
import type { Rosters } from "./rosters.ts";

interface ReceivedListsParts {
  readonly rosters: Rosters;
  readonly lists: GroupLists;
  readonly groups: () => Pick<HeldGroups, "get" | "refresh" | "report">;
  readonly nodeId: () => PresentNodeId;
  readonly ownIds: () => readonly string[];
}

export class ReceivedLists {
  readonly #parts: ReceivedListsParts;
  /** By group and signer: offers of successors, and newer lists that cannot be accepted yet. */
  readonly #waiting = new Map<string, Map<string, SignedGroupList>>();

  constructor(parts: ReceivedListsParts) {
    this.#parts = parts;
  }

  readonly receive: ReceiveList = async (group, from, received) => {
    const { rosters, groups, nodeId } = this.#parts;
    using _permit = await rosters.lock();
    const roster = rosters.get(group);
    const head = "notice" in received ? received.notice.notice : received.signed.list;
    if (roster === undefined || mayBeReplaced(roster, head, from)) return;
    if ("notice" in received) return await this.#takeNotice(roster, received.notice);
    const { signed } = received;
    if (!isListed(signed.list, nodeId(), rosters.presentId)) return await this.#takeNotice(roster, signed.notice);
    const waiting = this.#waiting.get(group) ?? new Map<string, SignedGroupList>();
    const signer = signerOf(signed.list);
    const isLatest = signed.list.version > (waiting.get(signer)?.list.version ?? 0);
    if (isLatest && this.#standing(roster, signed) !== "ignored") this.#waiting.set(group, waiting.set(signer, signed));
    const message = await this.acceptWaiting(group);
    if (message !== undefined) groups().report(group, "list", { message });
    groups().refresh();
  };

  /** Needs the lock. @returns why a newer list still waits */
  async acceptWaiting(group: string): Promise<string | undefined> {
    const { rosters } = this.#parts;
    const waiting = this.#waiting.get(group) ?? new Map<string, SignedGroupList>();
    for (const [signer, signed] of waiting) {
      const roster = rosters.get(group);
      const standing = roster && this.#standing(roster, signed);
      if (standing === "offer") continue;
      if (standing === "newer" && roster !== undefined) {
        const problem = this.#obstacle(roster, signer);
        if (problem !== undefined) return problem;
        await rosters.store(roster, signed);
      }
      waiting.delete(signer);
    }
    return undefined;
  }

  #obstacle({ members }: Roster, signer: string): string | undefined {
    if (this.#parts.rosters.isBlocked(signer))
      return "the coordinator is blocked here, so its changes of the list are ignored";
    // A stolen key could otherwise fill the journal, by adding and removing members in turn.
    if (members.filter(({ isRemoved }) => isRemoved).length < GROUP_LIMITS.members) return undefined;
    return "a newer list waits until the removals of members are confirmed";
  }

  /** By the member that has signed them. */
  offersFor(roster: Roster): ReadonlyMap<string, SignedGroupList> {
    const offers = [...(this.#waiting.get(roster.setting.name) ?? [])].filter(
      ([signer, signed]) => this.#standing(roster, signed) === "offer" && !this.#parts.rosters.isBlocked(signer),
    );
    return new Map(offers);
  }

  #standing({ held }: Roster, { list }: SignedGroupList): ReturnType<typeof standingOf> {
    if (held === undefined || list.version <= (held.removedBy?.notice.version ?? 0)) return "ignored";
    const { presentId } = this.#parts.rosters;
    const standing = standingOf(list, held.signed.list, presentId);
    return standing === "offer" && !isListed(held.signed.list, signerOf(list), presentId) ? "ignored" : standing;
  }

  async #takeNotice({ setting, held, records, recordOf }: Roster, removedBy: GroupNotice): Promise<void> {
    const { rosters, lists, groups, ownIds } = this.#parts;
    const { notice } = removedBy;
    if (held === undefined || held.removedBy !== undefined || !isRemovedBy(removedBy, ownIds())) return;
    if (standingOf(notice, held.signed.list, rosters.presentId) !== "newer" || rosters.isBlocked(signerOf(notice)))
      return;
    const hasLeft = groups().get(setting.name)?.state === "Left";
    const own = hasLeft ? [[SELF, { ...recordOf(SELF), confirmedIn: notice.version }] as const] : [];
    await lists.save(setting.name, { ...held, removedBy }, ...recordEdits(notice.id, records, own, ""));
  }
}

/** A member whose clock was wrong too may pass on a version that the coordinator has replaced with a lower one. */
function mayBeReplaced(roster: Roster, head: Pick<GroupList, "version" | "delegation">, from: string): boolean {
  if (roster.isCoordinator) return roster.recordOf(SELF).replaced?.includes(head.version) === true;
  return from !== signerOf(head) && isBarelyValid(head.version, Date.now());
}
