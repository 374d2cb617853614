/**
 * The steps of a crawl, from the command to the report, the search and the check.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

describe.skipIf(!hasBrowser())("steps", { timeout: 300_000 }, () => {
  let node: ArchiveNodeProcess;
  beforeAll(async () => {
    node = await startArchiveNode();
  });
  afterAll(() => node.stop());

  const run = (...words: readonly string[]) => runNodeCommand(...words, "--data", node.dataDir);
  const crawl = (url: string, ...steps: readonly string[]) =>
    run("crawl", url, "--browser", "--skip-controls", ...steps.flatMap((step) => ["--step", step]));

  test("that submit a form without scripts keep the page's text, and work in the archive", async () => {
    await using site = await startWebsite({
      "/": '<title>Herbarium</title><p>Maidenhair</p><form action="/found"><input name="genus"><button>Go</button></form>',
      "/found?genus=ferns": "<title>Results</title><p>Spleenwort</p>",
    });
    const { stderr } = await crawl(`${site.url}/`, 'type "ferns" into input', "click button, #go");
    expect(stderr).toContain("finished: ");
    expect(stderr).not.toContain("step");
    expect((await run("check", `${site.url}/`)).stdout).toContain("Your two steps work in the archive.");
    const found = async () => (await fetch(`${node.webUrl}/api/v1/search?q=maidenhair+spleenwort`)).text();
    await expect.poll(found, { timeout: 30_000 }).toContain("Herbarium");
  });

  test("that type a password count as a login, and cannot do so unnoticed", async () => {
    await using site = await startWebsite({
      "/": '<form action="/in"><input type="password" name="key" id="k"></form>',
    });
    expect((await crawl(`${site.url}/`, 'type "x" into input[type=password]')).stderr).toContain("--publish");
    expect((await crawl(`${site.url}/`, 'type "x" into #k')).stderr).toContain("(type into #k (");
  });

  test("choose from a select by label or value, also if it is hidden", async () => {
    const list = (id: string, style = "") =>
      `<select id="${id}" style="${style}" onchange="fetch('/${id}/' + value)"><option>All<option value="f">Ferns<option value="m">Mosses</select>`;
    await using site = await startWebsite({
      "/": `<title>Flora</title><p>Choose a group.</p>${list("shown")}${list("styled", "display:none")}`,
      "/shown/f": "Spleenwort",
      "/styled/m": "Haircap",
    });
    const { stderr } = await crawl(`${site.url}/`, 'type "Ferns" into #shown', 'type "m" into #styled');
    expect(stderr).not.toContain("step");
    expect(site.asked).toEqual(expect.arrayContaining(["/shown/f", "/styled/m"]));
    expect((await run("check", `${site.url}/`)).stdout).toContain("Your two steps work in the archive.");
    expect((await crawl(`${site.url}/`, 'type "Palms" into #shown')).stderr).toContain("(type into #shown (");
  });

  test("that match nothing are reported, and the check tells them from those that replay breaks", async () => {
    await using site = await startWebsite({
      "/": `<title>Minutes</title><p>The minutes of the council.</p><button id="more">More</button><script>
        more.onclick = async () => {
          const [random] = crypto.getRandomValues(new Uint32Array(1));
          await fetch("/" + random + "/" + performance.now() + "/list");
        };</script>`,
    });
    const steps = ["click #older", 'type "hunter2" into [[', "click #more", `on ${site.url}/moved/`, "click a"];
    const { stderr } = await crawl(`${site.url}/`, ...steps);
    expect(stderr).toContain("(click #older (no such element), type into [[ (invalid selector or element))");
    expect(stderr).toContain(`the browser opened no page, such as ${site.url}/moved/`);
    const { stdout } = await run("check", `${site.url}/`);
    expect(stdout).toContain("Step 1 did not work on this page during the crawl");
    expect(stdout).toContain("Step 3 requests something that the archive lacks.");
  });
});
