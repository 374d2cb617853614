import { expect, test } from "vitest";
import { createWholeMirrors } from "./whole-mirrors.ts";

const mirror = (name: string) => ({ name, owner: "owner", collection: name, title: name });

test("only a mirror that is known to lack nothing is whole, and a check is reused for a while", async () => {
  const partial = new Set(["part"]);
  let nowMs = 0;
  const lacksFiles = async (name: string) => {
    if (name === "broken") throw new Error("the catalog is closed");
    return partial.has(name);
  };
  const wholeMirrors = createWholeMirrors(lacksFiles, () => nowMs);
  const all = ["part", "broken", "whole"].map(mirror);
  expect(await wholeMirrors(all)).toEqual([mirror("whole")]);
  partial.add("whole");
  expect(await wholeMirrors(all)).toEqual([mirror("whole")]);
  nowMs = 60_000;
  expect(await wholeMirrors(all)).toEqual([]);
});
