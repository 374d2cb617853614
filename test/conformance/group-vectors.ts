/** The first list of a group, the one that hands the coordinator's role over, and statuses of members, for the test vectors. */
import type { KeyObject } from "node:crypto";
import Value from "typebox/value";
import type { Delegation } from "../../node/src/contract/identity/delegation.ts";
import { signGroupList } from "../../node/src/protocol/group-list.ts";
import { MemberStatusSchema } from "../../node/src/protocol/group-status.ts";

export function sampleGroup(delegation: Delegation, serviceKey: KeyObject, other: string) {
  const { node_id: founder, not_before: nowMs } = delegation.delegation;
  const members = [
    { node_id: founder, name: "Archive A", addresses: ["https://a.example.org/api/v1/federation"] },
    { node_id: other, name: "Archive B", addresses: [] },
  ];
  const origin = { name: "heritage", nonce: "00112233445566778899aabbccddeeff" };
  const content = { grace_seconds: 7 * 86_400, members };
  const signer = { delegation, serviceKey, nowMs };
  const first = signGroupList(origin, content, signer);
  const handedOver = signGroupList(first.list, { ...content, handOverTo: other }, signer);
  return { first, handedOver, idInput: `${founder} ${origin.nonce} ${origin.name}` };
}

export function memberStatusVectors() {
  const other = "b".repeat(64);
  const news = { collection: "news", copies: 2, holders: [other], substitutes: [], bytes: 100, restricted: false };
  const adoption = { owner: other, collection: "town", version: 1_764_000_000_000 };
  return [
    { collections: [{ ...news, title: "News", verified: 2 }] },
    { collections: [{ ...news, trashed: true }] },
    { collections: [], adopted: [{ collection: "news", adoptions: [adoption] }] },
    { collections: [{ ...news, trashed: "yes" }] },
  ].map((members) => {
    const status = { space: 1_000, used: 0, available: 1_000, approved: [other], kept: [], ...members };
    return { status, valid: Value.Check(MemberStatusSchema, status) };
  });
}
