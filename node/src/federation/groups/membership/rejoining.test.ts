import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { signDelegation } from "../../../contract/identity/delegation.ts";
import { sameId } from "../../../contract/identity/present-id.ts";
import { signGroupList } from "../../../protocol/group-list.ts";
import { listedName } from "./coordinator.ts";
import { isPreferred } from "./rejoining.ts";

function newSigner() {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  const delegation = signDelegation(privateKey, publicKey, { notBefore: 0, notAfter: 10_000 });
  return { delegation, serviceKey: privateKey, nowMs: 1_000, id: delegation.delegation.node_id };
}

test("a rebuild follows a handover, but no member that has made itself the coordinator, whichever holder is first", () => {
  const [founder, member] = [newSigner(), newSigner()];
  const members = [founder, member].map(({ id }) => ({ node_id: id, name: "", addresses: [] }));
  const content = { grace_seconds: 60, members };
  const { list } = signGroupList({ name: "heritage", nonce: "0".repeat(32) }, content, founder);
  const claimed = signGroupList(list, content, member).list;
  const handedOver = signGroupList(list, { ...content, handOverTo: member.id }, founder).list;
  expect([isPreferred(claimed, list, sameId), isPreferred(list, claimed, sameId)]).toEqual([false, true]);
  expect([isPreferred(handedOver, list, sameId), isPreferred(list, handedOver, sameId)]).toEqual([true, false]);
});

test.each([
  ["Town Museum", undefined, "Town Museum"],
  ["Town Museum", "new.example.org", "Town Museum"],
  ["Town Museum", "City Museum", "City Museum"],
  ["old.example.org", "new.example.org", "new.example.org"],
  ["", "new.example.org", "new.example.org"],
])("a member that is listed as %j and announces %j is listed as %j", (name, announced, expected) => {
  const record = {
    ...(announced && { name: announced }),
    tunnel_endpoint: "https://new.example.org/api/v1/federation",
  };
  const before = { node_id: "museum", name, addresses: ["https://old.example.org/api/v1/federation"] };
  expect(listedName(record, before)).toBe(expected);
});
