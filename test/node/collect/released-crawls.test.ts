/**
 * Crawls of a release that guessed encodings and published what a login shows.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

test("a list keeps its encoding, and a crawl with a password goes on, on trial", { timeout: 240_000 }, async () => {
  await using stack = new AsyncDisposableStack();
  const site = stack.use(
    await startWebsite((path) => (path.includes(".") ? undefined : `<p>Choir ${path}`), "127.0.9.1"),
  );
  const seedsFile = join(stack.use(await tempDir("lists")).path, "seeds.txt");
  await writeFile(seedsFile, `${site.url}/chöre`, "latin1");
  const { archive } = await MirrorArchive.startAll(stack, killable("archive", await releasedProgram("52d0ad522")));
  const collection = "default";
  const listed = { name: "listed", collection, seedsFile };
  const members = (path: string) => ({ name: "members", collection, seeds: [site.url.replace("//", "//a:b@") + path] });
  await archive.configure({ crawls: [listed, members("/old")] });
  for (const path of ["/ch%C3%B6re", "/old"]) await archive.untilShown(collection, site.url + path);

  await archive.upgrade();
  const status = async () => JSON.stringify(await archive.place.ask("status", {}));
  await archive.until("the report", async () => (await status()).includes("login-pages-published"));
  await writeFile(seedsFile, `${site.url}/säle`, "latin1");
  await archive.configure({ crawls: [listed, members("/new")] });
  await archive.untilShown(collection, `${site.url}/s%C3%A4le`);
  const trials = async () => (await archive.place.ask("trial-list", { collection })).trials;
  await archive.until("the trial", async () => (await trials())[0]?.stage === "ready");
  expect([site.asked.includes("/new"), await archive.shows(collection, `${site.url}/new`)]).toEqual([true, false]);

  await archive.configure({ crawls: [{ ...listed, name: "later" }] });
  await archive.until("the refusal", async () => (await status()).includes("not UTF-8"));
});
