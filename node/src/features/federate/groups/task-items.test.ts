/** Which buttons an archive gets for a lost member. */
import { expect, test } from "vitest";
import {
  type DescribedMember,
  describedGroup,
  memberId,
} from "../../../../../test/testkit/components/described-group.ts";
import type { Orphan } from "../../../federation/groups/interfaces.ts";
import { GROUP_ACTIONS } from "./action-forms.ts";
import { findingOf } from "./overview-items.ts";
import { tasksOf } from "./task-items.ts";
import { groupViewOf } from "./view.ts";

const [self, lost, museum, city] = [memberId(0), memberId(1), memberId(2), memberId(3)];

function tasksWith(member: DescribedMember, ...described: readonly Partial<Orphan>[]) {
  const facts = describedGroup([{}, { health: "lost", ...member }, {}, {}], []);
  const orphans = described.map((orphan, at) => ({
    ...{ owner: lost, collection: `c${at}`, local: `c${at}`, title: "News", isRestored: false },
    ...{ state: "open" as const, adopters: [], ...orphan },
  }));
  return tasksOf(groupViewOf({ ...facts, held: { ...facts.held, coordinator: self }, orphans }), "en");
}

test.each<[string, DescribedMember, Partial<Orphan>[], string[][]]>([
  ["all its collections are adopted at once", {}, [{}, {}], [["adopt-and-remove", "adopt"]]],
  ["a removal is no second decision", { isRemoved: true }, [{ adopters: [city] }], [["confirm-and-remove", "confirm"]]],
  ["an owner that responds is not removed", { health: "connected" }, [{ adopters: [city] }], [["confirm"]]],
  ["a decision is asked for once", { isGivenUp: true }, [{ state: "adopting" }], [[]]],
  ["without collections it is only removed", {}, [], [["remove-member"]]],
  ["the owner itself can only accept", { health: "connected" }, [{ owner: self, adopters: [city] }], [["yield"]]],
])("%s", (_case, member, orphans, expected) => {
  expect(tasksWith(member, ...orphans).map(({ actions }) => actions.map(([action]) => action))).toEqual(expected);
});

test("a group is not reported as safe during an adoption", () => {
  const group = groupViewOf(describedGroup([{}, {}, {}], [{ owner: 1, holders: [0, 2] }]));
  const collections = [{ local: "news", title: "News", state: "adopting", adopters: [], isRestored: false }] as const;
  const adopting = { ...group, lostMembers: [{ nodeId: city, name: "City", collections }] };
  expect([group, adopting].map((one) => findingOf(one, "en").level)).toEqual(["good", "waiting"]);
});

test("each of two adopters has its own button", () => {
  const inputs = tasksWith({}, { adopters: [museum, city] }).map(({ key }) => GROUP_ACTIONS.confirm.input("g", key));
  expect(inputs).toEqual([museum, city].map((adopter) => ({ name: "g", member: lost, adopter })));
});
