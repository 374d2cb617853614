import { expect, test } from "vitest";
import { isActionUrl } from "../safety/site-actions.ts";
import { purposeOf } from "./control-choice.ts";
import { TriedControls } from "./tried-controls.ts";

test.each([
  ["Watch the video", "", "play"],
  ["Watch", "play-button", "play"],
  ["Buy and play", "", undefined],
  ["Add to list", "play-list", undefined],
])("a button %j with the class %j is tried as %s", (label, names, expected) => {
  const place = { key: "", kind: "", addresses: [], isInSearch: false, isOfSite: false };
  const rules = { isLoggedIn: true, isForeign: false, mayFollow: () => true };
  expect(purposeOf({ ...place, role: "button", label, names }, rules)).toBe(expected);
});

test("a path that ends in an editing verb is an action only with a query", () => {
  const urls = ["/cart/add?id=7", "/save.php?note=a", "/docs/create", "/post?id=7"];
  expect(urls.map(isActionUrl)).toEqual([true, true, false, false]);
});

test.each([
  ["Search", false],
  ["Next page", true],
])("a link %j that was tried is due with the address of another page: %s", (label, expected) => {
  const origin = "https://ferns.example";
  const place = {
    kind: "nav.>a.#",
    role: "link",
    names: "",
    addresses: [],
    isInSearch: false,
    isOfSite: true,
  } as const;
  const linkOn = (page: string) => ({ ...place, label, key: `${origin}/${page}?x=`, url: `${origin}/${page}?x=` });
  const tried = new TriedControls();
  tried.record(origin, linkOn("first"), { isUseful: true, isRepeated: false });
  expect(tried.verdictOf(origin, linkOn("second")) === "due").toBe(expected);
});

test.each([
  ["disclosure", ["done", "skipped", "due"]],
  ["link", ["done", "done", "done"]],
] as const)("after eight of the role %s have loaded nothing, only a larger budget may try more", (role, expected) => {
  const place = { kind: "details.>summary.#", role, names: "", addresses: [], isInSearch: false, isOfSite: false };
  const part = (number: number) => ({ ...place, label: `Part ${number}`, key: `${number}` });
  const tried = new TriedControls();
  for (let number = 1; number <= 8; number += 1) tried.record("", part(number), { isUseful: false, isRepeated: false });
  expect([tried.verdictOf("", part(8), 4), tried.verdictOf("", part(9)), tried.verdictOf("", part(9), 4)]).toEqual(
    expected,
  );
});

const CONTROL = { key: "", kind: "", label: "", names: "", addresses: [], isInSearch: false, isOfSite: false };
const VISITOR = { isLoggedIn: false, isForeign: false, mayFollow: () => true };

test.each([
  ["Height: Activate to sort", "show"],
  ["Order: activate to remove sorting", "show"],
  ["Sort by rate", "show"],
  ["Clear all filters", "show"],
  ["Click to expand", "show"],
  ["Activate", undefined],
  ["Click to activate", undefined],
  ["Click to sort and delete", undefined],
  ["Order: click to continue", undefined],
  ["Clear all", undefined],
])("a button %j is tried as %s", (label, expected) => {
  expect(purposeOf({ ...CONTROL, role: "button", label }, VISITOR)).toBe(expected);
});

test.each([
  ["/news", "Filtrer", "", "rubrique", true],
  ["/news", "Apply", "views-exposed-form", "field_area", true],
  ["/news", "Näytä", "", "year", true],
  ["/poll", "Äänestä", "", "answer", false],
  ["/poll", "Submit", "", "answer", false],
  ["/news", "Save", "filters", "year", false],
  ["/news", "Show", "", "subscribe", false],
  ["/news?csrf=5f3a", "Filter", "", "year", false],
  ["/news?action=save", "Filter", "", "year", false],
])("a form for %s with the button %j, the class %j and the list %j is submitted: %s", (...row) => {
  const [address, label, names, choice, expected] = row;
  const control = { ...CONTROL, role: "submit", label, form: { address, label, names, choices: [choice] } } as const;
  const purposes = [VISITOR, { ...VISITOR, isLoggedIn: true }].map((rules) => purposeOf(control, rules));
  expect(purposes).toEqual([expected ? "filter" : undefined, undefined]);
});
