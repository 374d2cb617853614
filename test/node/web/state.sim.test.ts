/** The status page of the archive and its peers. */
import { expect, test } from "vitest";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";

test("the status page names an unreachable peer and a remedy", async () => {
  const unreachableUrl = `https://127.0.0.1:${await freePort()}`;
  await using node = await startTestNode();
  const peer = "ab".repeat(32);
  const added = await runNodeCommand("peer", "add", unreachableUrl, "--node-id", peer, "--data", node.dataDir);
  expect(added).toMatchObject({ exitCode: 0 });
  // As a browser sends it for localhost.
  const typed = { "sec-fetch-site": "none" };
  const login = await fetch(node.loginLink ?? "", { redirect: "manual", headers: typed });
  const cookie = login.headers.get("set-cookie")?.split(";")[0] ?? "";
  const page = async (headers: Record<string, string>) => {
    const answer = await fetch(`${node.webUrl}/state`, { headers: { ...typed, accept: "text/html", ...headers } });
    return answer.text();
  };
  await expect.poll(() => page({ cookie }), { timeout: 30_000 }).toContain("Check its address, and the firewalls");
  expect(await page({ cookie })).toContain(peer);
  expect(await page({})).not.toContain(peer);
});
