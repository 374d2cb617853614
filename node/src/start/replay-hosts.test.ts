import { expect, test } from "vitest";
import { sealedCookie } from "../web/login/session-cookie.ts";
import { configuredHosts } from "./replay-hosts.ts";

const publicUrl = "https://www.library.co.uk/wayback";
const replayHost = "https://replay.library.co.uk";

test("readers get the best mode that is configured, and the replay host only for public collections", () => {
  const archivedSites = { url: "https://*.pages.example", archive: "https://www.library.co.uk" };
  const modes = [{}, { publicUrl, replayHost }, { publicUrl, replayHost, archivedSites }]
    .map(configuredHosts)
    .map((hosts) => [hosts.modeOf(true), hosts.modeOf(false)]);
  expect(modes).toEqual([
    ["Rewriting", "Rewriting"],
    ["ReplayHost", "Rewriting"],
    ["SiteHosts", "SiteHosts"],
  ]);
});

test.each([
  [{ replayHost }, "needs the public URL"],
  [{ publicUrl, replayHost: "https://replay.other.co.uk" }, "different registered domains"],
  [{ publicUrl, replayHost: "https://www.library.co.uk:8443" }, "another host name"],
  [{ publicUrl, replayHost: "http://replay.library.co.uk" }, "write a URL"],
  [{ publicUrl, replayHost: `${replayHost}/pages` }, "without a path"],
  [{ publicUrl: "http://www.library.co.uk", replayHost }, "same scheme"],
])("an unusable replay host is ignored and reported: %j", (config, problem) => {
  const hosts = configuredHosts(config);
  expect([hosts.modeOf(true), ...hosts.problems]).toEqual(["Rewriting", expect.stringContaining(problem)]);
});

test("beside a replay host, the login cookie is bound to its host even with a path prefix", () => {
  const connection = { protocol: "https", headers: { host: "www.library.co.uk" }, pathPrefix: "/wayback" };
  const cookie = sealedCookie({ ...connection, hasReplayHost: true }, "session", "value", 60);
  expect(cookie).toMatch(/^__Host-archive-session-wayback=value; Path=\/;/);
});
