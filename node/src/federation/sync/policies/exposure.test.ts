import { expect, test } from "vitest";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { exposedBy, type Restrictions } from "./exposure.ts";

const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const PRIVATE: CollectionRules = { ...OPEN, access: "Private" };
const page = { id: "1", by: "owner" } as const;
type Given = Partial<Restrictions<typeof page>>;
const dark = { rules: [PRIVATE] };
const liftable = (owner: string, ...localRules: CollectionRules[]) => ({ ...dark, liftable: { owner, localRules } });

test.each<[string, Given, Given, unknown]>([
  ["public to public", {}, {}, []],
  ["public to private", {}, dark, []],
  ["private to private", dark, dark, []],
  ["private to public", dark, {}, "rules"],
  ["out of an embargo", { rules: [{ ...OPEN, embargoSeconds: 1 }] }, {}, "rules"],
  ["out of a visibility rule", { rules: [{ ...OPEN, visibilityRules: ["exclude example.org"] }] }, {}, "rules"],
  ["from a dark copy to a collection that staff can read", dark, { ...dark, isMirror: false }, "rules"],
  ["away from a withdrawn page", { pages: [page] }, {}, [page]],
  ["with a withdrawn page", { pages: [page] }, { pages: [page] }, []],
  ["to a page that the owner can show again", { pages: [page] }, { ...liftable("a"), pages: [page] }, [page]],
  ["to a mirror that the owner can open", dark, liftable("a"), "rules"],
  ["to a mirror that the holder keeps closed", dark, liftable("a", PRIVATE), []],
  ["between mirrors that one owner can open", liftable("a"), liftable("a"), []],
  ["between mirrors that two owners can open", liftable("b"), liftable("a"), "rules"],
  ["out of the holder's own rules", liftable("a", PRIVATE), liftable("a"), "rules"],
  ["to public, with consent in advance", liftable("a"), { ...liftable("a"), rules: [OPEN] }, "rules"],
])("a move %s", (_, source, target, exposed) => {
  const mirror = { rules: [OPEN], pages: [], isMirror: true };
  expect(exposedBy({ ...mirror, ...target }, { ...mirror, ...source })).toEqual(exposed);
});
