import { expect, test } from "vitest";
import type { Caller } from "./caller.ts";
import { originalSources } from "./original-sources.ts";

test("a collection stays refused for all who ask, although its watch reports a change only once", () => {
  const changes = [false, true];
  const access = {
    allReadable: () => [{ name: "town" }],
    isReadable: () => true,
    watchRestrictions: () => () => changes.shift() ?? false,
  } as unknown as Parameters<typeof originalSources>[0];
  const { confirm } = originalSources(access, () => ({}) as Caller)();
  confirm("town");
  for (const _ask of [1, 2])
    expect(() => confirm("town")).toThrow(expect.objectContaining({ code: "CONTENT_RESTRICTED" }));
});
