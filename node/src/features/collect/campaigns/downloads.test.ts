/** The CSV of a campaign's sites. Its texts come from other archives. */
import { expect, test } from "vitest";
import type { CampaignSite } from "../../../model/crawls/campaign-view.ts";
import { sitesCsv } from "./downloads.ts";

const siteOf = (site: string): CampaignSite => ({
  ...{ site, seed: `https://${site}/`, state: "refused", refusal: "forbidden", browser: false, crawler: "a" },
  ...{ pages: 0, bytes: 0, failed: 1, problems: { "+1": 1 }, detail: '=HYPERLINK("x")', holders: ["a"] },
});

test.each([0, 5_000, 12_345])("it has each of %i sites once, and no formula", async (length) => {
  const all = Array.from({ length }, (_, at) => siteOf(`site-${String(at).padStart(5, "0")}.example`));
  const parts = sitesCsv(
    async ({ after = "", limit }) => ({ total: length, sites: all.filter(({ site }) => site > after).slice(0, limit) }),
    { self: "b", names: { a: "@archive" } },
    "",
  );
  let csv = "";
  for await (const part of parts) csv += part;
  const sites = csv.match(/^"[^"]*"/gm);
  expect(sites).toEqual(["site", ...all.map(({ site }) => site)].map((site) => `"${site}"`));
  expect(csv).not.toMatch(/,"[=+@]/);
  expect(csv.match(/,"0","",""\r\n/g) ?? [], "refused sites have no copies").toHaveLength(length);
});

test("an own archive without a name is not shown by its id", async () => {
  const parts = sitesCsv(async () => ({ total: 1, sites: [siteOf("a.example")] }), { self: "a", names: {} }, "");
  expect((await parts.next()).value).toContain('"forbidden","this archive","a"');
});
