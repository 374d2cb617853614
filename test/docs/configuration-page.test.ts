import { expect, test } from "vitest";
import { configurationPage } from "./configuration-page.ts";

const SECTIONS = configurationPage().split("\n## ");

test.for([
  ["sources", "`from`", "**required**"],
  ["sources", "`from.urls`", "one of `folder`, `urls`, `wasapi`, `s3`, `azure` is required"],
  ["sources", "`from.bucket` (with `s3`)", "**required**"],
  ["sources", "`from.credentials` (with `wasapi`)", "none are sent"],
  ["crawls", "`steps[].do[].click`", "one of `click`, `type`, `wait` is required"],
  ["crawls", "`steps[].do[].into` (with `type`)", "**required**"],
  ["objectStore", "`folder`", "one of `endpoint`, `folder` is required"],
  ["objectStore", "`freePercent`", "20"],
  ["notifications", "`email.from`", "**required**"],
])("a field is required only within its alternative: %s, %s", ([section, field, absent]) => {
  const lines = SECTIONS.find((text) => text.startsWith(`${section}\n`))?.split("\n") ?? [];
  const rows = lines.filter((line) => line.startsWith(`| ${field} |`));
  expect(rows.map((row) => row.split(" | ")[2])).toEqual([absent]);
});
