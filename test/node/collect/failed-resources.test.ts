/**
 * A crawl counts the resources that it did not get, and counts again after a retry.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";

const WAIT = { timeout: 40_000, interval: 250 };

test("three failed pictures count as three, and as none after a successful retry", async () => {
  let isRepaired = false;
  const picture =
    (status: number): SiteHandler =>
    (request, response) => {
      if (status === 0 && !isRepaired) request.socket.destroy();
      else response.writeHead(isRepaired ? 200 : status, { "content-type": "image/png" }).end(request.url);
    };
  await using site = await startWebsite({
    "/": '<title>Moss</title><link rel="icon" href="/favicon.ico"><p>Moss grows.</p><img src="/1.png"><img src="/2.png"><img src="/3.png">',
    "/1.png": picture(404),
    "/2.png": picture(500),
    "/3.png": picture(0),
  });
  await using stack = new AsyncDisposableStack();
  const node = stack.adopt(await startArchiveNode(), async (one) => void (await one.stop()));
  const get = async (path: string) =>
    (await fetch(`${node.webUrl}/api/v1/${path}`, { headers: { authorization: `Bearer ${node.token}` } })).json();
  const checks = () => get("collections/default/checks");

  const { stdout, stderr } = await runNodeCommand("crawl", `${site.url}/`, "--scope", "Host", "--data", node.dataDir);
  expect.soft(stdout + stderr).toContain("3 failed");
  expect.soft(stdout + stderr).toContain("2 × picture, style or other resource with an error status");
  expect.soft(stdout + stderr).toContain(`${site.url}/1.png`);
  await expect.poll(checks, WAIT).toMatchObject({ checks: [{ missing: 4 }] });
  const { crawls } = (await get("crawls")) as { readonly crawls: readonly { readonly id: string }[] };
  const { text } = await (await logIn(node)).get(`/crawl.csv?id=${crawls[0]?.id}`);
  const marked = text.split("\n").filter((line) => /"(?:failed|resource-error)"/.test(line));
  expect(marked.map((line) => /\w+\.(?:png|ico)/.exec(line)?.[0])).toEqual(["1.png", "2.png", "3.png"]);

  isRepaired = true;
  await runNodeCommand("crawl", "retry", crawls[0]?.id ?? "", "--data", node.dataDir);
  // The site has no icon.
  await expect.poll(checks, WAIT).toMatchObject({ checks: [{ missing: 1 }] });
  expect(await get("crawls")).toMatchObject({ crawls: [{ state: "finished", failed: 0 }] });
}, 120_000);

test.each([
  [404, "fine"],
  [429, "incomplete"],
])(
  "a trial whose picture has the status %i is %s",
  async (status, state) => {
    await using site = await startWebsite({
      "/": "<title>Moss</title><style>.unused{background:url(gone.png)}</style><p>Moss grows.</p>",
      "/gone.png": (_request, response) => void response.writeHead(status).end(),
    });
    await using stack = new AsyncDisposableStack();
    const node = stack.adopt(await startArchiveNode(), async (one) => void (await one.stop()));
    const { stdout, stderr } = await runNodeCommand("crawl", `${site.url}/`, "--trial", "--data", node.dataDir);
    expect(stdout + stderr).toContain("1 failed");
    expect((await runNodeCommand("trial", "list", "--collection", "default", "--data", node.dataDir)).stdout).toContain(
      state,
    );
  },
  120_000,
);
