/** The list that is kept from single reports. */
import { expect, test } from "vitest";
import type { SetAside } from "./index-writer.ts";
import { MAX_SET_ASIDE, reasonSetAside, withSetAside } from "./set-aside-list.ts";

const blob = (sequence: number, reason = "missing") => ({ sequence, hash: String(sequence), reason });

test("each blob is listed once with its last reason, newest first", () => {
  const list = [blob(3), blob(7), blob(1), blob(5), blob(3, "damaged")].reduce<readonly SetAside[]>(withSetAside, []);
  expect(list).toEqual([blob(7), blob(5), blob(3, "damaged"), blob(1)]);
  expect([0, 3, 4, 7].map((one) => reasonSetAside(list, one))).toEqual([undefined, "damaged", undefined, "missing"]);
});

test("a full list keeps the newest", () => {
  const full = Array.from({ length: MAX_SET_ASIDE }, (_, at) => blob(MAX_SET_ASIDE + 1 - at));
  expect(withSetAside(full, blob(1))).toEqual(full);
  expect(withSetAside(full, blob(20_000))).toEqual([blob(20_000), ...full.slice(0, -1)]);
});

test("a blob beyond a full list does not count as searchable", () => {
  const full = Array.from({ length: MAX_SET_ASIDE }, (_, at) => blob(2 * (MAX_SET_ASIDE - at)));
  expect([3, 2].map((one) => reasonSetAside(full, one))).toEqual([undefined, "missing"]);
  expect(reasonSetAside(full, 1)).toContain("assumed");
  expect(reasonSetAside(full.slice(1), 1)).toBeUndefined();
});
