import { expect, test } from "vitest";
import type { MirrorState } from "../../../archive/collections/mirror-states.ts";
import { CLOSED_RULES, type CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { CONSENT_KINDS } from "../../../contract/settings/mirrors.ts";
import { type CollectionRecord, wireRules } from "../../../protocol/collection-record.ts";
import { pendingConsents, type Terms, termsInForce, termsOf } from "./consent.ts";

const [SELF, OLD, NEW] = ["self", "old", "new"];
const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const NONE = { restrictedFiles: 0, files: 0, pages: 0, bytes: 0, examples: [], digest: "" };
const copies = (minCopies: number, targetCopies: number, maxCopies: number) => ({ minCopies, targetCopies, maxCopies });

function outcome(before: Partial<MirrorState>, asked: Partial<Terms>, accepted: typeof CONSENT_KINDS | [] = []) {
  const state = { owner: "", collection: "news", version: 1, rules: OPEN, custodians: [OLD], ...before };
  const wanted = { rules: OPEN, custodians: [OLD], holders: undefined, copies: undefined, ...asked };
  const terms = termsInForce(state, wanted, new Set(accepted), SELF);
  const after = { ...state, ...terms } as MirrorState;
  return { terms, wanted, pending: pendingConsents("news", after, wanted, { deletions: NONE, reopenings: NONE }) };
}

test.each<[string, Partial<MirrorState>, Partial<Terms>]>([
  ["an exclusion", {}, { rules: { ...OPEN, exclude: ["example.org"] } }],
  ["a longer embargo", { rules: { ...OPEN, embargoSeconds: 1 } }, { rules: { ...OPEN, embargoSeconds: 2 } }],
  [
    "private in place of an exclusion",
    { rules: { ...OPEN, exclude: ["a.org"] } },
    { rules: { ...OPEN, access: "Private" } },
  ],
  ["fewer custodians", {}, { custodians: [] }],
  ["this archive as a custodian", {}, { custodians: [OLD, SELF] }],
  ["more copies", { copies: copies(2, 3, 5) }, { copies: copies(3, 3, 5) }],
  ["the first numbers, where every file is kept", {}, { copies: copies(1, 1, 1) }],
])("applies at once: %s", (_name, before, asked) => {
  const { terms, wanted, pending } = outcome(before, asked);
  expect([terms, pending]).toEqual([wanted, []]);
});

test.each<[string, Partial<MirrorState>, Partial<Terms>, Partial<Terms>]>([
  ["opening", { rules: { ...OPEN, access: "Private" } }, {}, { rules: { ...OPEN, access: "Private" } }],
  ["opening", { rules: CLOSED_RULES }, {}, { rules: CLOSED_RULES }],
  [
    "opening",
    { rules: { ...OPEN, embargoSeconds: 9 } },
    { rules: { ...OPEN, exclude: ["a.org"] } },
    { rules: { ...OPEN, embargoSeconds: 9, exclude: ["a.org"] } },
  ],
  [
    "opening",
    { rules: { ...OPEN, exclude: ["a.org"] } },
    { rules: { ...OPEN, exclude: ["a.org"], visibilityRules: ["allow a.org/x"] } },
    { rules: { ...OPEN, exclude: ["a.org"] } },
  ],
  ["custodians", {}, { custodians: [NEW] }, { custodians: [] }],
  ["fewerCopies", { copies: copies(2, 3, 5) }, { copies: copies(3, 3, 3) }, { copies: copies(3, 3, 5) }],
  ["fewerCopies", { copies: copies(4, 4, 6) }, {}, { copies: copies(4, 4, 6) }],
  ["fewerCopies", { isDivided: true }, { copies: copies(1, 1, 1) }, { copies: copies(2, 3, 5) }],
])("waits for consent to %s (%#)", (kind, before, asked, inForce) => {
  const { terms, pending } = outcome(before, asked);
  expect(terms).toEqual({ ...terms, ...inForce });
  expect(pending).toMatchObject([{ kind }]);
  const accepted = outcome(before, asked, CONSENT_KINDS);
  expect([accepted.terms, accepted.pending]).toEqual([accepted.wanted, []]);
});

test("the id of a change depends on what would change, and on nothing else", () => {
  const idOf = (asked: Partial<Terms>) => outcome({ rules: CLOSED_RULES }, asked).pending[0]?.id;
  expect(idOf({ copies: copies(2, 3, 5) })).toBe(idOf({}));
  expect(idOf({ rules: { ...OPEN, access: "Federation" } })).not.toBe(idOf({}));
});

test.each<[string, Partial<CollectionRecord>]>([
  ["an unknown rule", { rules: { ...wireRules(OPEN), only_on_sundays: true } }],
  ["an unknown critical addition", { critical: ["redactions"] }],
  ["a deleted collection", { deleted: true }],
])("closes the mirror: %s", (_name, members) => {
  const record = { rules: wireRules(OPEN), custodians: [], mirrors: [], ...members } as CollectionRecord;
  expect(termsOf({ record, isRevoked: false }, String).rules).toEqual(CLOSED_RULES);
});
