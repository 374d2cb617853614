/** Asks the members of a group whether this archive has taken part in it. An empty volume looks like a first join. */
import { isAmong, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import type { FetchList, FetchStatus } from "../interfaces.ts";

export interface EarlierMembershipParts {
  readonly rosters: { readonly presentId: PresentId };
  readonly fetchList: FetchList;
  readonly fetchStatus: FetchStatus;
  readonly nodeId: () => PresentNodeId;
}

/** A member that does not respond delays a first join by this much. */
const ASK_MS = 3_000;
/** A status can be large. */
const CONCURRENT_STATUSES = 4;

/** Copies are placed only by and at members that have joined. An approval shows nothing, because it can come first. */
function partiesToCopies({ kept, collections }: MemberStatus) {
  return [...kept.map(({ owner }) => owner), ...collections.flatMap((one) => [...one.holders, ...one.substitutes])];
}

/** Any member is believed, because its claim only withholds approvals. @param id - of the group */
export async function wasMember(
  { rosters, fetchList, fetchStatus, nodeId }: EarlierMembershipParts,
  id: string,
  members: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const limit = anySignal([signal, AbortSignal.timeout(ASK_MS)]);
  const statuses = new Semaphore(CONCURRENT_STATUSES);
  const ask = async (member: string): Promise<boolean> => {
    const received = await fetchList(member, { id }, limit);
    if (received === undefined || "notice" in received) return false;
    if (received.returning === true) return true;
    using _permit = await statuses.acquire();
    const status = await fetchStatus(member, id, limit);
    return status !== undefined && isAmong(partiesToCopies(status), rosters.presentId)(nodeId());
  };
  const responses = await Promise.all(members.map((member) => ask(member).catch(() => false)));
  signal.throwIfAborted();
  return responses.includes(true);
}
