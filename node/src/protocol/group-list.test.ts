import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { signDelegation } from "../contract/identity/delegation.ts";
import { nodeIdOf } from "../contract/identity/node-id.ts";
import { type PresentId, sameId } from "../contract/identity/present-id.ts";
import {
  coordinatorOf,
  isRemovedBy,
  LIST_LIMITS,
  type ListContent,
  listFlaw,
  type SignedGroupList,
  signGroupList,
  standingOf,
} from "./group-list.ts";

const NOW = 1_764_000_000_000;

function archive() {
  const [identity, service] = [generateKeyPairSync("ed25519").privateKey, generateKeyPairSync("ed25519")];
  const delegation = signDelegation(identity, service.publicKey, { notBefore: NOW, notAfter: NOW + 86_400_000 });
  return { id: nodeIdOf(createPublicKey(identity)), delegation, serviceKey: service.privateKey };
}

const [a, b, c, stranger] = [archive(), archive(), archive(), archive()];
type Archive = typeof a;
const listing = (...archives: Archive[]) => archives.map(({ id }) => ({ node_id: id, name: "", addresses: [] }));

function sign(by: Archive, previous?: SignedGroupList, content: Partial<ListContent> = {}, nowMs = NOW) {
  const whole = { grace_seconds: 60, members: listing(a, b, c), ...content };
  const signed = signGroupList(previous?.list ?? { name: "heritage", nonce: "0".repeat(32) }, whole, { ...by, nowMs });
  expect(listFlaw(signed, NOW)).toBeUndefined();
  return signed;
}

const standing = (next: SignedGroupList, held: SignedGroupList, presentId: PresentId = sameId) =>
  standingOf(next.list, held.list, presentId);

test("nobody else can found a group with the same id, or change its list", () => {
  const first = sign(a);
  expect(sign(b).list.id).not.toBe(first.list.id);
  expect(standing(sign(b, undefined, {}, NOW + 5), first)).toBe("ignored");
  expect(listFlaw({ ...first, list: { ...first.list, founder: b.id } }, NOW)).toContain("its id is not the hash");
  expect(listFlaw({ ...first, list: { ...first.list, members: listing(a) } }, NOW)).toContain("does not verify");
  expect(listFlaw({ ...first, notice: sign(a, first).notice }, NOW)).toContain("another list");
  expect([standing(sign(a, first), first), standing(first, sign(a, first))]).toEqual(["newer", "ignored"]);
});

test("a member that has missed versions follows handovers, and a former coordinator cannot take the role back", () => {
  const first = sign(a);
  const toB = sign(a, first, { handOverTo: b.id });
  const last = sign(c, sign(b, toB, { handOverTo: c.id }), { members: listing(b, c) });
  expect([coordinatorOf(toB.list), coordinatorOf(last.list)]).toEqual([b.id, c.id]);
  expect([standing(toB, first), standing(last, first)]).toEqual(["newer", "newer"]);
  expect(standingOf(last.notice.notice, first.list, sameId)).toBe("newer");
  expect([a, b].map(({ id }) => isRemovedBy(last.notice, [id]))).toEqual([true, false]);
  expect(standing(sign(a, first, {}, NOW + 1_000), toB)).toBe("ignored");
  expect(standing(sign(b, toB, {}, NOW + 1_000), sign(b, toB, { handOverTo: a.id }))).toBe("ignored");
});

test("a successor's list is only an offer, also after a handover, and only from a member", () => {
  const first = sign(a);
  const offer = sign(b, first);
  expect([standing(offer, first), standing(sign(b, offer, { handOverTo: c.id }), first)]).toEqual(["offer", "offer"]);
  expect(standing(sign(b, offer), offer)).toBe("newer");
  expect(standing(sign(stranger, first, { members: listing(stranger) }), first)).toBe("ignored");
});

test("the coordinator's new key is followed, and its former one signs nothing", () => {
  const moved: PresentId = (id) => (id === a.id ? stranger.id : id);
  const first = sign(a);
  expect(standing(sign(stranger, first, { members: listing(stranger, b) }), first, moved)).toBe("newer");
  expect(standing(sign(a, first), first, moved)).toBe("ignored");
  expect(standing(sign(b, sign(a, first, { handOverTo: b.id })), first, moved)).toBe("offer");
});

test("only the latest terms are kept", () => {
  let [held, last] = [sign(a), sign(a)];
  for (let at = 0; at < LIST_LIMITS.terms + 2; at += 1) {
    const [from, to] = at % 2 === 0 ? [a, b] : [b, a];
    const content = { grace_seconds: 60, members: listing(a, b), handOverTo: to.id };
    [held, last] = [last, signGroupList(last.list, content, { ...from, nowMs: NOW })];
  }
  expect([last.list.terms.length, listFlaw(last, NOW), standing(last, held)]).toEqual([64, undefined, "newer"]);
});
