/**
 * Decides whether a collection has its copies without that of this archive. The evidence is this archive's own copy map,
 * because whoever has stolen the owner's key can claim anything.
 */
import { isDeepStrictEqual } from "node:util";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { KeptState } from "../../../contract/reports/group-view.ts";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import type { CopyMapService } from "../../copy-map/copy-map-service.ts";
import type { FetchStatus, HeldGroup, Memberships } from "../interfaces.ts";
import type { Holding } from "./plan.ts";

export interface EvidenceParts {
  readonly copyMap: Pick<CopyMapService, "summaries" | "verifiedAmong">;
  readonly fetchStatus: FetchStatus;
  readonly memberships: Pick<Memberships, "get">;
  readonly presentId: PresentId;
}

export type Purpose = "delete" | "leave";

/** The owner has withdrawn files, or wants fewer copies. Deleting the copy would take that consent for granted. */
export const awaitsConsent = ({ withdrawn, agreedCopies, placement }: Holding): boolean =>
  withdrawn > 0 || agreedCopies > placement.copies;

/** For one pass or one command. It asks each member at most once. */
export class OtherCopies {
  readonly #parts: EvidenceParts;
  readonly #group: HeldGroup;
  readonly #signal: AbortSignal;
  readonly #statuses = new Map<string, Promise<MemberStatus | undefined>>();
  #mayAsk = true;

  constructor(parts: EvidenceParts, group: HeldGroup, signal: AbortSignal) {
    this.#parts = parts;
    this.#group = group;
    this.#signal = signal;
  }

  /** By the last statuses of the members. */
  readonly areVerified = (holding: Holding, purpose: Purpose): Promise<boolean> =>
    this.#areVerifiedAt(stayingMembers(holding, purpose), holding, purpose);

  /**
   * Also asks the members whether they still keep it. Call it only when this archive's own status says that it leaves, or
   * that the copy is released: of two members that rely on each other, at least one then sees that the other is going.
   */
  readonly areConfirmed = async (holding: Holding, purpose: Purpose): Promise<boolean> => {
    if (!(await this.areVerified(holding, purpose))) return false;
    const members = stayingMembers(holding, purpose);
    const keeps = await Promise.all(members.map((nodeId) => this.#stillKeeps(nodeId, holding)));
    const confirmed = members.filter((_nodeId, at) => keeps[at]);
    return (await this.#areVerifiedAt(confirmed, holding, purpose)) && this.#isCurrent();
  };

  /** From now on, only the responses so far count, and nothing waits for a member. */
  stopAsking(): void {
    this.#mayAsk = false;
  }

  /** While the members were asked, an administrator may have cancelled the departure, or ended a consent or an approval. */
  #isCurrent(): boolean {
    const { setting, members } = this.#group;
    const now = this.#parts.memberships.get(setting.name);
    return isDeepStrictEqual([now?.setting, now?.members], [setting, members]);
  }

  async #areVerifiedAt(nodeIds: readonly string[], holding: Holding, purpose: Purpose): Promise<boolean> {
    const { copyMap } = this.#parts;
    const { local = "", placement, agreedCopies, stored, withdrawn, isDeleted } = holding;
    const needed = Math.max(placement.copies, purpose === "delete" ? agreedCopies : 0);
    if (isDeleted || nodeIds.length < needed || (purpose === "delete" && withdrawn > 0)) return false;
    const { fewestCopies = 0, bytes = 0 } = copyMap.summaries().find((one) => one.collection === local) ?? {};
    if (bytes < stored || fewestCopies < needed) return false;
    return ((await copyMap.verifiedAmong(local, nodeIds, this.#signal)) ?? 0) >= needed;
  }

  /** An owner keeps its own files when it leaves. */
  async #stillKeeps(nodeId: string, holding: Holding): Promise<boolean> {
    const { ownerId, collection } = holding;
    const { departure, collections = [], kept = [] } = (await this.#statusOf(nodeId)) ?? {};
    if (nodeId === ownerId) return departure !== "left" && collections.some((one) => one.collection === collection);
    const copy = kept.find((one) => one.collection === collection && this.#parts.presentId(one.owner) === ownerId);
    return departure === undefined && isKept(copy?.state, holding);
  }

  async #statusOf(nodeId: string): Promise<MemberStatus | undefined> {
    if (!this.#mayAsk) return this.#statuses.get(nodeId);
    const status = this.#statuses.get(nodeId) ?? this.#parts.fetchStatus(nodeId, this.#group.id ?? "", this.#signal);
    this.#statuses.set(nodeId, status);
    return status;
  }
}

/**
 * Copies at members that leave, or that the owner no longer asks for, may be deleted at any time, and do not count.
 * Whoever has the coordinator's key can add unapproved members, so their copies do not justify a deletion.
 */
function stayingMembers(holding: Holding, purpose: Purpose): readonly string[] {
  const { self, ownerId, owner, placement, memberOf } = holding;
  const holders = [...placement.holders, ...placement.substitutes].filter((nodeId) => {
    const { isGone, isApproved, state } = memberOf(nodeId);
    return nodeId !== self && !isGone && (isApproved || purpose === "leave") && isKept(state, holding);
  });
  return owner.isLost ? holders : [ownerId, ...holders];
}

const isKept = (state: KeptState | undefined, { placement }: Holding): boolean =>
  state === "copying" || state === "complete" || (state === "full" && placement.divided === true);
