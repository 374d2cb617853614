import { expect, test } from "vitest";
import { type CollectionRules, DELETED_COLLECTION } from "../../contract/collections/collection-rules.ts";
import { EarlierRules } from "./earlier-rules.ts";

test("a restore keeps the last rules of an erased collection, not the closed ones of its deletion", () => {
  const rules: CollectionRules = { access: "Public", embargoSeconds: 0, exclude: ["example.org/a"] };
  const stored = { get: () => ({ value: { rules, owner: "nobody" } }), onChange: () => undefined };
  const earlier = new EarlierRules(
    { derive: () => undefined } as never,
    { cached: () => stored as never },
    () => undefined,
  );
  expect(earlier.keeping("news", [{ ...rules, access: "Federation" }, DELETED_COLLECTION])).toMatchObject([
    { value: { rules: { ...rules, access: "Federation" } } },
  ]);
});
