import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  asForPage,
  browserAgentOf,
  crawlHeaders,
  crawlHeadersWithCredentials,
  robotNameOf,
  variantHeadersOf,
  withVariantHeaders,
} from "./request-headers.ts";

test("the contact is part of the user agent", () => {
  const agents = [
    {},
    { contact: "https://example.org/crawler" },
    { contact: "crawler@example.org" },
    { userAgent: "museum-bot/2.0", contact: "crawler@example.org" },
  ].map((settings) => crawlHeaders(settings, [])("https://example.com/").sent["user-agent"]);
  expect(agents).toEqual([
    "archive-node/1.0 (web archive)",
    "archive-node/1.0 (web archive; +https://example.org/crawler)",
    "archive-node/1.0 (web archive; crawler@example.org)",
    "museum-bot/2.0 (crawler@example.org)",
  ]);
});

test("the user agent of browser crawls has the version of Playwright's Chromium", () => {
  const file = new URL("browsers.json", import.meta.resolve("playwright-core"));
  const { browsers } = JSON.parse(readFileSync(file, "utf8")) as { browsers: Record<string, string>[] };
  const version = browsers.find(({ name }) => name === "chromium")?.["browserVersion"]?.split(".")[0];
  expect(browserAgentOf({})).toContain(` Chrome/${version}.0.0.0 Safari/537.36 archive-node/1.0 (web archive)`);
  expect(browserAgentOf({ userAgent: "museum-bot/2.0", contact: "a@example.org" })).toBe(
    "museum-bot/2.0 (a@example.org)",
  );
});

test("configured headers go to the domains of the seeds only, and those that may be secret are not stored", () => {
  const headers = { "Accept-Language": "de", Authorization: "Bearer secret" };
  const headersFor = crawlHeaders({ headers }, ["https://example.org/"]);
  expect(headersFor("https://www.example.org/").sent).toMatchObject({
    "accept-language": "de",
    authorization: "Bearer secret",
  });
  expect(headersFor("https://www.example.org/").stored).toMatchObject({ "accept-language": "de" });
  expect(
    JSON.stringify([headersFor("https://www.example.org/").stored, headersFor("https://example.com/")]),
  ).not.toContain("secret");
});

test("headers that may be secret need a verified server, unless a seed uses plain HTTP", () => {
  const headers = { "Accept-Language": "de", Authorization: "Bearer secret" };
  const headersFor = crawlHeaders({ headers }, ["https://example.org/", "http://archive.example/"]);
  expect(headersFor("https://example.org/").isSecret).toBe(true);
  expect(headersFor("http://example.org/")).toMatchObject({ sent: { "accept-language": "de" }, isSecret: false });
  expect(headersFor("http://example.org/").sent).not.toHaveProperty("authorization");
  expect(headersFor("http://archive.example/").sent).toHaveProperty("authorization");
});

test.each([
  [undefined, "archive-node"],
  ["Museum-Bot/2.0", "museum-bot"],
  ["Mozilla/5.0 (compatible; museum-bot/2.0; +https://example.org)", "museum-bot"],
  ["Mozilla/5.0 (X11; Linux x86_64)", "archive-node"],
])("user agent %s has the robots.txt name %s", (userAgent, name) => {
  expect(robotNameOf(userAgent === undefined ? {} : { userAgent })).toBe(name);
});

test.each([
  ["https://static.example.org/a.js", true],
  ["https://www.example.org:8443/", true],
  ["http://www.example.org/", true],
  ["https://example.com/", false],
])(
  "%s does not get the credentials of another origin; its cookies are withheld from the archive: %s",
  (url, isHidden) => {
    const headersFor = crawlHeadersWithCredentials(crawlHeaders({}, []), { "https://www.example.org": "ada:fern" });
    const { sent, stored, isLoggedIn = false } = headersFor(url, { cookie: "ticket=7" });
    const agent = { "user-agent": browserAgentOf({}) };
    expect([sent, stored, isLoggedIn]).toEqual([{ cookie: "ticket=7", ...agent }, isHidden ? agent : sent, isHidden]);
  },
);

test("credentials follow from HTTP to HTTPS on the same host, and only to a verified server", () => {
  const headersFor = crawlHeadersWithCredentials(crawlHeaders({}, []), { "http://example.org": "ada:fern" });
  expect(headersFor("https://example.org/")).toMatchObject({
    sent: { authorization: "Basic YWRhOmZlcm4=" },
    isSecret: true,
  });
  for (const url of ["https://example.org:8443/", "https://www.example.org/"]) {
    expect(headersFor(url).sent).not.toHaveProperty("authorization");
  }
});

test("pages are requested as HTML, unless the settings say otherwise", () => {
  const url = "https://example.org/";
  expect(asForPage(crawlHeaders({}, [url])(url)).stored["accept"]).toMatch(/^text\/html/);
  expect(asForPage(crawlHeaders({ headers: { Accept: "text/turtle" } }, [url])(url)).sent["accept"]).toBe(
    "text/turtle",
  );
});

test("the headers that choose a variant are archived, but no value that may be secret", () => {
  const sent = { "hx-request": "true", "x-key": "secret", "x-other": "secret", cookie: "secret" };
  const response = [["Vary", "X-Key, Cookie"]] as const;
  expect(withVariantHeaders({ sent, stored: {}, isSecret: true }, sent, response)).toEqual({
    "hx-request": "true",
    "x-key": "",
  });
  expect(variantHeadersOf(sent, [...response, ["Content-Type", "image/png"]])).toEqual([]);
});
