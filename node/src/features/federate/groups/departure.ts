/** Says what an archive that leaves a group waits for, and which files it could not delete. In English. Pure. */

import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { GroupMember, GroupView, KeptState } from "../../../contract/reports/group-view.ts";
import type { HeldGroup, KeptCopy } from "../../../federation/groups/interfaces.ts";
import { takesCopies } from "../../../model/peers/group-figures.ts";

interface Departure {
  readonly held: HeldGroup;
  readonly self: PresentNodeId;
  readonly kept: readonly KeptCopy[];
  readonly leaving: GroupView["leaving"];
  readonly approves: (by: string, of: string) => boolean | undefined;
  readonly handovers?: GroupView["handovers"];
}

type Members = ReadonlyMap<string, GroupMember>;
type StatesOf = (copy: KeptCopy) => ReadonlyMap<string, KeptState | undefined> | undefined;

const MOST_NAMED = 5;
const HANDOVERS = {
  blocked: "its new owner is away, or lacks space or an approval",
  copying: "its new owner lacks files",
  offered: "its new owner has to accept it",
  accepted: "its new owner has not taken it over yet",
} as const;

export function departureMessageOf(facts: Departure, members: Members, statesOf: StatesOf): string | undefined {
  const { held, self, kept, leaving, handovers = [] } = facts;
  if (held.state === "Left") return held.setting.leave?.deleteCopies === true ? undeletedOf(kept) : undefined;
  if (held.state !== "Leaving") return undefined;
  const copies = kept.filter(({ isAwaited }) => isAwaited);
  const awaited = [
    ...copies.map(
      (copy) => `${copy.local ?? copy.collection} (${reasonsOf(facts, copy, members, statesOf).join("; ")})`,
    ),
    ...handovers.flatMap(({ from, local, state }) => (from === self ? `${local} (${HANDOVERS[state]})` : [])),
  ];
  if (awaited.length > 0) return `waiting for ${listOf(awaited)}`;
  const mustHandOver = held.coordinator === self && leaving?.remaining === 0;
  return mustHandOver ? "waiting for a member to take over as the coordinator" : undefined;
}

function undeletedOf(kept: readonly KeptCopy[]): string | undefined {
  const left = kept.filter(({ local, bytes }) => local !== undefined && bytes > 0);
  if (left.length === 0) return undefined;
  const byReason = Map.groupBy(left, ({ lacksConsent, promisedUntil }) => {
    if (lacksConsent === true) return "you have not consented to the owner's withdrawals or lower number of copies";
    return promisedUntil === undefined ? "other copies can no longer be checked" : promiseText(promisedUntil);
  });
  const clauses = Array.from(
    byReason,
    ([reason, copies]) => `the files of ${listOf(copies.map(({ local = "" }) => local))} stay, because ${reason}`,
  );
  return `${clauses.join("; ")}; to delete them, use archive-node mirror remove NAME --delete-files`;
}

function promiseText(until: string): string {
  return `this archive has promised a peer to keep files until ${until.slice(0, 10)}`;
}

function listOf(items: readonly string[]): string {
  const more = items.length > MOST_NAMED ? ` and ${items.length - MOST_NAMED} more` : "";
  return `${items.slice(0, MOST_NAMED).join(", ")}${more}`;
}

function reasonsOf(
  { held, self, approves }: Departure,
  copy: KeptCopy,
  members: Members,
  statesOf: StatesOf,
): readonly string[] {
  const deletes = held.setting.leave?.deleteCopies === true;
  const { owner, known } = copy;
  const states = statesOf(copy);
  const others = [...members.values()].filter((one) => !one.isSelf && one.nodeId !== owner && takesCopies(one));
  const reasons = others.flatMap((member) => {
    const state = states?.get(member.nodeId);
    const hidesList = deletes && known.restricted && approves(member.nodeId, self) === false;
    const delay = hidesList ? "has not approved this archive" : delayOf(member, state, deletes, held.setting.name);
    const asHolder = known.holders.includes(member.nodeId) ? delay : undefined;
    const reason = refusalOf(state, known.handovers !== undefined) ?? asHolder;
    return reason === undefined ? [] : `${member.name} ${reason}`;
  });
  const { health = "lost" } = members.get(owner) ?? {};
  if (health !== "connected") reasons.push("its owner does not respond");
  const staying = others.filter(({ nodeId }) => known.holders.includes(nodeId)).length + Number(health !== "lost");
  if ((known.missing_bytes ?? 0) > 0) reasons.push("no further member has room and may keep it");
  else if (staying < known.copies) reasons.push("no replacement is named");
  if (copy.promisedUntil !== undefined) reasons.push(promiseText(copy.promisedUntil));
  return reasons.length > 0 ? reasons : ["some files lack verified copies at the other members"];
}

function refusalOf(state: KeptState | undefined, wasHandedOver: boolean): string | undefined {
  if (state === "full") return "has no room";
  if (state === "declined") return "has declined it";
  return state === "released" && wasHandedOver
    ? "has an older copy, and may have to consent to the handover"
    : undefined;
}

function delayOf(
  { nodeId, health, isApproved }: GroupMember,
  state: KeptState | undefined,
  deletes: boolean,
  group: string,
): string | undefined {
  if (health !== "connected") return "does not respond";
  if (state === "copying") return "lacks files";
  if (state !== "complete") return "has not accepted it yet";
  return deletes && !isApproved
    ? `is not approved here: run archive-node group approve ${group} ${nodeId.slice(0, 8)}`
    : undefined;
}
