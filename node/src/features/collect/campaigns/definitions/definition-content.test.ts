/** What is signed, compared with peers or stored with a run has the bytes that released versions give it. */
import { expect, test } from "vitest";
import { runDefinition } from "../../../../collect/crawl/run/run-definition.ts";
import { canonicalJson } from "../../../../contract/cryptography/canonical-json.ts";
import type { CrawlConfig } from "../../../../contract/settings/crawls.ts";
import { campaignOf } from "../../../../protocol/shared-crawl.ts";
import { type ContentParts, contentOf, restoredEntry } from "./definition-content.ts";

const PLAIN: CrawlConfig = {
  ...{ name: "c", collection: "news", seeds: ["https://a.example/"], scope: "Host" },
  ...{ limits: { pages: 5, bytes: 9, seconds: 8 }, delayMs: 1_000, perHost: 1 },
};

test.each<{ options: Partial<CrawlConfig>; terms: string; digest: string; run: string }>([
  {
    options: { linkedPages: false },
    terms:
      '{"collection":"news","delay_ms":1000,"limits":{"bytes":9,"pages":5,"seconds":8},"per_host":1,"scope":"Host"}',
    digest: "e8c2b13104dc44dd3a19f86e219455bf4095d381abceb1f085f017f7c1a01690",
    run: '{"collection":"news","seeds":["https://a.example/"],"scope":"Host","round":2}',
  },
  {
    options: {
      ...{ depth: 0, linkedPages: true, interact: false, exclude: ["a"], hostLimits: { pages: 3 } },
      ...{ schedule: "0 3 * * *", timeZone: "Asia/Tokyo" },
    },
    terms:
      '{"collection":"news","delay_ms":1000,"depth":0,"exclude":["a"],"host_limits":{"pages":3},"interact":false,"limits":{"bytes":9,"pages":5,"seconds":8},"linked_pages":true,"per_host":1,"schedule":"0 3 * * *","scope":"Host","time_zone":"Asia/Tokyo"}',
    digest: "b1fd722910c026946f298fa18d486dea6da1c841539cb0ec6b78e54ea112cb06",
    run: '{"collection":"news","seeds":["https://a.example/"],"scope":"Host","depth":0,"round":2,"linkedPages":true}',
  },
])(
  "the terms and digests of a crawl with $options keep their bytes, also after a restore",
  ({ options, terms, digest, run }) => {
    const crawl = { ...PLAIN, ...options };
    const signed = (entry: CrawlConfig) => contentOf({ crawl: entry, invited: [] } as unknown as ContentParts);
    expect(canonicalJson(signed(crawl).terms)).toBe(terms);
    expect(canonicalJson(signed(restoredEntry(signed(crawl), undefined)).terms)).toBe(terms);
    expect(campaignOf(crawl)).toBe(digest);
    expect(runDefinition({ ...crawl, round: 2 } as Parameters<typeof runDefinition>[0])).toBe(run);
  },
);
