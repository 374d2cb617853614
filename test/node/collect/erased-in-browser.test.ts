/**
 * A crawl with a real browser, of a page whose scripts and frames ask for erased addresses.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { erase } from "../archive/erasure-steps.ts";

test.skipIf(!hasBrowser())(
  "the browser gets no erased address, and the report lists it",
  { timeout: 240_000 },
  async () => {
    await using stack = new AsyncDisposableStack();
    const { owner } = await MirrorArchive.startAll(stack, "owner");
    const script = `for (const name of ["ann", "bob"]) fetch(["", name, "data"].join("/"))`;
    const site = stack.use(
      await startWebsite({
        "/": `<title>Club</title><p>Races and results.</p><iframe src="/old"></iframe><script>${script}</script>`,
        "/old": (_request, response) => void response.writeHead(302, { location: "/ann/cv" }).end(),
        "/bob/data": "Bob",
      }),
    );
    await erase(owner, `${site.url}/ann/*`);
    const id = await owner.place.ask("crawl-start", { seed: `${site.url}/`, scope: "Page", browser: true });
    const ended = async () => (await owner.place.ask("crawl-list", {})).find((one) => one.id === id && one.endedMs);
    const { state, failed, report } = await waitUntil("the crawl to end", ended, { deadlineMs: 200_000, everyMs: 500 });
    expect(site.asked.filter((path) => /ann|bob/.test(path))).toEqual(["/bob/data"]);
    expect([state, failed, report?.omissions ?? []]).toEqual(["finished", 0, []]);
    const skipped = report?.problems.flatMap(({ examples }) => examples.map(({ url }) => new URL(url).pathname));
    expect(skipped?.sort()).toEqual(["/ann/cv", "/ann/data"]);
  },
);
