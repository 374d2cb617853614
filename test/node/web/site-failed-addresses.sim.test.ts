/** The failed addresses that a site's page lists for each of its runs. */
import { expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { answer, links, prose } from "../../testkit/servers/society-site.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";

test("each run lists the errors of its own site, without withdrawn pages", {
  tags: "system",
  timeout: 120_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  let menu = ["ann-smith", "gone", "staff"];
  const website = await startWebsite((path) => {
    if (/^\/club2?\/$/.test(path))
      return `<title>Club</title><p>${prose(path)}</p>${links(menu, path)}<img src="/moss.png">`;
    return path.endsWith("/staff") ? answer(403) : undefined;
  });
  const origin = cleanUp.use(website).url;
  const node = cleanUp.use(await startTestNode({ web: true }));
  const run = async (typed: string) =>
    expect(await runCommandInProcess(...typed.split(" "), "--data", node.dataDir)).toMatchObject({ exitCode: 0 });
  const crawl = async () => {
    await run(`site crawl ${origin}/club/ ${origin}/club2/`);
    await world.pass("90s");
  };
  const staff = await logIn(node);
  const page = async () => (await staff.get(`/_site/notes?collection=default&host=${origin}/club/`)).text;
  const listed = async () =>
    (await page())
      .split("Requested: ")
      .slice(1)
      .map((item) =>
        Array.from(item.matchAll(/>http:..[^/]+([^<]+)<\/a> \((\d+)\)/g), ([, path, status]) => `${path} ${status}`),
      );

  await run(`site save ${origin}/club/ ${origin}/club2/ --private-networks true`);
  await crawl();
  menu = ["ann-smith", ...Array.from({ length: 24 }, (_, at) => `page-${String.fromCodePoint(97 + at)}`)];
  await crawl();
  const [second, first] = await listed();
  expect(first).toEqual(["/club/ann-smith 404", "/club/gone 404", "/club/staff 403"]);
  expect([second?.length, second?.[0], second?.[1]]).toEqual([20, "/club/ann-smith 404", "/club/page-a 404"]);

  const checks = /href="(\/checks[^"]+)">Missing resources/.exec(await page())?.[1]?.replace("&amp;", "&") ?? "";
  const checked = (await staff.get(checks)).text;
  expect([checked.includes(`>${origin}/club/</a>`), checked.includes("/club2/")]).toEqual([true, false]);

  await run(`withdraw-page ${origin}/club/ann-smith --collection default --reason privacy`);
  expect(await page()).not.toContain("ann-smith");
  expect((await listed())[1]).toEqual(["/club/gone 404", "/club/staff 403"]);
});
