import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { createLogger } from "../platform/observability/logging.ts";
import { createApp } from "./app.ts";
import { originOf, routedUrl, withPrefixedLinks } from "./links.ts";
import { NO_HTTP_METRICS } from "./metrics.ts";
import { addPrimaryForwarding } from "./requests/primary-forwarding.ts";
import { html } from "./ui/html.ts";

const BROWSER = { "sec-fetch-site": "same-origin" };

test.each([
  ["archive.example.org", BROWSER, undefined, "https://archive.example.org"],
  ["archive.example.org", {}, undefined, "http://archive.example.org"],
  ["localhost:8480", BROWSER, undefined, "http://localhost:8480"],
  ["127.0.0.2:8480", BROWSER, undefined, "http://127.0.0.2:8480"],
  ["upstream:8480", {}, "https://archive.example.org", "https://archive.example.org"],
])("plain HTTP to %s with %j and the public address %s", (host, headers, publicUrl, origin) => {
  expect(originOf({ protocol: "http", host, headers, publicUrl })).toBe(origin);
});

test.each([
  ["/wayback/search?q=a", undefined, "/search?q=a"],
  ["/search?q=a", undefined, "/search?q=a"],
  ["/wayback?a", undefined, "/?a"],
  ["/wayback-old/", undefined, "/wayback-old/"],
  ["/wayback/available?url=a", undefined, "/wayback/available?url=a"],
  ["/wayback/wayback/available?url=a", undefined, "/wayback/available?url=a"],
  ["/wayback/cdx", "/wayback", "/wayback/cdx"],
  ["/wayback/cdx", "/other", "/cdx"],
])("under /wayback, %s with the removed prefix %s is routed as %s", (url, removed, routed) => {
  expect(routedUrl({ url, headers: { "x-forwarded-prefix": removed } }, "/wayback")).toBe(routed);
});

test("only paths in attributes for links get the prefix", () => {
  const typed = ' href="/a"';
  const page = html`<a title="${typed}" href="/a">${typed}</a><a href="//b.example/"></a><input value="/a">`.text;
  expect(withPrefixedLinks(page, { pathPrefix: "/p" })).toBe(page.replace(' href="/a"', ' href="/p/a"'));
});

test("a request that a read replica forwards loses the prefix once, and its redirect gets it once", async () => {
  const options = {
    logger: createLogger("error", "test"),
    metrics: NO_HTTP_METRICS,
    listener: "web",
    publicUrl: "https://example.org/archive",
  };
  await using primary = createApp(options);
  await using replica = createApp(options);
  primary.post("/archive/", (_request, reply) => reply.redirect("/done", 303));
  addPrimaryForwarding(replica, {
    isUnreachable: () => false,
    queryTimeoutMs: () => 10_000,
    send: async ({ path, headers }) => {
      const response = await primary.inject({ method: "POST", url: path, headers });
      const body = Object.assign(Readable.from([]), { dump: async () => {} });
      return { status: response.statusCode, headers: { location: response.headers.location }, body };
    },
  });
  const url = await replica.listen({ host: "127.0.0.1", port: 0 });
  const { headers } = await fetch(`${url}/archive/archive/`, { method: "POST", redirect: "manual" });
  expect(headers.get("location")).toBe("/archive/done");
});
