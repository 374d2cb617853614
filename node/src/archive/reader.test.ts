import { expect, test } from "vitest";
import { withReader } from "../../../test/testkit/components/readers.ts";
import { AccessPolicy } from "./access.ts";
import { ANONYMOUS } from "./caller.ts";
import { AccessError } from "./errors.ts";

const access = new AccessPolicy([
  { name: "open", access: "Public", embargoSeconds: 0, exclude: [] },
  { name: "closed", access: "Private", embargoSeconds: 0, exclude: [] },
]);
const service = new Proxy({}, { get: () => () => "read" });
const siteList = { list: () => ({ sites: [] }), described: () => [], find: () => ({}), relations: () => [] };
const services = new Proxy({}, { get: (_target, name) => (name === "siteList" ? siteList : service) });
const reader = withReader({ access, services }).readerFor(ANONYMOUS);
const { signal } = new AbortController();

test.each<[string, (name: string) => unknown]>([
  ["view", (name) => reader.view(name)],
  ["collections", (name) => reader.collections(["open", name])],
  ["local", (name) => reader.local(name)],
  ["export", (name) => reader.export(name, "texts", signal)],
  ["sites", (name) => reader.sites(name, { limit: 1 }, signal)],
  ["describedSites", (name) => reader.describedSites(name, signal)],
  ["site", (name) => reader.site(name, "example.org", signal)],
  ["shownOf", (name) => reader.shownOf(name, [], signal)],
])("%s refuses a collection that the caller may not read", async (_method, read) => {
  const reading = (name: string) => Promise.resolve(name).then(read);
  await expect(reading("open")).resolves.toBeDefined();
  await expect(reading("closed")).rejects.toThrow(AccessError);
});

test("a view cannot be widened", () => {
  const all = reader.view("memento");
  expect(all.narrowed({ collections: ["open", "closed"] }).collections).toEqual(["open"]);
  expect(all.only(["closed"], "closed").collections).toEqual([]);
});

test("a narrowed view notices what was withdrawn since the first view was opened", () => {
  let withdrawals = 0;
  const counting = new AccessPolicy(access.allReadable(ANONYMOUS), () => withdrawals);
  const view = withReader({ access: counting }).readerFor(ANONYMOUS).view("open");
  expect(view.hasNewRestriction()).toBe(false);
  withdrawals += 1;
  expect(view.only(["open"]).hasNewRestriction()).toBe(true);
});
