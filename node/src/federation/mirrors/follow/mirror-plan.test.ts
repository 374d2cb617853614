import { expect, test } from "vitest";
import type { MirrorState, OwnerTie } from "../../../archive/lifecycle/stored-mirror.ts";
import { CLOSED_RULES } from "../../../contract/collections/collection-rules.ts";
import type { PresentId } from "../../../contract/identity/present-id.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import type { StoredRecord } from "../records/interfaces.ts";
import type { Binding } from "./binding.ts";
import { MirrorError } from "./errors.ts";
import { type ObservedMirror, planMirror } from "./mirror-plan.ts";

const REF = { owner: "library", collection: "news" };
const HELD: MirrorState = { ...REF, rules: CLOSED_RULES, version: 1 };
const OWNER = { isMember: false, isPartner: true, hasCampaign: false };
const presentId = ((id: string) => id.replace("former-", "")) as PresentId;
const entry = (binding: Binding, more: Partial<MirrorSetting> = {}) => ({
  entry: { binding, setting: { name: "news", peer: "library", collection: "news", ...more } },
});
const record = (members: object) => ({ stored: { record: members, isRevoked: false } as StoredRecord });
const plan = (observed: Partial<ObservedMirror>) =>
  planMirror({
    ...{ ...entry("bound"), state: HELD, stored: undefined, placed: undefined, newOwner: undefined },
    ...{ isConfirmed: false, owner: OWNER, self: presentId("museum"), presentId, ...observed },
  });
const updateOf = (observed: Partial<ObservedMirror>) => plan(observed).actions.find((one) => one.type === "update");
const TO_CITY = entry("take-over", { peer: "city" });

test.each<[string, Partial<ObservedMirror>, actions: string, watches: string]>([
  ["an own collection", { entry: undefined, state: undefined }, "", ""],
  ["a new entry", { ...entry("free"), state: undefined }, "claim", ""],
  ["a corrected entry", { ...entry("free", { peer: "city" }), state: REF }, "forget claim", ""],
  ["a followed mirror", {}, "update", "entry:library"],
  ["an owner with a new key", { state: { ...HELD, owner: "former-library" } }, "update", "entry:former-library"],
  ["a removed mirror", { entry: undefined }, "update", "kept:library"],
  ["a removed mirror without a record", { entry: undefined, state: REF }, "forget", ""],
  ["a forbidden entry", { entry: "forbidden" }, "update", "kept:library"],
  ["an entry in conflict", entry(new MirrorError("MIRROR_EXISTS", { name: "news" })), "update", "kept:library"],
  ["an unconfirmed take-over", TO_CITY, "update", "entry:city kept:library"],
  ["a confirmed take-over", { ...TO_CITY, isConfirmed: true }, "update take-over", "entry:city kept:library"],
  ["a handover", { newOwner: { ...REF, owner: "city" } }, "update", "entry:library newOwner:city"],
  ["an adopted mirror", { entry: undefined, state: { ...REF, transition: { type: "adopted" } } }, "", ""],
])("plans for %s", (_name, observed, actions, watches) => {
  const planned = plan(observed);
  const watched = Object.entries(planned.watches).flatMap(([kind, ref]) => (ref ? `${kind}:${ref.owner}` : []));
  expect([planned.actions.map(({ type }) => type).join(" "), watched.join(" ")]).toEqual([actions, watches]);
});

test.each<[OwnerTie | undefined, Partial<typeof OWNER>, OwnerTie | undefined]>([
  [undefined, { isPartner: false }, undefined],
  [undefined, { isMember: true }, "partner"],
  ["partner", { isPartner: false }, "parted"],
  ["parted", {}, "partner"],
  ["unchecked", { isPartner: false }, undefined],
])("the tie %s to the owner %j becomes %s", (ownerTie, owner, expected) => {
  const state = { ...HELD, ...(ownerTie && { ownerTie }) };
  expect(updateOf({ state, owner: { ...OWNER, ...owner } })?.change).toMatchObject({ ownerTie: expected });
});

const consent = { deletions: true };
test.each<[string, Partial<ObservedMirror>, string[]]>([
  ["the entry", entry("bound", { consent }), ["deletions"]],
  ["an entry for another owner", entry("take-over", { peer: "city", consent }), []],
  ["an entry for a former owner", { ...entry("bound", { consent }), ...record({ offer: { signed: {} } }) }, []],
  ["a group", { placed: { owner: "library", show: undefined } }, ["custodians"]],
])("the consents in advance of %s", (_name, observed, expected) => {
  expect(updateOf(observed)?.accepted).toEqual(new Set(expected));
});

test("an invitation to contribute counts only with an accepted campaign", () => {
  const invited = record({ contributors: ["former-museum"] });
  expect(updateOf(invited)?.change.contributors).toBeUndefined();
  expect(updateOf({ ...invited, owner: { ...OWNER, hasCampaign: true } })?.change.contributors).toEqual(["museum"]);
});

test("a mirror can become index-only only before its first record", () => {
  const indexOnly = entry("bound", { indexOnly: true });
  expect([REF, HELD].map((state) => updateOf({ ...indexOnly, state })?.change.isIndexOnly)).toEqual([true, undefined]);
});
