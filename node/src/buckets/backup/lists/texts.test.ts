import { expect, test } from "vitest";
import { quoted } from "./texts.ts";

test.each(["a\nb\r\tc", '"; $(true) \\', "\u001b[2J\u009b\u202e\u2028\u0085\0", "\u{e0041}\ud800"])(
  "%j stays one harmless field, and loses nothing",
  (name) => {
    expect(quoted(name)).toMatch(/^[ -~]+$/);
    expect(JSON.parse(quoted(name))).toBe(name);
  },
);
