import { expect, test } from "vitest";
import {
  areAsStrict,
  type CollectionRules,
  fromStoredRules,
  releasedRules,
  storedRules,
  stricterRules,
} from "../../contract/collections/collection-rules.ts";
import { withLayer } from "../../contract/collections/rule-layers.ts";
import { parseRule } from "../../contract/collections/visibility-rule.ts";
import { acceptEntries } from "../../contract/settings/accept-entries.ts";
import { surt } from "../captures/surt.ts";
import { mergeReturned } from "../edits/merge-edits.ts";
import { isVisible, scopeOf } from "./access.ts";
import { ruleSetOf } from "./rule-set.ts";

const NOW = new Date("2026-06-15T12:30:00Z");
const OPEN: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: [] };
const YEAR_SECONDS = 365 * 86_400;

/** @param capture - a URL, and optionally a space and the first digits of a time */
function shows(rules: CollectionRules, capture: string): boolean {
  const [url = "", digits = "2020"] = capture.split(" ");
  const timestamp = digits + "00000101000000".slice(digits.length);
  return isVisible(scopeOf(Object.assign(rules, { name: "web" }), NOW), { urlkey: surt(url), timestamp });
}

test.each<[name: string, rules: Partial<CollectionRules>, shown: string[], hidden: string[]]>([
  [
    "an allow list",
    { visibilityRules: ["exclude *", "allow *.example.org", "allow example.com/public/"] },
    ["a.example.org/x", "example.org", "example.com/public", "example.com/public/a", "example.com/public?a=1"],
    ["example.com", "example.com/publication", "example.organic", "dns:example.org"],
  ],
  [
    "addresses that end with an empty query or a dot",
    { visibilityRules: ["exclude *", "allow example.org/?*", "allow example.com/m?", "allow example.net/m/."] },
    ["example.org/?p=1", "example.com/m?p=1", "example.net/m"],
    ["example.org/staff", "example.com/mill", "example.net/mill"],
  ],
  [
    "exceptions within exclusions",
    { exclude: ["example.org/a"], visibilityRules: ["allow example.org/a/b", "exclude example.org/a/b/c"] },
    ["example.org", "example.org/a/b", "urn:text:https://example.org/a/b"],
    ["example.org/a", "example.org/a/b/c/d", "urn:text:https://example.org/a/b/c"],
  ],
  [
    "exact rules",
    { visibilityRules: ["exclude example.org", "allow example.org exact", "exclude example.com/a exact"] },
    ["https://www.example.org/", "example.com/a/b", "example.com/a?b"],
    ["example.org/a", "example.com/a", "example.com/a?__wb_method=post&b=1"],
  ],
  [
    "the same address twice",
    { visibilityRules: ["allow example.org/a/", "exclude example.org/a/", "allow example.org/a/ to=2014"] },
    ["example.org/a/b 20141231235959"],
    ["example.org/a/b 2015", "example.org/a 2015"],
  ],
  [
    "a rule outside its period leaves the decision to the next",
    { visibilityRules: ["exclude example.org to=2010", "exclude example.org/a from=2014-03 to=2014-05"] },
    ["example.org/a 201402", "example.org/a 201406"],
    ["example.org/a 201403", "example.org/a 20140531235959", "example.org/a 2009"],
  ],
  [
    "ages are rounded towards hiding",
    { visibilityRules: ["exclude a.org newer=1d", "exclude b.org", "allow b.org newer=1d", "exclude c.org older=1d"] },
    ["a.org 2026061411", "b.org 2026061413", "c.org 2026061414"],
    ["a.org 202606141231", "b.org 202606141229", "c.org 202606141229"],
  ],
  [
    "only ignore-embargo lifts the embargo",
    { embargoSeconds: YEAR_SECONDS, visibilityRules: ["allow a.org", "allow b.org ignore-embargo", "exclude b.org/x"] },
    ["a.org 2025", "b.org 2026"],
    ["a.org 2026", "c.org 2026", "b.org/x 2020"],
  ],
  [
    "subdomains of www",
    { visibilityRules: ["exclude *", "allow *.www.example.org"] },
    ["www.example.org", "a.www.example.org"],
    ["a.example.org"],
  ],
  ["an unknown rule", { visibilityRules: ["allow example.org", "blur example.com"] }, [], ["example.org/a"]],
])("%s", (_name, members, shown, hidden) => {
  const rules = { ...OPEN, ...members };
  expect([...shown, ...hidden].filter((capture) => shows(rules, capture))).toEqual(shown);
});

test.each([
  ["block example.org", "action"],
  ["allow", "address"],
  ["allow private", "address"],
  ["allow * exact", "address"],
  ["allow *.example.org exact", "address"],
  ["allow org,example)/a exact", "address"],
  ["allow example.org user=staff", "option"],
  ["allow example.org to=2014 to=2015", "option"],
  ["exclude example.org ignore-embargo", "option"],
  ["allow example.org from=2015 to=2014", "date"],
  ["allow example.org to=2014-13", "date"],
  ["allow example.org older=5", "duration"],
  ["allow example.org older=2y newer=1y", "duration"],
])("%s is refused", (text, cause) => {
  expect(parseRule(text)).toMatchObject({ cause });
});

const ADDRESSES = ["*", "*.a.org", "a.org", "a.org/x", "a.org/x/", "a.org/x/y", "a.org/x?q=1", "b.a.org", "c.org"];
const PERIODS = ["", "", " to=2014", " from=2014 to=2020", " newer=2y", " older=10y"];
const URLS = ["a.org", "a.org/x", "a.org/xy", "a.org/x/y", "a.org/x/y/z", "a.org/x?q=1", "b.a.org/x", "c.org", "d.org"];
const CAPTURES = URLS.flatMap((url) => ["2010", "2014", "2018", "2023", "2026"].map((year) => `${url} ${year}`));

function* randomRules(count: number, seed: number): Generator<CollectionRules, void> {
  let state = seed;
  const pick = <T>(values: readonly T[]): T => {
    state = (state * 48_271) % 2_147_483_647;
    return values[state % values.length] as T;
  };
  const rule = (): string => {
    const [action, address] = [pick(["allow", "exclude"]), pick(ADDRESSES)];
    const exact = address.includes("*") ? "" : pick(["", "", " exact"]);
    return `${action} ${address}${exact}${pick(PERIODS)}${action === "allow" ? pick(["", " ignore-embargo"]) : ""}`;
  };
  for (let made = 0; made < count; made += 1) {
    const visibilityRules = Array.from({ length: pick([0, 1, 2, 4, 8]) }, rule);
    yield { ...OPEN, embargoSeconds: pick([0, YEAR_SECONDS]), exclude: pick([[], [], ["a.org/x"]]), visibilityRules };
  }
}

test("the ranges for the search indexes hide exactly what the evaluator hides", () => {
  for (const rules of randomRules(200, 1)) {
    const set = ruleSetOf(rules, NOW);
    const differing = CAPTURES.filter((capture) => {
      const [url = "", year = ""] = capture.split(" ");
      const [key, time] = [surt(url), `${year}0101000000`];
      const isInRange = set
        .ranges()
        .some((one) => key >= one.keyFrom && key < one.keyTo && time >= one.timeFrom && time <= one.timeTo);
      return isInRange !== set.hides(key, time);
    });
    expect(differing, JSON.stringify(rules)).toEqual([]);
  }
});

test("merged rules, and those for released nodes, show nothing that the originals hide", { tags: "system" }, () => {
  const revealed = (rules: CollectionRules, original: CollectionRules) =>
    CAPTURES.filter((capture) => shows(rules, capture) && !shows(original, capture));
  const others = [...randomRules(200, 3)];
  for (const [at, one] of [...randomRules(200, 2)].entries()) {
    const other = others[at] ?? OPEN;
    const merged = stricterRules(one, other);
    const where = JSON.stringify([one, other]);
    expect([...revealed(merged, one), ...revealed(merged, other)], where).toEqual([]);
    expect(areAsStrict(merged, one) && areAsStrict(merged, other), where).toBe(true);
    if (areAsStrict(one, other)) expect(revealed(one, other), where).toEqual([]);
    expect(revealed(releasedRules(one), one), where).toEqual([]);
  }
});

test("the layers of a mirror show exactly what each of them shows", { tags: "system" }, () => {
  const all = [...randomRules(300, 4)];
  for (let at = 0; at < all.length; at += 3) {
    const sets = all.slice(at, at + 3);
    const { rules, layers } = sets.reduce(withLayer, { rules: OPEN });
    const mirrored = { ...rules, mirror: { layers } };
    const differing = CAPTURES.filter((one) => shows(mirrored, one) !== sets.every((set) => shows(set, one)));
    expect(differing, JSON.stringify(sets)).toEqual([]);
  }
});

test("stored rules are closed for released nodes, exact for this one, and merged by their exact form", () => {
  const list = { ...OPEN, visibilityRules: ["exclude *", "allow a.org", "allow c.org"] };
  expect(storedRules(list)).toMatchObject({ access: "Private", exactRules: list });
  expect(fromStoredRules(storedRules(list))).toEqual(list);
  const newer = { ...storedRules(list), exactRules: { ...list, visibilityRules: ["allow a.org user=staff"] } };
  expect(fromStoredRules(newer)).toEqual(releasedRules(list));

  const edit = (rules: CollectionRules, editedAt: string) =>
    ({ kind: "collection", key: "web", value: storedRules(rules), author: "", editedAt }) as const;
  const returned = edit({ ...OPEN, visibilityRules: ["exclude *", "allow a.org", "allow d.org"] }, "2026-02-01");
  expect(fromStoredRules(mergeReturned(edit(list, "2026-01-01"), returned)?.value)?.visibilityRules).toEqual([
    "exclude *",
    "allow a.org",
  ]);
});

test("an invalid entry restricts by every rule that can be read, and opens nothing", () => {
  const valid = { name: "web", ...OPEN, exclude: ["a.org"] };
  const visibilityRules = ["allow a.org/x", "exclude c.org to=someday", "exlude d.org"];
  const { values, problems } = acceptEntries("collections", [{ ...valid, visibilityRules }], new Map([["web", valid]]));
  expect(problems).toMatchObject([{ path: "/visibilityRules/1" }]);
  expect(values.get("web")).toEqual({ ...valid, visibilityRules: ["exclude c.org", "exclude d.org"] });
});
