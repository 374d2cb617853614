/** The facts of a group that a test describes. Members are numbered from 0, which is the archive that looks at it. */
import type { KeptState } from "../../../node/src/contract/reports/group-view.ts";
import type { GroupFacts } from "../../../node/src/features/federate/groups/view.ts";
import type { Member, Presence } from "../../../node/src/federation/groups/interfaces.ts";
import type { OwnCollection } from "../../../node/src/protocol/group-status.ts";

export interface DescribedMember extends Partial<Member> {
  readonly name?: string;
  readonly health?: Presence["health"];
  readonly space?: number;
  /** Those that it has not approved. */
  readonly distrusts?: readonly number[];
}

export interface DescribedCollection extends Partial<Omit<OwnCollection, "holders" | "substitutes">> {
  readonly owner: number;
  readonly holders: readonly number[];
  readonly substitutes?: readonly number[];
  /** By member. Default: holders are complete, and substitutes stand by. */
  readonly states?: Readonly<Record<number, KeptState>>;
}

export const memberId = (member: number): string => member.toString(16).padStart(2, "0").repeat(32);

export function describedGroup(
  members: readonly DescribedMember[],
  described: readonly DescribedCollection[],
): GroupFacts {
  const ids = members.map((_member, at) => memberId(at));
  const all = described.map(({ owner, holders, substitutes = [], states, ...more }, at) => {
    const defaults = { collection: `c${at}`, copies: 3, bytes: 100, restricted: false, verified: holders.length + 1 };
    const known = { ...defaults, ...more, holders: holders.map(memberId), substitutes: substitutes.map(memberId) };
    const keepers = [...holders, ...substitutes];
    const stateAt = (member: number) => states?.[member] ?? (holders.includes(member) ? "complete" : "standby");
    const { collection, ...unnamed } = known;
    const isNamed = !known.restricted || owner === 0 || keepers.includes(0);
    return { owner, keepers, stateAt, known, collection, told: isNamed ? known : unnamed, isNamed };
  });
  const keptBy = (member: number) =>
    all
      .filter(({ keepers }) => keepers.includes(member))
      .map(({ owner, stateAt, known, collection, isNamed }) => {
        const state = stateAt(member);
        return {
          owner: memberId(owner),
          state,
          bytes: state === "standby" ? 0 : known.bytes,
          known,
          collection,
          isNamed,
        };
      });
  const usedBy = (member: number) => keptBy(member).reduce((sum, { bytes }) => sum + bytes, 0);
  const ownedBy = (member: number) => all.flatMap(({ owner, told }) => (owner === member ? told : []));
  const statuses = members.map(({ space = 1_000, distrusts = [] }, at) => ({
    ...{ space, used: usedBy(at), available: 0, collections: ownedBy(at) },
    approved: ids.filter((_id, other) => !distrusts.includes(other)),
    kept: keptBy(at).map(({ owner, state, bytes, collection, isNamed }) => ({
      owner,
      state,
      bytes,
      ...(isNamed && { collection }),
    })),
  }));
  const listed = members.map((member, at) => ({
    ...{ nodeId: memberId(at), addresses: [], isApproved: true, isBlocked: false, isRemoved: false },
    ...member,
  }));
  return {
    held: {
      ...{ state: "Member", coordinator: memberId(1), successors: [], graceSeconds: 7 * 86_400 },
      setting: { name: "heritage", space: statuses[0]?.space ?? 0 },
      members: listed.slice(1),
    },
    self: memberId(0),
    nameOf: (nodeId) => members[ids.indexOf(nodeId)]?.name ?? `m${ids.indexOf(nodeId)}`,
    presentId: (nodeId) => nodeId,
    statusOf: (nodeId) => statuses[ids.indexOf(nodeId)],
    presenceOf: (nodeId) => {
      const { health = "connected" } = members[ids.indexOf(nodeId)] ?? {};
      return health === "away" || health === "lost" ? { health, sinceMs: Date.UTC(2026, 0) } : { health };
    },
    own: ownedBy(0),
    kept: keptBy(0).map((copy) => ({ ...copy, local: `kept-${copy.collection}` })),
    verifiedHere: () => undefined,
    localFacts: () => undefined,
    stalledMs: () => 0,
    usedBytes: usedBy(0),
    leaving: undefined,
  };
}
