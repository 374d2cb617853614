import { expect, test } from "vitest";
import { surt } from "../captures/surt.ts";
import { hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import { ruleSetOf } from "./rule-set.ts";
import { trackedKeys, variantRanges } from "./tracked-keys.ts";

const QUERIES = ["", "a=1", "id=7", "id=70", "id=7&z=1", "a=1&id=7"];
const TRACKERS = ["", "fbclid=X", "utm_source=a&utm_medium=b", "_ga=1&yclid=2", "igshid=1"];
const keyOfPath = (path: string, ...parts: string[]) =>
  surt(`http://t.example/${path}?${parts.filter(Boolean).join("&")}`);
const PAGES = ["", "ann", "anna", "ann/cv"].flatMap((path) =>
  QUERIES.flatMap((query) =>
    TRACKERS.map((one) => ({ key: keyOfPath(path, query, one), plain: keyOfPath(path, query) })),
  ),
);
const KEYS = PAGES.map(({ key }) => key).sort();
const rules = (...visibilityRules: string[]) =>
  ruleSetOf({ access: "Public", embargoSeconds: 0, exclude: [], visibilityRules }, new Date());
const withdrawn = (address: string) => hidingOf(hiddenCaptures({ address }));

test.each([
  withdrawn("t.example/"),
  withdrawn("t.example/ann"),
  withdrawn("t.example/ann?id=7&a=1"),
  withdrawn("t.example/ann?id=7*"),
  rules("exclude t.example/ann exact"),
  rules("exclude t.example/ann?id=7"),
  rules("exclude *", "allow t.example/ann exact"),
  rules("exclude *", "allow t.example/ann", "exclude t.example/ann?id=7 exact"),
])("an index that is read by ranges hides a key if it or its page is named: %#", (hiding) => {
  const ranges = hiding.ranges();
  const isIn = (among: typeof ranges, key: string) => among.some(({ keyFrom, keyTo }) => key >= keyFrom && key < keyTo);
  const found = variantRanges(
    ranges,
    trackedKeys(ranges, (from) => KEYS.find((key) => key >= from)),
  );
  for (const { key, plain } of PAGES) {
    const answers = [
      hiding.hides(key, undefined),
      hidingOf(ranges).hides(key, undefined),
      isIn([...ranges, ...found], key),
    ];
    expect(answers, key).toEqual(Array(3).fill(isIn(ranges, key) || isIn(ranges, plain)));
  }
});

test("an exception does not extend to tracking parameters", () => {
  const set = rules("exclude *", "allow t.example/ann exact");
  expect([keyOfPath("ann"), keyOfPath("ann", "fbclid=1")].map((key) => set.hides(key, undefined))).toEqual([
    false,
    true,
  ]);
});

test("the other queries of a path are skipped", () => {
  const keys = [
    keyOfPath("p", "id=7&utm_term=a"),
    ...Array.from({ length: 2_000 }, (_, id) => keyOfPath("p", `id=${id}`)),
  ].sort();
  let seeks = 0;
  const next = (from: string) => {
    seeks += 1;
    return keys.find((key) => key >= from);
  };
  expect([...trackedKeys(withdrawn("t.example/p?id=7").ranges(), next)]).toEqual([keyOfPath("p", "id=7&utm_term=a")]);
  expect(seeks).toBeLessThan(10);
});
