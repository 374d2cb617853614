/**
 * Two archivists follow a running campaign in their browsers.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { AdministratorInBrowser } from "../../testkit/clients/administrator-in-browser.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { holdPage, SITE_NETWORK, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const SOON = { timeout: 120_000 };

test.skipIf(!hasBrowser())(
  "both see the same sites, and the owner takes one that refused its partner",
  { tags: ["full"] },
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner");
    const sites = await startSites(cleanUp, 4);
    const [guarded, slow] = sites;
    if (guarded === undefined || slow === undefined) throw new Error("the sites have not started");
    const home = guarded.pages["/"] ?? "";
    guarded.pages["/"] = (_request, response) => void response.writeHead(403).end();
    const release = holdPage(slow, "/two");
    const browser = cleanUp.use(await openBrowser());
    const logIn = async ({ node }: MirrorArchive) =>
      (await AdministratorInBrowser.logIn(browser, { webUrl: node.webUrl, token: node.token })).page;
    const [atOwner, atPartner] = [await logIn(owner), await logIn(partner)];
    // The owner's form can allow private networks, but not loopback addresses.
    const creation = { name: "rescue", capacity: 0, delayMs: 0, networks: [SITE_NETWORK], invite: [partner.id] };
    await owner.place.ask("campaign-create", { creation, seeds: sites.map(({ seed }) => seed) });

    await atPartner.goto("/campaigns");
    await atPartner.getByRole("link", { name: "rescue" }).click();
    await atPartner.getByText("Limits and further settings").click();
    await atPartner.getByLabel("Private networks that may be crawled").fill(SITE_NETWORK);
    await atPartner.getByRole("button", { name: "Take part" }).click();
    await atOwner.goto("/campaign?name=rescue");
    // Neither page is loaded again.
    for (const page of [atOwner, atPartner]) await page.getByRole("link", { name: "Done: 2" }).waitFor();
    await atOwner.getByLabel("Name contains").fill("typed meanwhile");
    release();
    const rowsOf = (page: typeof atOwner) => page.getByRole("group", { name: "Sites" }).getByRole("row");
    for (const page of [atOwner, atPartner]) {
      await expect
        .poll(() => page.locator("#status").textContent(), SOON)
        .toBe("Ended: no page was captured of 1 site");
      expect(await rowsOf(page).filter({ hasText: "Refused" }).textContent()).toContain("Access denied");
    }
    expect(await atOwner.getByLabel("Name contains").inputValue()).toBe("typed meanwhile");
    expect(await atPartner.getByRole("link", { name: "Assign" }).count()).toBe(0);

    guarded.pages["/"] = home;
    await owner.place.ask("campaign-set", { name: "rescue", options: { capacity: 1 } });
    await atOwner.getByRole("link", { name: `Assign: ${guarded.site}` }).click();
    await atOwner.getByRole("button", { name: "Assign" }).click();
    await atOwner.getByRole("link", { name: "Done: 4" }).waitFor();
    await atOwner.getByLabel("Crawler").selectOption(owner.id);
    await atOwner.getByRole("button", { name: "Filter" }).click();
    await expect
      .poll(() => rowsOf(atOwner).allTextContents())
      .toEqual([expect.anything(), expect.stringMatching(guarded.site)]);

    const { text: csv } = await (await owner.user()).get("/campaigns/sites.csv?name=rescue");
    const lines = csv.trimEnd().split("\r\n");
    expect(lines.slice(1).map((line) => line.split(",").slice(0, 3).join())).toEqual(
      sites.map(({ site, seed }) => `"${site}","${seed}","done"`),
    );
    const { stdout } = await runCommandInProcess("campaign", "sites", "rescue", "--csv", "--data", owner.place.dataDir);
    expect(stdout.split("\r\n")[0]).toBe(lines[0]);
    expect(stdout.match(/"done"/g)).toHaveLength(4);
    const first = await owner.api.get("/api/v1/campaigns/rescue/sites?limit=3");
    expect(first.json).toMatchObject({ total: 4, next: sites[2]?.site });
    const rest = await owner.api.get(`/api/v1/campaigns/rescue/sites?limit=3&after=${sites[2]?.site}`);
    expect(rest.json).toEqual({ total: 4, sites: [expect.objectContaining({ site: sites[3]?.site, pages: 3 })] });
  },
);
