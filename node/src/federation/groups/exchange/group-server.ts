/** Gives the members of a group its list and this archive's status. A former member learns only that it was removed. */

import type { PeerCaller } from "../../../archive/caller.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import { coordinatorOf, type GroupNotice, isListed } from "../../../protocol/group-list.ts";
import type { ListQuery, ListResponse, MembershipsResponse, StatusResponse } from "../../../protocol/group-messages.ts";
import { isReturning } from "../../../protocol/group-status.ts";
import { DocumentTags } from "../../documents/document-tags.ts";
import type { HeldList, MemberStatuses } from "../interfaces.ts";
import type { ListStore } from "./list-store.ts";
import type { OwnStatuses } from "./own-statuses.ts";

interface ServerParts {
  readonly lists: Pick<ListStore, "all">;
  readonly own: Pick<OwnStatuses, "revisionOf" | "statusFor">;
  readonly heard: Pick<MemberStatuses, "of">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
}

export class GroupServer {
  readonly tags = new DocumentTags((caller) => [
    ...this.#sharedWith(caller).map(([, { signed }]) => signed.sig),
    ...this.#sharedWith(caller, this.#parts.lists.all()).map(([group]) => this.#statusVersion(group)),
  ]);
  readonly #parts: ServerParts;

  constructor(parts: ServerParts) {
    this.#parts = parts;
  }

  /** @returns `undefined` if there is no such group, or the caller must not know of it */
  list(caller: PeerCaller, { id, name, have }: ListQuery): ListResponse | undefined {
    const { nodeId, presentId } = this.#parts;
    const shared = this.#sharedWith(caller).map(([, { signed }]) => signed);
    const named = shared.filter(({ list }) => id === undefined && list.name === name);
    // Founders choose their names independently.
    const signed =
      shared.find(({ list }) => list.id === id) ??
      named.find(({ list }) => presentId(list.founder) === nodeId()) ??
      named.find(({ list }) => presentId(coordinatorOf(list)) === nodeId());
    if (signed !== undefined) {
      const returning = have === undefined && this.#isReturning(caller, signed.list.id);
      return {
        tag: this.tags.tagOf(signed.sig),
        ...(signed.sig !== have && { signed }),
        ...(returning && { returning }),
      };
    }
    const notice = this.notice(id);
    return notice && { notice };
  }

  /** For a member that has lost everything but its key. */
  memberships(caller: PeerCaller): MembershipsResponse | undefined {
    const ids = this.#sharedWith(caller).map(([, { signed }]) => signed.list.id);
    return ids.length === 0 ? undefined : { ids: ids.slice(0, GROUP_LIMITS.groups) };
  }

  /** Only members and former members know the id. */
  notice(id: string | undefined): GroupNotice | undefined {
    return this.#served().find(([, one]) => one.signed.list.id === id)?.[1].signed.notice;
  }

  /** Also after this archive's removal: members that were not told of that would take it for lost. */
  status(caller: PeerCaller, id: string): StatusResponse | undefined {
    const [group] =
      this.#sharedWith(caller, this.#parts.lists.all()).find(([, { signed }]) => signed.list.id === id) ?? [];
    if (group === undefined) return undefined;
    const status = this.#parts.own.statusFor(group, caller.nodeId);
    return status && { tag: this.tags.tagOf(this.#statusVersion(group)), status };
  }

  #isReturning({ nodeId }: PeerCaller, id: string): boolean {
    return this.#served().some(
      ([group, { signed }]) => signed.list.id === id && isReturning(this.#parts.heard.of(group, nodeId)),
    );
  }

  #statusVersion(group: string): string {
    return `${group} ${this.#parts.own.revisionOf(group)}`;
  }

  #served(): readonly (readonly [string, HeldList])[] {
    return this.#parts.lists.all().filter(([, { removedBy }]) => removedBy === undefined);
  }

  #sharedWith({ nodeId }: PeerCaller, lists = this.#served()): readonly (readonly [string, HeldList])[] {
    return lists.filter(([, { signed }]) => isListed(signed.list, nodeId, this.#parts.presentId));
  }
}
