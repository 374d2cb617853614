import { parseArgs } from "node:util";
import { expect, test } from "vitest";
import type { KubeObject } from "./cluster.ts";
import { CRAWL_OPTIONS, type CrawlOptions, crawlManifest } from "./crawl-manifest.ts";

const archive = (name: string, ...collections: string[]): KubeObject => ({
  kind: "ArchiveNode",
  metadata: { name },
  spec: { allowInCrawls: { collections } },
});
const ARCHIVES = [archive("closed"), archive("city", "news", "maps"), archive("town", "maps")];

test("options become fields, and the name comes from the first site", () => {
  const options = { scope: "HOST", depth: "0", "max-pages": "50", browser: true, session: "club", schedule: "@daily" };
  const { metadata, spec } = crawlManifest(["Bücher.example:8080/a b", "http://[::1]/"], options);
  expect(metadata).toEqual({ generateName: "xn-bcher-kva-example-" });
  expect(spec).toEqual({
    nodeSelector: {},
    collection: "default",
    seeds: ["https://xn--bcher-kva.example:8080/a%20b", "http://[::1]/"],
    scope: "Host",
    depth: 0,
    limits: { pages: 50 },
    browser: true,
    session: "club",
    schedule: "@daily",
  });
});

test.each<[CrawlOptions, readonly KubeObject[] | undefined, string]>([
  [{}, ARCHIVES.slice(0, 2), "city: news"],
  [{ collection: "news" }, ARCHIVES, "city: news"],
  [{ archive: ["town", "city"] }, ARCHIVES, "town city: maps"],
  [{ archive: ["town"], collection: "maps" }, undefined, "town: maps"],
])("where %o runs", (options, archives, expected) => {
  const { nodes = [], collection } = crawlManifest(["example.org"], options, archives).spec;
  expect(`${nodes.map(({ name }) => name).join(" ")}: ${collection}`).toBe(expected);
});

test.each<[string, CrawlOptions, string]>([
  ["example.org", {}, "choose with --archive: city, town"],
  ["example.org", { collection: "films" }, "lists films in spec.allowInCrawls.collections"],
  ["ftp://example.org/", {}, "not an HTTP or HTTPS URL"],
  ["example.org", { archive: ["city"], scope: "site" }, "expected one of page, prefix"],
  ["example.org", { "private-networks": true }, "spec.allowInCrawls.networks"],
  ["example.org", { depth: "-1" }, "--depth -1: expected a number"],
])("%s with %o is refused", (url, options, message) => {
  expect(() => crawlManifest([url], options, ARCHIVES)).toThrow(message);
});

test("the plugin reads options as the archive's own command does", () => {
  const args =
    "--title Clubs --max-pages 20k --max-size 2GiB --max-time 1.5h --max-host-size 500MB --delay 1500ms --ignore-robots A.example --exclude a --exclude b --browser --skip-controls";
  const { values } = parseArgs({ args: [...args.split(" "), "--step", "click #more"], options: CRAWL_OPTIONS });
  expect(crawlManifest(["a.example"], values).spec).toMatchObject({
    title: "Clubs",
    limits: { pages: 20_000, bytes: "2Gi", duration: "1h30m" },
    hostLimits: { bytes: "500M" },
    politeness: { delay: "1s500ms" },
    ignoreRobots: ["a.example"],
    exclude: ["a", "b"],
    interact: false,
    steps: [{ url: "https://a.example/", do: [{ click: "#more" }] }],
  });
});
