import { expect, test } from "vitest";
import { hostMatcher } from "../../../contract/input/host-matcher.ts";
import { threadCpuMs } from "../../../search/index/thread-time.ts";
import { SiteRules } from "./robots.ts";

const rulesOf = (text: string) =>
  new SiteRules(
    async () => ({ status: 200, text }),
    () => 0,
  ).fetch("https://example.org/");

test("the group that names this crawler applies, otherwise the wildcard group", async () => {
  const own = "User-agent: other\nUser-agent: Archive-Node/2.0\nDisallow: /own\n\nUser-agent: *\nDisallow: /all";
  const named = await rulesOf(own);
  const others = await rulesOf("User-agent: other\nDisallow: /\nUser-agent: *\nDisallow: /all");
  const allowed = ["own", "all", "x"].map((path) => [
    named.allows(`https://example.org/${path}`),
    others.allows(`https://example.org/${path}`),
  ]);
  expect(allowed).toEqual([
    [false, true],
    [true, false],
    [true, true],
  ]);
});

test("thousands of names with thousands of rules are parsed quickly", async () => {
  const names = Array.from({ length: 8_000 }, (_, index) => `user-agent: r${index}`);
  const begunMs = threadCpuMs();
  const rules = await rulesOf([...names, ...Array.from({ length: 8_000 }, () => "allow: /a")].join("\n"));
  expect(rules.allows("https://example.org/")).toBe(true);
  expect(threadCpuMs() - begunMs).toBeLessThan(2_000);
});

test("percent-encoding is ignored for unreserved characters only", async () => {
  const rules = await rulesOf("User-agent: *\nDisallow: /%7Ejoe/\nDisallow: /~ann/\nDisallow: /a%2Fb");
  const paths = ["~joe/", "%7ejoe/", "%7Eann/", "~ann/", "a%2fb", "a/b", "joe/"];
  expect(paths.map((path) => rules.allows(`https://example.org/${path}`))).toEqual([
    false,
    false,
    false,
    false,
    false,
    true,
    true,
  ]);
});

test("a Sitemap line does not end the user agents of a group", async () => {
  const text = "User-agent: archive-node\nSitemap: https://example.org/map.xml\nUser-agent: other\nDisallow: /x";
  expect((await rulesOf(text)).allows("https://example.org/x")).toBe(false);
});

test("a group with only a delay does not get the rules of the next one", async () => {
  const rules = await rulesOf("User-agent: *\nCrawl-delay: 10\n\nUser-agent: other\nDisallow: /");
  expect([rules.allows("https://example.org/"), rules.delayMs]).toEqual([true, 10_000]);
});

test("rules of ignored hosts do not apply, even if they cannot be fetched", async () => {
  const isIgnored = hostMatcher(["example.org", "*.example.com"]);
  const options = { name: "archive-node", isIgnored };
  const closed = new SiteRules(
    async () => ({ status: 200, text: "User-agent: *\nDisallow: /" }),
    () => 0,
    options,
  );
  const hosts = ["example.org", "www.example.org", "www.example.com"];
  const allowed = await Promise.all(
    hosts.map(async (host) => (await closed.fetch(`https://${host}/`)).allows(`https://${host}/`)),
  );
  expect(allowed).toEqual([true, false, true]);
  const failing = new SiteRules(
    () => Promise.reject(new Error("no answer")),
    () => 0,
    options,
  );
  expect((await failing.fetch("https://example.org/")).allows("https://example.org/")).toBe(true);
  await expect(failing.fetch("https://www.example.org/")).rejects.toThrow("no answer");
});
