import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { Frontier } from "../../../collect/crawl/frontier/frontier.ts";
import { listUrls, type UrlQuery } from "../../../collect/crawl/frontier/frontier-urls.ts";
import type { Settled } from "../../../collect/crawl/frontier/targets.ts";
import type { CrawlTask } from "../../../collect/crawl/run/crawl-calls.ts";
import { definitionOf } from "../../../collect/crawl/run/run-definition.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { ownOmissions } from "./omissions.ts";

test("a volume that has only a part of a run, or another run, does not pass for the whole list", async () => {
  await using folder = await tempDir("campaign-omissions");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  frontier.begin(JSON.stringify({ campaign: { run: "7" } }), 0, []);
  frontier.sites.apply({ site: "example.org", key: "" }, ["https://example.org/"], "Page");
  const result = { result: "fetched", bytes: 1, links: [], loaded: [], omissions: [{ kind: "truncated", links: 0 }] };
  frontier.settle({ target: frontier.take("example.org"), ...result } as unknown as Settled);
  frontier.sites.addFiles("example.org", ["a.warc.gz"]);
  frontier.sites.setContent("a.warc.gz", { hash: "written", size: 1 });
  frontier.close();
  const reported = new Map([["example.org", { urls: 1, files: ["written"] }]]);
  const parts = {
    campaigns: {
      service: { get: () => ({ held: { definition: { id: "c1" } } }) },
      incompleteOf: (_name: string, _crawler: string, site: string) => reported.get(site),
    },
    crawls: { urls: async (_name: string, query: UrlQuery) => listUrls(file, query) },
  } as unknown as Parameters<typeof ownOmissions>[0];
  const listed = (run: number, incomplete: number) => {
    const participants = [{ nodeId: "self", crawling: 0, sites: 3, refused: 0, bytes: 9, incomplete }];
    const status = { name: "ferns", self: "self", progress: { run, participants } } as unknown as CampaignStatus;
    return ownOmissions(parts, status, { limit: 9 }, new AbortController().signal);
  };
  expect(await listed(7, 3)).toMatchObject({ urls: [{ url: "https://example.org/" }], unlisted: 2 });
  expect(await listed(7, 1)).not.toHaveProperty("unlisted");
  expect(await listed(8, 1)).toBeUndefined();
  // A new volume crawls the site again, and has found as many incomplete pages as the lost one had reported.
  reported.set("example.org", { urls: 1, files: ["lost"] });
  expect(await listed(7, 1)).toMatchObject({ unlisted: 1 });
  // The listed site is still being crawled, so the reported page is another one.
  reported.clear();
  expect(await listed(7, 1)).toMatchObject({ unlisted: 1 });
});

test("the unfetched URLs of a campaign do not show the secrets of its saved login", async () => {
  await using folder = await tempDir("campaign-omissions");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  frontier.begin(definitionOf({ campaign: { run: "7" }, session: "club" } as CrawlTask), 0, []);
  const urls = ["https://example.org/feed/a1b2c3d4e5", "https://example.org/next?u=a1b2c3d4e5"];
  frontier.sites.apply({ site: "example.org", key: "" }, urls, "Page");
  const result = { result: "excluded", bytes: 0, links: [], loaded: [], problem: { kind: "host-limit" } };
  frontier.settle({ target: frontier.take("example.org"), ...result } as unknown as Settled);
  frontier.close();
  const listed = listUrls(file, { list: "omitted-or-queued", run: "7", limit: 9 })?.urls.map(({ url }) => url);
  expect(listed).toEqual(["https://example.org/feed/…", "https://example.org/next?u=…"]);
});
