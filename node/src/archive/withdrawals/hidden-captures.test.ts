import { expect, test } from "vitest";
import { addressProblem } from "../../model/takedowns/address-in-time.ts";
import { surt } from "../captures/surt.ts";
import { hiddenCaptures, hidingOf } from "./hidden-captures.ts";

const hides = (withdrawn: Parameters<typeof hiddenCaptures>[0], url: string, timestamp = "20140512120000") =>
  hidingOf(hiddenCaptures(withdrawn)).hides(surt(url), timestamp);

test("an address hides its own captures, but not those of longer URLs", () => {
  const page = { address: "https://www.example.org/people" };
  expect(hides(page, "http://example.org/people/")).toBe(true);
  expect(hides(page, "http://example.org/people?__wb_method=POST&name=a")).toBe(true);
  expect(hides(page, "http://example.org/people/ann")).toBe(false);
  expect(hides(page, "http://example.org/people?page=2")).toBe(false);
  expect(hides({ address: "example.org" }, "http://example.org/people")).toBe(false);
});

test("a trailing star hides all URLs with that prefix", () => {
  expect(hides({ address: "https://example.org/people*" }, "http://example.org/people/ann")).toBe(true);
  expect(hides({ address: "https://example.org/people*" }, "http://example.org/peace")).toBe(false);
  expect(hides({ address: "*.example.org" }, "http://shop.example.org/a")).toBe(true);
});

test("a time range includes its last year, month or day", () => {
  const spring = { address: "example.org/people", from: "201403", to: "201405" };
  expect(hides(spring, "http://example.org/people", "20140531235959")).toBe(true);
  expect(hides(spring, "http://example.org/people", "20140601000000")).toBe(false);
  expect(hides(spring, "http://example.org/people", "20140228235959")).toBe(false);
  expect(hidingOf(hiddenCaptures(spring)).hides(surt("http://example.org/people"), undefined)).toBe(true);
});

test("an invalid address is rejected", () => {
  expect(addressProblem({ address: "https://example.org/a?b=*&c=1" })).toBeUndefined();
  expect(addressProblem({ address: "two words" })).toContain("not a valid page address");
  expect(addressProblem({ address: "*" })).toContain("would exclude nothing");
  expect(addressProblem({ address: "example.org", from: "2015", to: "2014" })).toContain("ends before");
});
