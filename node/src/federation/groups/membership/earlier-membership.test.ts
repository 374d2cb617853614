import { expect, test } from "vitest";
import { sameId } from "../../../contract/identity/present-id.ts";
import type { SignedGroupList } from "../../../protocol/group-list.ts";
import type { MemberStatus } from "../../../protocol/group-status.ts";
import { type EarlierMembershipParts, wasMember } from "./earlier-membership.ts";

const placed = (holders: string[], substitutes: string[]) => ({ collections: [{ holders, substitutes }] });

test.each<[object, boolean]>([
  [{ kept: [{ owner: "self" }] }, true],
  [placed(["self"], []), true],
  [placed([], ["self"]), true],
  [{ approved: ["self"], kept: [{ owner: "other" }], ...placed(["other"], []) }, false],
])("a member of an earlier release with the status %j shows a return: %s", async (status, expected) => {
  const parts: EarlierMembershipParts = {
    rosters: { presentId: sameId },
    nodeId: () => "self",
    fetchList: async (peer) => (peer === "away" ? Promise.reject(new Error(peer)) : { signed: {} as SignedGroupList }),
    fetchStatus: async (): Promise<MemberStatus> => ({
      ...{ space: 0, used: 0, available: 0, approved: [], kept: [], collections: [] },
      ...status,
    }),
  };
  expect(await wasMember(parts, "id", ["away", "member"], new AbortController().signal)).toBe(expected);
});
