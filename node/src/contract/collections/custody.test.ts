import { expect, test } from "vitest";
import { acceptEntries } from "../settings/accept-entries.ts";
import { type CollectionConfig, DEFAULT_COLLECTION, groupCopiesOf } from "../settings/collections.ts";
import { fromStoredRules, storedRules, tightened } from "./collection-rules.ts";

const NEWS: CollectionConfig = { ...DEFAULT_COLLECTION, name: "news", group: "heritage" };

test("the group of a collection is stored, and a later state without it takes it out", () => {
  expect(fromStoredRules(storedRules(NEWS))).toMatchObject({ group: "heritage" });
  expect(tightened(NEWS, NEWS)).toBeUndefined();
  expect(tightened(NEWS, DEFAULT_COLLECTION)).toEqual({ access: "Public", embargoSeconds: 0, exclude: [] });
});

test("an invalid entry stays in its group, unless it names none", () => {
  const groupAfter = (written: object, before = new Map([["news", NEWS]])) =>
    acceptEntries("collections", [written], before).values.get("news")?.group;
  expect(groupAfter({ ...NEWS, group: "Heritage!" })).toBe("heritage");
  expect(groupAfter({ ...NEWS, group: "other", access: "Secret" })).toBe("heritage");
  expect(groupAfter({ ...NEWS, access: "Secret" }, new Map())).toBe("heritage");
  expect(groupAfter({ ...DEFAULT_COLLECTION, name: "news", access: "Secret" })).toBeUndefined();
});

test.each([
  [undefined, [3, 3, 5]],
  [{ minCopies: 2 }, [2, 2, 5]],
  [{ targetCopies: 7 }, [7, 7, 7]],
  [{ minCopies: 2, targetCopies: 4 }, [2, 4, 5]],
  [{ maxCopies: 2 }, [2, 2, 2]],
])("in a group, the copies %j are %j", (copies, counts) => {
  expect(Object.values(groupCopiesOf(copies))).toEqual(counts);
});
