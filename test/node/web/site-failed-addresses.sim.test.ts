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
      return `<title>Club</title><p>${prose(path)}</p>${links(menu, path)}<img src="/moss.png"><img src="/pictures${path}fern.png">`;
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
  const outside = ["/moss.png 404", "/pictures/club/fern.png 404"];
  expect(first).toEqual(["/club/ann-smith 404", "/club/gone 404", "/club/staff 403", ...outside]);
  expect([second?.slice(20), second?.[0], second?.[1]]).toEqual([outside, "/club/ann-smith 404", "/club/page-a 404"]);

  const checks = /href="(\/checks[^"]+)">Missing resources/.exec(await page())?.[1]?.replace("&amp;", "&") ?? "";
  const checked = (await staff.get(checks)).text;
  expect([checked.includes(`>${origin}/club/</a>`), checked.includes("/club2/")]).toEqual([true, false]);

  await run(`withdraw-page ${origin}/club/ann-smith --collection default --reason privacy`);
  expect(await page()).not.toContain("ann-smith");
  expect((await listed())[1]).toEqual(["/club/gone 404", "/club/staff 403", ...outside]);
});

test("a run of an unchanged page lists the picture that has gone, and so does a trial", {
  tags: "system",
  timeout: 120_000,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  let status = 404;
  const website = await startWebsite((path) => {
    if (path === "/club/") return `<title>Club</title><p>${prose(path)}</p><img src="/moss.png">`;
    return path === "/moss.png" ? answer(status) : undefined;
  });
  const site = `${cleanUp.use(website).url}/club/`;
  const node = cleanUp.use(await startTestNode({ web: true }));
  const staff = await logIn(node);
  const runsAfter = async (typed: string) => {
    expect(await runCommandInProcess(...typed.split(" "), "--data", node.dataDir)).toMatchObject({ exitCode: 0 });
    await world.pass("90s");
    return (await staff.get(`/_site/notes?collection=default&host=${site}`)).text.split("Requested: ").slice(1);
  };
  const hasPicture = (run: string) => run.includes("/moss.png</a> (404)");

  const tried = await runsAfter(`site save ${site} --private-networks true --trial`);
  expect([tried.map(hasPicture), tried.join().includes("/checks?")]).toEqual([[true], false]);
  await runsAfter(`trial keep ${site} --collection default`);
  status = 200;
  await runsAfter(`site crawl ${site}`);
  status = 404;
  expect((await runsAfter(`site crawl ${site}`)).map(hasPicture)).toEqual([true, false, true]);

  const state = (...more: string[]) => runCommandInProcess("site", "state", site, ...more, "--data", node.dataDir);
  const url = new URL("/moss.png", site).href;
  expect((await state()).stdout).toContain(`not captured: 0 failed, 1 missing\nstatus 404: ${url}\n`);
  expect(JSON.parse((await state("--json")).stdout)).toMatchObject({
    lastRun: { failedResources: 0, missingResources: 1 },
    failedAddresses: [{ url, status: 404 }],
  });
  expect((await runsAfter(`site state ${site}`))[0]).toContain("(0 failed, 1 missing)");
});
