/** What hides content follows it to another collection or address. */

import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";

const collection = "default";
const reason = "request";

test.each(["trash", "erase", "copy", "source"] as const)("a file's withdrawn page stays hidden: %s", async (move) => {
  await using stack = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  await archive.declare({ name: "other" });
  const [file, unrelated] = [sampleFile({ name: "moved", pages: 2 }), sampleFile({ name: "stays", pages: 1 })];
  await archive.upload(collection, file, unrelated);
  for (const address of [file.urls[0] ?? "", unrelated.urls[0] ?? ""])
    await archive.place.ask("withdraw-page", { collection, address, reason });
  if (move === "trash" || move === "erase")
    await archive.place.ask("withdraw", { collection, hash: file.sha256, [move]: true });
  if (move === "source") {
    const folder = join(stack.use(await tempDir("source")).path, "files");
    await mkdir(folder);
    await writeFile(join(folder, "moved.warc.gz"), file.bytes);
    await archive.configure({ sources: [{ name: "scans", collection: "other", inPlace: true, from: { folder } }] });
  } else await archive.upload("other", file);
  await archive.untilShown("other", file.urls[1]);
  expect(await archive.shows("other", file.urls[0])).toBe(false);
  expect(await archive.place.ask("withdrawn-page-list", { collection: "other" })).toHaveLength(1);
});

test("a site's withdrawn, erased and excluded pages are hidden at its new address", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const pages = ["ann", "bob", "staff/a", "minutes?year=2020", "annual", "lifted"];
  const links = pages.map((page) => `<a href="/${page}">${page}</a>`).join("");
  const site = stack.use(
    await startWebsite((path) => (path.includes(".") ? undefined : `<p>Page ${path}</p>${links}`), "127.0.9.1"),
  );
  const old = "http://town.example/choir";
  await archive.declare({
    name: collection,
    exclude: [`${old}/staff/`, "other.example"],
    visibilityRules: [`exclude ${old}/minutes?year=2020 exact`],
  });
  await world.pass("10s");
  await archive.place.ask("site-record-change", { collection, sites: [{ address: `${old}/` }] });
  await archive.place.ask("withdraw-page", { collection, address: `${old}/ann`, reason });
  await archive.place.ask("withdraw-page", { collection, address: `${old}/lifted`, to: "2020", reason });
  await archive.place.ask("withdraw-page", {
    collection,
    address: "site://town.example/choir/*",
    from: "2021",
    reason,
  });
  await archive.place.ask("erase-page", { collection, address: `${old}/bob`, reason });
  for (const words of [
    ["change-address", `${old}/`, site.url],
    ["save", site.url, "--private-networks", "true", "--frequency", "once"],
  ])
    expect(await runCommandInProcess("site", ...words, "--data", archive.place.dataDir)).toMatchObject({ exitCode: 0 });
  for (const page of ["annual", "lifted"]) await archive.untilShown(collection, `${site.url}/${page}`);
  const shown = await Promise.all(pages.map((page) => archive.shows(collection, `${site.url}/${page}`)));
  expect(pages.filter((_page, at) => shown[at])).toEqual(["annual", "lifted"]);
  expect([site.asked.includes("/ann"), site.asked.includes("/bob")]).toEqual([true, false]);
  expect(await archive.place.ask("erasure-list", { collection })).toHaveLength(2);
});

test("the erasure of a site with a query reaches its pages whatever their other parameters are called", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const page = (query: string, word: string) => pageRecord(`http://town.example/club.php?${query}`, `<p>${word}`);
  const records = [page("id=7", "quillwort"), page("action=print&id=7", "quillworts"), page("id=8", "sundew")];
  await archive.api.upload(gzipEach(records), collection);
  await archive.place.ask("erase-page", { collection, address: "site://town.example/club.php?id=7*", reason });
  const states = async () => (await archive.place.ask("erasure-list", { collection })).map(({ state }) => state);
  await archive.until("the erasures", async () => (await states()).join() === "complete,complete");
  expect(filesWithWord([archive.place.dataDir], "quillwort")).toEqual([]);
});
