import { validateHeaderValue } from "node:http";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { surt } from "../../archive/captures/surt.ts";
import { archivedPath } from "./replay-path.ts";

test("the replay path of any recorded URL is valid in a header and finds that URL", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), (text) => {
      const url = `http://example.org/${text.replaceAll("#", "")}`;
      const path = archivedPath("web", "2020", url);
      expect(() => validateHeaderValue("Location", path)).not.toThrow();
      expect(path).toMatch(/^[!-~]+$/);
    }),
  );
  const path = archivedPath("web", "2020", "http://example.org/日本?q=é");
  expect(path).toBe("/web/2020/http://example.org/%E6%97%A5%E6%9C%AC?q=%C3%A9");
  expect(surt(path.slice("/web/2020/".length))).toBe(surt("http://example.org/日本?q=é"));
});
