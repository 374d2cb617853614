/** What pages, operations and reports are given of the groups of this archive. */

import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { GroupView, WhatIf } from "../../../contract/reports/group-view.ts";
import type {
  Adoptions,
  GroupEditor,
  Handovers,
  HeldGroup,
  Keeping,
  MemberStatuses,
  Memberships,
  Placements,
} from "../../../federation/groups/interfaces.ts";
import type { LocalFacts } from "../copies/local-facts.ts";
import { sharedReading } from "../copies/shared-reading.ts";
import { StallClock } from "../copies/stall-clock.ts";
import { approvalsOf, type GroupFacts, groupViewOf, keptStatesOf } from "./view.ts";
import { outsideOf, whatIfOf } from "./what-if.ts";

export interface GroupService {
  readonly editor: () => Promise<GroupEditor>;
  readonly handovers: () => Promise<Handovers>;
  readonly adoptions: () => Promise<Adoptions>;
  readonly free: Keeping["free"];
  readonly checkFree: Keeping["checkFree"];
  readonly checkDeletions: Keeping["checkDeletions"];
  readonly views: () => readonly GroupView[];
  /** For the operator. Their messages name no collections, because some may be restricted. */
  readonly reportedViews: () => readonly GroupView[];
  readonly view: (group: string) => GroupView | undefined;
  /** @param view - a current one */
  readonly whatIf: (view: GroupView) => (member: string) => WhatIf;
}

interface GroupParts {
  readonly memberships: Memberships;
  readonly editor: GroupEditor;
  readonly statuses: MemberStatuses;
  readonly placements: Placements;
  readonly keeping: Keeping;
  readonly handovers: Handovers;
  readonly adoptions: Adoptions;
}

export interface LoadedGroups {
  /** `undefined`: the archive has had no group since its start. */
  readonly current: GroupParts | undefined;
  readonly load: () => Promise<GroupParts>;
}

interface Surroundings extends Pick<GroupFacts, "nameOf" | "presentId"> {
  readonly nodeId: () => PresentNodeId;
  readonly localFacts: () => ReadonlyMap<string, LocalFacts>;
  readonly isUnconfirmed: () => boolean;
}

export function groupService(
  groups: LoadedGroups,
  { nodeId, nameOf, presentId, localFacts, isUnconfirmed }: Surroundings,
  titleOf: (collection: string) => string,
): GroupService {
  const clock = new StallClock();
  /** The keys of the shortages that the latest views have met. */
  const observed = new Set<string>();
  const factsOf = (
    { statuses, placements, keeping, handovers, adoptions }: GroupParts,
    held: HeldGroup,
  ): GroupFacts => {
    const [group, self] = [held.setting.name, nodeId()];
    return {
      ...{ held, self, nameOf, presentId },
      statusOf: (member) => statuses.of(group, member),
      presenceOf: (member) => statuses.presenceOf(group, member),
      own: placements.report(group, self),
      kept: keeping.all(group),
      verifiedHere: (local) => localFacts().get(local)?.summary.fewestCopies,
      localFacts: (local) => localFacts().get(local),
      stalledMs: (key, shortage) => {
        observed.add(key);
        return clock.observe(key, shortage, performance.now());
      },
      isUnconfirmed: isUnconfirmed(),
      usedBytes: keeping.report(group, self).used,
      leaving: keeping.leaving(group),
      handovers: handovers.list(group),
      adopted: adoptions.report(held, self),
      orphans: adoptions.list(group).map((one) => ({ ...one, title: titleOf(one.local) })),
    };
  };
  const factsNamed = (group: string): GroupFacts | undefined => {
    const parts = groups.current;
    const held = parts?.memberships.get(group);
    return parts && held && factsOf(parts, held);
  };
  const views = sharedReading((): readonly GroupView[] => {
    const parts = groups.current;
    observed.clear();
    const all = parts?.memberships.all().map((held) => groupViewOf(factsOf(parts, held))) ?? [];
    clock.keepOnly(observed);
    return all;
  });
  return {
    editor: async () => (await groups.load()).editor,
    handovers: async () => (await groups.load()).handovers,
    adoptions: async () => (await groups.load()).adoptions,
    free: async (...copy) => (await groups.load()).keeping.free(...copy),
    checkFree: async (...copy) => (await groups.load()).keeping.checkFree(...copy),
    checkDeletions: async (...group) => (await groups.load()).keeping.checkDeletions(...group),
    views,
    reportedViews: () =>
      views().map((view) =>
        view.hasNewIdentity ? view : { ...view, message: groups.current?.memberships.get(view.name)?.message },
      ),
    view: (group) => views().find(({ name }) => name === group),
    whatIf: (view) => {
      const facts = factsNamed(view.name);
      const approves = facts === undefined ? () => undefined : approvalsOf(facts);
      const statesOf = facts && keptStatesOf(facts);
      return (member) => ({
        ...whatIfOf(view, approves, member, statesOf, facts?.localFacts),
        ...(member === nodeId() && { outside: outsideOf(view, [...localFacts().values()]) }),
      });
    },
  };
}
