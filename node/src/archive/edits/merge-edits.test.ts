import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { CLOSED_RULES } from "../../contract/collections/collection-rules.ts";
import { signSuccession } from "../../contract/identity/succession.ts";
import { mergeReturned, restrictedEdits } from "./merge-edits.ts";

const rules = (access: string, more: object = {}) => ({ access, embargoSeconds: 0, exclude: [], ...more });
const hosts = (prefix: string) => Array.from({ length: 600 }, (_, at) => `${prefix}${at}.example`);
const room = { networks: ["192.0.2.0/24"] };
const page = { address: "example.org/a", reason: "", tellReaders: true };

/** The value that applies afterwards. */
function merged(kind: string, stored: unknown, returned: unknown, returnedDay: number): unknown {
  const edit = (value: unknown, day: number) => ({ kind, key: "a", value, author: "", editedAt: `2026-12-0${day}` });
  const result = mergeReturned(edit(stored, 2), edit(returned, returnedDay));
  return result === undefined ? stored : result.value;
}

test.each([
  ["collection", rules("Public"), rules("Private"), rules("Private")],
  ["collection", rules("Public"), rules("Federation", room), rules("Federation", room)],
  ["collection", rules("Private", room), rules("Federation"), rules("Private")],
  [
    "collection",
    rules("Public", { embargoSeconds: 9 }),
    rules("Public", { exclude: ["a.example"] }),
    rules("Public", { embargoSeconds: 9, exclude: ["a.example"] }),
  ],
  ["collection-description", { title: "a", isSilent: true }, { title: "a" }, { title: "a", isSilent: true }],
  ["withdrawn-page", page, null, page],
  ["withdrawn-page", page, { ...page, tellReaders: false }, { ...page, tellReaders: false }],
  ["token", { hash: "a" }, null, null],
  ["login-role", { group: "staff", role: "reader" }, null, null],
  ["peer-block", true, null, true],
  ["peer", {}, null, null],
  ["peer", { blocked: true }, null, { blocked: true }],
  ["peer", { suspend: true }, { trust: [] }, { suspend: true, trust: [] }],
  ["peer", { pins: ["a"] }, {}, { pins: ["a"] }],
  ["invitation", { name: "" }, { name: "", revokedMs: 1 }, { name: "", revokedMs: 1 }],
  [
    "mirror",
    { consent: { opening: true, deletions: true } },
    { consent: { opening: true } },
    { consent: { opening: true } },
  ],
  [
    "mirror",
    { rules: { access: "Private" } },
    { rules: { embargoSeconds: 9 } },
    { rules: rules("Private", { embargoSeconds: 9 }) },
  ],
  ["participation", { acceptChanges: true, networks: ["10.0.0.0/8"] }, { networks: [] }, { networks: [] }],
  ["promise", 1, 2, 2],
  [
    "crawl-definition",
    { campaign: { invite: ["a", "b"] } },
    { campaign: { invite: ["a"] } },
    { campaign: { invite: ["a"] } },
  ],
  ["policy", {}, { suspend: true }, { suspend: true }],
  ["relay", { enabled: true }, { enabled: false }, { enabled: false }],
  ["freed-copy", true, false, false],
])("the stricter %s wins, whichever is later and wherever it was set: %j and %j", (kind, one, other, expected) => {
  for (const day of [1, 3]) {
    expect(merged(kind, one, other, day)).toEqual(expected);
    expect(merged(kind, other, one, day)).toEqual(expected);
  }
});

test("a collection with too many exclusions becomes private", () => {
  const [one, other] = ["a", "b"].map((prefix) => rules("Public", { exclude: hosts(prefix) }));
  expect(merged("collection", one, other, 1)).toMatchObject({ access: "Private" });
});

test("among other values, the later one wins", () => {
  expect([1, 3].map((day) => merged("tags", ["stored"], ["returned"], day))).toEqual([["stored"], ["returned"]]);
});

const editOn = (day: number, kind: string, value: unknown) => ({
  kind,
  key: "a",
  value,
  author: "",
  editedAt: `2026-12-0${day}`,
});

test("the later end of a person's logins applies", () => {
  const [first, second] = [editOn(1, "ended-login", true), editOn(2, "ended-login", true)];
  expect(mergeReturned(first, second)).toEqual(second);
  expect(mergeReturned(second, first)).toBeUndefined();
  expect(restrictedEdits([first], [second])).toEqual([second]);
});

test("a handover stays signed, unless the collection came back later", () => {
  const signed = (version: number) => ({ handover: { version } });
  const of = (day: number, value: unknown) => editOn(day, "collection-handover", value);
  const later = of(2, { offer: { signed: signed(2) } });
  for (const own of [[], [of(1, { offer: {} })], [of(1, { received: [signed(1)] })]])
    expect(restrictedEdits(own, [later])).toEqual([later]);
  expect(restrictedEdits([of(3, { received: [signed(2), signed(3)] })], [later])).toEqual([]);
  expect(restrictedEdits([], [of(2, { offer: {} })])).toEqual([]);
});

test("the first recovery key of a peer stays", () => {
  const [first, second] = [editOn(1, "recovery-key", "owner"), editOn(2, "recovery-key", "thief")];
  expect(mergeReturned(first, second)).toBeUndefined();
  expect(mergeReturned(second, first)).toEqual(first);
});

test("a restored mirror is closed if its owner has set long rules since, and accepts no older record", () => {
  const restored = editOn(1, "mirror-state", { rules: rules("Public"), version: 1 });
  const later = editOn(2, "mirror-state", { rulesHash: "ab", version: 2 });
  expect(restrictedEdits([restored], [later])).toMatchObject([{ value: { rules: CLOSED_RULES, version: 2 } }]);
});

const newKey = () => generateKeyPairSync("ed25519").privateKey;
const retiredKey = newKey();
const [move, rival] = [signSuccession(retiredKey, newKey(), 1), signSuccession(retiredKey, newKey(), 2)];
const { old: OLD, new: NEW } = move.succession;
const REMOVED = "c".repeat(64);
const aboutOld = (day: number, kind: string, value: unknown) => ({ ...editOn(day, kind, value), key: OLD });

test.each([
  ["crawl-definition", (ids: string[]) => ({ campaign: { invite: ids } })],
  ["collection", (ids: string[]) => rules("Private", { holders: ids, ...(ids.length > 0 && { custodians: ids }) })],
  ["mirror-state", (ids: string[]) => ({ rules: rules("Private"), custodians: ids, enforcers: ids })],
])("%s keeps a peer under another id only after an accepted key change", (kind, listing) => {
  const moved = aboutOld(2, "identity-move", move);
  const kept = (own: readonly (typeof moved)[], later: readonly (typeof moved)[], ids = [OLD, NEW]) => {
    const [before = "", after = ""] = ids;
    const restored = editOn(1, kind, listing([before, REMOVED]));
    const changed = restrictedEdits([restored, ...own], [editOn(3, kind, listing([after])), ...later]);
    return changed.find((edit) => edit.kind === kind)?.value;
  };
  expect(kept([], [moved])).toEqual(listing([OLD]));
  expect(kept([moved], [], [NEW, OLD])).toEqual(listing([NEW]));
  expect(kept([], []), "unknown").toEqual(listing([]));
  expect(kept([moved], [aboutOld(3, "identity-revocation", {})]), "revoked").toEqual(listing([]));
  expect(kept([aboutOld(1, "identity-move", rival)], [moved]), "not the first move").toEqual(listing([]));
});
