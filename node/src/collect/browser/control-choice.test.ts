import { expect, test } from "vitest";
import { isActionUrl } from "../safety/site-actions.ts";
import { purposeOf, showsMore } from "./control-choice.ts";
import { ControlCombinations } from "./control-combinations.ts";
import { unnumberedName } from "./request-names.ts";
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
  ["Sort by date and save", undefined],
  ["Delete post. Click to sort", undefined],
  ["Activate to get alerts", undefined],
])("a button %j is tried as %s", (label, expected) => {
  expect(purposeOf({ ...CONTROL, role: "button", label }, VISITOR)).toBe(expected);
});

test.each([
  ["/news", "Filtrer", "", "rubrique", true],
  ["/news", "Apply", "views-exposed-form", "field_area", true],
  ["/news", "Näytä", "", "year", true],
  ["/poll", "Äänestä", "", "answer", false],
  ["/poll", "Submit", "", "answer", false],
  ["/news", "Filter by coast", "", "coast", true],
  ["/cause", "Show your support", "", "side", false],
  ["/x", "Abstimmen und Ergebnis anzeigen", "", "wahl", false],
  ["/x", "Show results", "", "answer", false],
  ["/x", "Show results", "", "coast", true],
  ["/x?kysely=7", "Äänestä", "", "topic", false],
  ["/contact", "Submit", "", "subject", false],
  ["/news", "Apply", "filters", "action", false],
  ["/news", "Save", "filters", "year", false],
  ["/news", "Show", "", "subscribe", false],
  ["/news?csrf=5f3a", "Filter", "", "year", false],
  ["/news?action=save", "Filter", "", "year", false],
])("a form for %s with the button %j, the class %j and the list %j is submitted: %s", (...row) => {
  const [address, label, names, choice, expected] = row;
  const form = { address, label, names, choices: [choice], fields: [] };
  const control = { ...CONTROL, role: "submit", label, form } as const;
  const purposes = [VISITOR, { ...VISITOR, isLoggedIn: true }].map((rules) => purposeOf(control, rules));
  expect(purposes).toEqual([expected ? "filter" : undefined, undefined]);
});

test.each([
  ["Ferns", [], "filter"],
  ["Save as my default", [], undefined],
  ["Ferns", ["nimi"], "other"],
])("a check box %j in a form with the fields %j is tried as %s", (label, fields, expected) => {
  const form = { address: "/news", label: "Submit", names: "", choices: ["topic"], fields };
  expect(purposeOf({ ...CONTROL, role: "option", label, form }, VISITOR)).toBe(expected);
});

test("a filter is reported with another choice, but not with the other options of its list", () => {
  const combinations = new ControlCombinations();
  const untried = ["coast east", "coast west", "year 2019"].map((key) => {
    combinations.addChoice({ ...CONTROL, role: "option", key, list: key.slice(0, -5), choice: key.slice(-4) });
    return combinations.untried();
  });
  expect(untried).toEqual([undefined, undefined, '"east" with "2019"']);
});

test.each([
  ["data?region=north&year=2020", ["data?region=south&year=2020", "data?region=north&year=2021"], '"0" with "1"'],
  ["north/2020.json", ["south/2020.json", "east/2020.json", "north/2021.json"], '"0" with "2"'],
  ["tabs/first", ["tabs/second", "tabs/third", "menu"], undefined],
  ["item?id=1&name=a", ["item?id=2&name=b", "item?id=3&name=c"], undefined],
  ["api/news", ["api/events", "reviews/7"], undefined],
])("after %s, plain buttons that request %j are reported as %s", (first, requests, expected) => {
  const combinations = new ControlCombinations();
  combinations.addRequests([`https://example.org/${first}`]);
  for (const [at, path] of requests.entries())
    combinations.addRequests([`https://example.org/${path}`], { ...CONTROL, role: "button", label: String(at) });
  expect(combinations.untried()).toBe(expected);
});

const FORM = "application/x-www-form-urlencoded";
const dashboard = (values: readonly unknown[], changed: readonly string[]) =>
  JSON.stringify({ inputs: values.map((value) => ({ value })), changed });
const multipart = (...values: readonly string[]) =>
  `${values.map((value, at) => `--b\r\nContent-Disposition: form-data; name="f${at}"\r\n\r\n${value}\r\n`).join("")}--b--`;

test.each([
  [FORM, ["region=north&year=2020", "region=south&year=2020", "region=north&year=2021"], true],
  [FORM, ["list=all", "list=all&region=south", "list=all&year=2021"], true],
  ["application/json", [dashboard(["n", 1], []), dashboard(["s", 1], ["region"]), dashboard(["n", 2], ["year"])], true],
  ["multipart/form-data; boundary=b", [multipart("n", "1"), multipart("s", "1"), multipart("n", "2")], true],
  ["application/x-protobuf", ["n1", "s1", "n2"], true],
  ["application/x-protobuf", ["n1", "s1"], false],
  [FORM, ["r=n&y=1", "r=s&y=1", "r=n&y=2"].map((end) => `state=${"x".repeat(5_000)}&${end}`), true],
  [FORM, ["tab=first&id=1", "tab=second&id=2", "tab=third&id=3"], false],
  ["application/json", ['{"query":"a"}', '{"query":"b","book":1}', '{"query":"c","year":1}'], false],
])("plain buttons that post %s are reported if they may be combined: case %#", (type, bodies, isReported) => {
  const combinations = new ControlCombinations();
  for (const [at, body] of bodies.entries()) {
    const control = at === 0 ? undefined : ({ ...CONTROL, role: "button", label: String(at) } as const);
    combinations.addRequests([unnumberedName("https://example.org/data", Buffer.from(body), type)], control);
  }
  expect(combinations.untried()).toBe(isReported ? '"1" with "2"' : undefined);
});

test.each([
  [{ role: "submit", label: "Add to basket" }, false],
  [{ role: "submit", label: "Post comment" }, false],
  [{ role: "submit", label: "Lähetä" }, false],
  [{ role: "button", label: "Delete" }, false],
  [{ role: "submit", label: "Next page" }, true],
  [{ role: "button", label: "Show more", isWriter: true }, true],
  [{ role: "button", label: "Reviews" }, true],
  [{ role: "option", label: "Shop order", choice: "Price" }, true],
] as const)("a reader loses something if %j is held back: %s", (control, expected) => {
  const rules = { isLoggedIn: true, isForeign: false, mayFollow: () => true };
  expect(showsMore({ ...CONTROL, ...control }, rules)).toBe(expected);
});

test("the entry of a navigation that links to its own page is tried on one page only", () => {
  const entry = (label: string) => ({
    ...CONTROL,
    role: "button" as const,
    key: label,
    label,
    isPlain: true,
    isOfSite: true,
  });
  const tried = new TriedControls();
  tried.record("", entry("Ferns"), { isUseful: false, isRepeated: false });
  expect(tried.verdictOf("", entry("Mosses"))).toBe("done");
});
