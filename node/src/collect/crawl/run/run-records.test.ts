import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { Frontier } from "../frontier/frontier.ts";
import { listUrls } from "../frontier/frontier-urls.ts";
import type { CrawlTask } from "./crawl-calls.ts";
import { RunRecords } from "./run-records.ts";

test("failures and omissions are reported without the secrets of a login, and without session ids", async () => {
  await using folder = await tempDir("run-records");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  frontier.begin("{}", 0, []);
  frontier.sites.apply({ site: "example.org", key: "" }, ["https://example.org/"], "Page");
  const login = { cookies: [{ value: "a1b2c3d4e5", httpOnly: true }], origins: [] };
  const records = new RunRecords({ login } as unknown as CrawlTask, { folder: folder.path, frontier, nowMs: () => 0 });
  const url = `https://example.org/a1b2c3d4e5/next;jsessionid=${"0F".repeat(16)}`;
  records.settle(frontier.take("example.org")!, "failed", {
    problem: { kind: "not-shown", detail: `left for ${url}` },
    omissions: [{ kind: "truncated", url, links: 0 }],
  });
  const example = "https://example.org/xxxxxxxxxx/next";
  const detail = `left for ${example}`;
  expect(listUrls(file, { list: "all", limit: 9 })?.urls).toMatchObject([{ detail, omissions: [{ example }] }]);
  expect(frontier.report()).toMatchObject({ problems: [{ examples: [{ detail }] }], omissions: [{ example }] });
  expect(frontier.sites.totalsOf("example.org").detail).toBe(detail);
  frontier.close();
});
