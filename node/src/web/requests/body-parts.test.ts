import { expect, test } from "vitest";
import { checkFormFields, checkJsonValues } from "./body-parts.ts";

test("a JSON body may have a million seeds and any text, but not a million objects", () => {
  expect(() => checkJsonValues(JSON.stringify({ seeds: Array(1e6).fill("a.example") }))).not.toThrow();
  expect(() => checkJsonValues(JSON.stringify({ list: '\\",{'.repeat(2e6) }))).not.toThrow();
  expect(() => checkJsonValues(`["\\\\",${"{},".repeat(1e6)}{}]`)).toThrow("too many values");
});

test("a change of 10,000 sites may be full of subjects and exclusions, but a larger body not of texts", () => {
  const site = { address: "a.example", subjects: Array(30).fill("art"), exclude: Array(200).fill("/a/") };
  expect(() => checkJsonValues(JSON.stringify({ sites: Array(10_000).fill(site) }))).not.toThrow();
  expect(() => checkJsonValues(`[${'"abcdef",'.repeat(2e6)}""]`)).toThrow("too many values");
  expect(() => checkJsonValues(`{${'"a":"",'.repeat(1e6)}"":""}`)).toThrow("too many values");
});

test("a form may select all sites, but not have a million fields", () => {
  expect(() => checkFormFields("site=a&".repeat(10_000), "&")).not.toThrow();
  expect(() => checkFormFields(Buffer.from("--x\r\n".repeat(1e6)), "--x")).toThrow("too many fields");
});
