/**
 * A hidden page does not keep the other pages of a crawl from the mirrors.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";

const [collection, SECRET] = ["town", "zqxjkvw"];

test.each(["withdrawn", "excluded"])("a page that is %s is collected into a file of its own", async (how) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const pages = { "/": '<a href="/ann">Ann</a><a href="/bob">Bob</a>', "/ann": `<p>${SECRET}`, "/bob": "<p>Bob" };
  const { url } = stack.use(await startWebsite(pages, "127.0.9.1"));
  const address = `${url}/ann`;
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await holder.addMirror(collection, owner);
  if (how === "withdrawn") await owner.place.ask("withdraw-page", { collection, address, reason: "asked" });
  else
    await owner.place.ask("collection-save", {
      name: collection,
      access: "Public",
      embargoSeconds: 0,
      exclude: [address],
    });
  await owner.place.ask("site-record-change", {
    collection,
    sites: [{ address: `${url}/`, frequency: "once", networks: "private" }],
  });
  await holder.untilShown(collection, `${url}/bob`);
  await world.pass("11m");

  const { json } = await owner.api.get(`/api/v1/collections/${collection}/warcs`);
  const names = (json as { blobs: { filename: string }[] }).blobs.map(({ filename }) => filename);
  expect([names.length, names.filter((name) => name.endsWith("-hidden.warc.gz")).length]).toEqual([2, 1]);
  const hasSecret = ({ place }: MirrorArchive) => filesWithWord([place.dataDir], SECRET).length > 0;
  expect([hasSecret(owner), hasSecret(holder), await owner.shows(collection, address)]).toEqual([true, false, false]);
  const problems = async () => (await owner.api.get("/api/v1/status")).text;
  expect(await problems()).toContain("custodian-needed");
  expect((await holder.place.ask("status", {})).problems).toMatchObject([
    { code: "custodian-needed", severity: "warning" },
  ]);

  await owner.place.ask("collection-set", { name: collection, fields: { custodians: [holder.id] } });
  await holder.until("the hidden file", async () => hasSecret(holder));
  expect([await holder.shows(collection, address), (await problems()).includes("custodian-needed")]).toEqual([
    false,
    false,
  ]);
});

test("a withdrawn page stays hidden when its site is followed to a new address", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  const [before, after] = [new Club(0), new Club(0)];
  const old = stack.use(await startWebsite((path) => before.page(path.slice(1)), "127.0.9.1"));
  const next = stack.use(await startWebsite((path) => after.page(path.slice(1)), "127.0.9.2"));
  const site = { collection: "default", sites: [`${old.url}/`] };
  await owner.place.ask("site-record-change", {
    ...site,
    sites: [{ address: `${old.url}/`, frequency: "weekly", networks: "private" }],
  });
  await world.pass("15s");
  const [hidden, shown] = ["/history", "/"];
  await owner.place.ask("withdraw-page", { collection: "default", address: `${old.url}${hidden}`, reason: "asked" });
  before.fate = { movedTo: `${next.url}/` };
  await owner.place.ask("site-crawl", site);
  await world.pass("15s");
  await owner.place.ask("site-follow", site);
  const address = `${next.url}/`;
  await owner.place.ask("site-record-change", { ...site, sites: [{ address, networks: "private" }] });
  await owner.place.ask("site-crawl", { ...site, sites: [address] });
  await owner.untilShown("default", `${next.url}${shown}`);
  expect([next.asked.includes(hidden), await owner.shows("default", `${next.url}${hidden}`)]).toEqual([true, false]);
});
