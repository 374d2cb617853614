import { expect, test } from "vitest";
import { editsInMemory } from "../../../../test/testkit/components/settings-in-memory.ts";
import type { SitePatch } from "../../contract/collections/site-record.ts";
import { Settings } from "../settings/settings.ts";
import { type Curator, SiteRecords } from "./site-records.ts";

const CLUB = { host: "town.example", path: "/club/" };
const CURATOR: Curator = { author: "ada", caller: { kind: "anonymous" }, changes: { record: async () => undefined } };
const BARE = { collection: "town", ...CLUB, address: "town.example/club/", addedAt: "1970-01-01T00:00:00.000Z" };

function open() {
  const edits = editsInMemory();
  const settings = new Settings({ edits, failed: (error) => expect.unreachable(String(error)) });
  const records = new SiteRecords(settings, () => new Date(0));
  return { edits, settings, records, set: (set: SitePatch) => records.change("town", [{ site: CLUB, set }], CURATOR) };
}

test("simultaneous changes keep each other's fields, and empty values clear them", async () => {
  const { records, set } = open();
  await Promise.all([
    set({ title: " Club ", depth: 0, limits: { pages: 5 } }),
    set({ subjects: ["Chess", "", "Chess"], frequency: "weekly", limits: { bytes: 9 } }),
  ]);
  expect(records.list("town")).toEqual([
    { ...BARE, title: "Club", depth: 0, subjects: ["Chess"], frequency: "weekly", limits: { pages: 5, bytes: 9 } },
  ]);
  await set({ title: "", depth: null, subjects: [], frequency: "never", limits: { pages: null, bytes: null } });
  expect(records.list("town")).toEqual([BARE]);
});

test("the stored note has no private field, and no host by which a released node would apply it", async () => {
  const { edits, set } = open();
  await set({ title: "Club", privateNote: "call Ada", frequency: "daily" });
  expect(
    edits
      .cached("site")
      .all()
      .map(({ value }) => value),
  ).toEqual([{ collection: "town", onHost: "town.example", path: "/club/", title: "Club" }]);
});

test("a declared note is read-only and starts no crawl, and curators set the private part", async () => {
  const { settings, records, set } = open();
  settings.declare("operator", { sites: [{ collection: "town", ...CLUB, title: "Club", frequency: "daily" }] });
  expect(records.get("town", CLUB)).not.toHaveProperty("frequency");
  await set({ title: "Club", frequency: "yearly" });
  await expect(set({ title: "Other" })).rejects.toThrow("only in Kubernetes");
  await expect(records.remove("town", [CLUB], CURATOR)).rejects.toThrow("only in Kubernetes");
  expect(records.get("town", CLUB)).toMatchObject({ title: "Club", frequency: "yearly" });
});

test("a declared site keeps its date, and is not crawled while it is invalid", async () => {
  const { settings, records, set } = open();
  await set({});
  const care = { collection: "town", ...CLUB, frequency: "daily" };
  settings.declare("file", { siteCare: [care] });
  expect(records.list("town")).toEqual([{ ...BARE, frequency: "daily" }]);
  settings.declare("file", { siteCare: [{ ...care, exclude: ["("] }] });
  expect(records.get("town", CLUB)?.frequency).toBe("never");
});

test.each<[SitePatch, string]>([
  [{ url: "https://town.example/club2" }, "a page of this site"],
  [{ url: "https://a:b@town.example/club/" }, "without a password"],
  [{ exclude: ["(?=a)"] }, "RE2"],
  [{ exclude: Array.from({ length: 200 }, (_, at) => String(at).padEnd(500, "a")) }, "64 KiB"],
])("one invalid site holds back the whole change (%#)", async (set, message) => {
  const { records } = open();
  const changes = [
    { site: { host: "a.example" }, set: {} },
    { site: CLUB, set },
  ];
  await expect(records.change("town", changes, CURATOR)).rejects.toThrow(new RegExp(`${message}.*town.example/club/`));
  expect(records.list("town")).toEqual([]);
});

test("the records of a collection are limited in size", { tags: ["system"] }, () => {
  const set = { exclude: Array.from({ length: 120 }, (_, at) => String(at).padEnd(500, "a")) };
  const changes = Array.from({ length: 560 }, (_, at) => ({ site: { host: `s${at}.example` }, set }));
  const planned = open().records.plan("town", changes, CURATOR.caller);
  expect(planned[500]?.problem).toBeUndefined();
  expect(planned.at(-1)?.problem?.problem).toContain("32 MiB");
});
