/**
 * `archive-node campaign` at an owner and a participant. Nobody has capacity, so nothing is fetched.
 *
 * @module-tag system
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CampaignStatus, Offers } from "../../../node/src/protocol/campaign-status.ts";
import { PROGRAM, runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let partner: MirrorArchive;
beforeAll(async () => {
  ({ owner, partner } = await MirrorArchive.startAll(cleanUp, "owner", "partner"));
});
afterAll(() => cleanUp.disposeAsync());

const attempt = ({ place }: MirrorArchive, typed: string, ...more: readonly string[]) =>
  runCommandInProcess("campaign", ...typed.split(" "), ...more, "--data", place.dataDir);

async function run(...command: Parameters<typeof attempt>): Promise<string> {
  const { exitCode, stdout, stderr } = await attempt(...command);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}
const status = async (archive: MirrorArchive, name: string) =>
  JSON.parse(await run(archive, `show ${name} --json`)) as CampaignStatus;

test("a partner reviews an invitation, accepts it with its own limits, approves a change and leaves", async () => {
  await run(owner, `create rescue a.invalid https://b.invalid/news/ --capacity 0 --depth 2 --invite ${partner.id}`);
  const [offer] = (JSON.parse(await run(partner, "offers --json")) as Offers).offers;
  expect(offer).toMatchObject({ campaign: "rescue", owner: owner.id, sites: 2, terms: { depth: 2 } });
  expect(await run(partner, "offers")).toMatch(/estimate: +400 pages.*typical sizes/);
  expect(await run(partner, `seeds rescue --peer ${owner.id}`)).toContain("https://b.invalid/news/\n");

  await run(owner, "add-seeds rescue c.invalid");
  const outdated = await attempt(partner, `accept ${owner.id} rescue --digest ${offer?.digest}`);
  expect(outdated.stderr).toContain("have changed meanwhile");
  await run(partner, `accept ${owner.id} rescue --capacity 0 --max-size 5GB --max-pages 2k`);
  await run(partner, "set-terms rescue --keep-all true --max-pages", "");
  expect((await status(partner, "rescue")).ownTerms).toEqual({ capacity: 0, limits: { bytes: 5e9 }, keepAll: true });

  await run(owner, "add-seeds rescue https://d.invalid/");
  await run(owner, "set rescue --max-host-pages 50 --depth", "");
  const { terms } = (await status(owner, "rescue")).definition ?? {};
  expect([terms?.depth, terms?.host_limits]).toEqual([undefined, { pages: 50, bytes: 10 * 1024 ** 3 }]);
  const pending = await partner.until("the changes", async () => {
    const found = (await status(partner, "rescue")).pending;
    return found?.terms.includes("depth") && found;
  });
  expect(await run(partner, "seeds rescue --pending")).toBe("https://d.invalid/\n");
  expect(await run(partner, "show rescue")).toContain(`campaign approve rescue --digest ${pending.digest}`);
  await run(partner, `approve rescue --digest ${pending.digest}`);
  expect((await status(partner, "rescue")).pending).toBeUndefined();

  expect((await attempt(partner, "pause rescue")).stderr).toContain("only the archive that owns");
  await run(owner, "pause rescue");
  await run(owner, `assign rescue a.invalid --to ${partner.id}`);
  await run(owner, "browser rescue b.invalid");
  expect(await run(owner, "remove-seeds rescue c.invalid")).toContain("1 seed removed");
  expect((await status(owner, "rescue")).definition).toMatchObject({ paused: true, sites: 3, browserSites: 1 });
  await run(partner, "leave rescue");
  await run(owner, "delete rescue");
  for (const archive of [owner, partner]) expect(await run(archive, "list --json")).toBe("[]\n");
});

test("a file of 100,000 seeds is stored completely, and what is skipped is shown as plain text", async () => {
  await using folder = await tempDir("seeds");
  const file = join(folder.path, "seeds.txt");
  const urls = Array.from({ length: 100_000 }, (_, at) => `https://site-${at}.invalid/start/`);
  await writeFile(file, [...urls, "ftp://old.invalid/\u001b[2J"].join("\n"));
  const { stdout, stderr } = await attempt(owner, "create large --capacity 0 --seeds", file);
  expect(stdout).toContain("created with 100000 seeds");
  expect(stderr).toContain("1 skipped");
  expect(stderr).not.toContain("\u001b");
  expect((await run(owner, "seeds large")).trimEnd().split("\n").toSorted()).toEqual(urls.toSorted());

  const listing = spawn(process.execPath, [PROGRAM, "campaign", "seeds", "large", "--data", owner.place.dataDir]);
  const complaints = text(listing.stderr);
  await once(listing.stdout, "readable");
  listing.stdout.destroy();
  expect(await complaints, "after the reader has closed the pipe").toBe("");
  await run(owner, "delete large");
});

test("the owner removes one limit and keeps the others, and finds itself among the participants", async () => {
  await run(owner, "create limited a.invalid --capacity 0 --max-pages 500 --max-size 5GB");
  await run(owner, "set limited --max-pages", "");
  await expect.poll(() => run(owner, "show limited")).toMatch(/^this archive +coordinating/m);
  expect(await run(owner, "show limited")).toContain("each archive: 5.0 GB\n");
  await run(owner, "delete limited");
});

test.each([
  ["create empty", "either URLs or --seeds"],
  ["create Rescue a.invalid", "NAME: expected up to 63 lower-case letters"],
  ["create wide a.invalid --scope world", "--scope: expected"],
  ["create many a.invalid --capacity 257", "--capacity: expected"],
  ["create none ftp://a.invalid/ --capacity 0", "URL"],
  ["show unknown", 'no campaign "unknown"'],
])("%s is refused", async (typed, reason) => {
  const { exitCode, stderr } = await attempt(owner, typed);
  expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining(reason)]);
});
