import { expect, test } from "vitest";
import type { AccessScope } from "../catalog/access.ts";
import { otherFiles } from "./other-files.ts";

test("a search that fails counts as cut short, so that the withdrawal goes on", async () => {
  const index = { read: () => Promise.reject(new Error("overloaded")) };
  const search = { hash: "a".repeat(64), scopes: [{ name: "web" } as AccessScope] };
  expect(await otherFiles(index, search, new AbortController().signal)).toEqual({
    files: [],
    isCut: true,
    failure: "overloaded",
  });
});
