/**
 * A real node reports problems that nobody would notice otherwise, to the operator and on its status page.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

test("a failed crawl, a schedule that never runs and missing secrets are reported", async () => {
  await using secrets = await tempDir("secrets");
  await using site = createServer((_request, response) => response.writeHead(404).end()).listen(0, "127.0.0.1");
  await once(site, "listening");
  const seeds = [`http://127.0.0.1:${(site.address() as AddressInfo).port}/`];
  const crawl = {
    collection: "default",
    seeds,
    scope: "Page" as const,
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 1,
  };
  const webhookFile = join(secrets.path, "url");
  await using archive = await operatedArchive(1, {
    capabilities: ["crawl", "store"],
    crawls: [
      { ...crawl, name: "broken" },
      { ...crawl, name: "never", schedule: "0 3 31 2 *" },
    ],
    notifications: { webhookFile },
    login: {
      issuer: "https://login.example",
      clientId: "a",
      credentials: secrets.path,
      roles: [{ group: "a", role: "administrator" }],
    },
  });
  const [member] = archive.members as [OperatedMember];
  const { token } = await member.place.start();
  const { failedCrawls, message } = await member.until(
    "to report the crawl",
    (status) => status.failedCrawls?.count === 1,
  );
  expect(failedCrawls?.message).toMatch(/^the last run of crawl broken \(.+\) captured nothing/);
  const headers = { origin: member.webUrl, "sec-fetch-site": "same-origin" };
  const body = new URLSearchParams({ token, name: "Ada", next: "/state" });
  const login = await fetch(`${member.webUrl}/login`, { method: "POST", redirect: "manual", headers, body });
  const cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
  const page = await (await fetch(`${member.webUrl}/state`, { headers: { ...headers, cookie } })).text();
  for (const text of ["matches no future date", "the webhook gets no notifications", "logins have no client secret"]) {
    expect(message).toContain(text);
    expect(page).toContain(text);
  }
  const { problems = [] } = await member.until("to list the crawl", (status) =>
    JSON.stringify(status.problems ?? []).includes("crawl-failed"),
  );
  expect(problems.find(({ code }) => code === "configuration-not-applied")?.message).toContain("no client secret");
  await writeFile(webhookFile, "https://hook.example");
  await member.until("to find the file", (status) => !status.message.includes("webhook"));
});
