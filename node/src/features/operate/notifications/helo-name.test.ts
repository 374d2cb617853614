import { expect, test } from "vitest";
import { heloNameOf } from "./helo-name.ts";

test.each([
  ["host.example.org", "https://archive.example.org", "a@example.net", "host.example.org"],
  ["library-0", "https://archive.example.org:8443", "a@example.net", "archive.example.org"],
  ["library-0", "https://192.0.2.1", "Archiv <a@bücherei.example>", "xn--bcherei-n2a.example"],
  ["library-0", undefined, "a@localhost", undefined],
])("%s with %s and %s greets as %s", (machine, publicUrl, from, name) => {
  expect(heloNameOf({ machine, publicUrl, from })).toBe(name);
});
