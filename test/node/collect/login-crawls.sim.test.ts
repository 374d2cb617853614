/** What a login shows is not published unless the user says so. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const collection = "default";

async function setUp(stack: AsyncDisposableStack) {
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const site = stack.use(
    await startWebsite((path) => (path.includes(".") ? undefined : "<p>For members"), "127.0.9.1"),
  );
  const run = async (...words: readonly string[]) => {
    const { stdout, stderr } = await runCommandInProcess(...words, "--data", archive.place.dataDir);
    return stdout + stderr;
  };
  const isPublic = async (path: string, name = collection) =>
    (await getFrom(archive.node, `/${name}/2100id_/${site.url}${path}`)).body.includes("For members");
  const trials = async (name = collection) => (await archive.place.ask("trial-list", { collection: name })).trials;
  return { archive, site, run, isPublic, trials, withPassword: site.url.replace("//", "//ada:spleen@") };
}

test("a new crawl with a password needs a private collection, or --publish", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, site, run, isPublic, withPassword } = await setUp(stack);
  await archive.declare({ name: "closed", access: "Private" }, { name: "partners", access: "Federation" });
  for (const words of [
    [`${withPassword}/a`, "--collection", "default"],
    [`${withPassword}/a`, "--collection", "partners"],
  ])
    expect(await run("crawl", ...words), words.join(" ")).toContain("confirm with --publish");
  for (const command of [
    ["crawl", site.url],
    ["upload", import.meta.filename],
  ])
    expect(await run(...command)).toContain("default is public, and closed is not");
  expect(site.asked).toEqual([]);

  await run("crawl", `${withPassword}/b`, "--collection", "closed");
  expect([await archive.shows("closed", `${site.url}/b`), await isPublic("/b", "closed")]).toEqual([true, false]);
  await run("crawl", `${withPassword}/t`, "--collection", "default", "--trial");
  expect(await run("trial", "keep", "--state", "any")).toContain("none was kept");
  await run("crawl", `${withPassword}/c`, "--collection", "default", "--publish");
  expect(await isPublic("/c")).toBe(true);
});

test("a declared crawl with a password keeps its schedule, and its captures wait until somebody decides", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, site, run, isPublic, trials, withPassword } = await setUp(stack);
  const crawl = { name: "members", collection, seeds: [`${withPassword}/a`], schedule: "*/5 * * * *" };
  await archive.configure({ crawls: [crawl] });
  await world.pass("11m");
  expect(site.asked.filter((path) => path === "/a").length).toBeGreaterThanOrEqual(2);
  expect([await isPublic("/a"), (await trials()).length]).toEqual([false, 1]);
  expect(JSON.stringify(await archive.place.ask("status", {}))).toContain("login-crawl-held");

  expect(await run("trial", "keep", "--state", "any")).toContain("name each to keep it");
  expect(await run("trial", "keep", "members")).toContain("kept");
  await archive.until("the kept page", () => isPublic("/a"));
  await archive.configure({ crawls: [{ ...crawl, seeds: [`${site.url}/b`], headers: { Authorization: "Bearer a" } }] });
  await world.pass("6m");
  expect([site.asked.includes("/b"), await isPublic("/b")]).toEqual([true, false]);

  await archive.configure({ crawls: [{ ...crawl, seeds: [`${withPassword}/c`], publish: true }] });
  await world.pass("6m");
  expect([await isPublic("/b"), await isPublic("/c")]).toEqual([false, true]);
  expect(JSON.stringify(await archive.place.ask("status", {}))).not.toContain("login-crawl-held");
});

test("when its collection is opened, a crawl with a password is held, and its earlier pages are reported", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, run, trials, withPassword } = await setUp(stack);
  await archive.declare({ name: "closed", access: "Private" });
  await run("crawl", `${withPassword}/a`, "--collection", "closed");
  await archive.declare({ name: "closed", access: "Public" });
  await world.pass("1m");
  expect(JSON.stringify(await archive.place.ask("status", {}))).toContain("login-pages-published");
  const id = (await archive.place.ask("crawl-list", {}))[0]?.id ?? "";
  await archive.place.ask("crawl-repeat", { id });
  await world.pass("1m");
  expect(await trials("closed")).toHaveLength(1);
});

test("a collection that is closed only for a mistake does not count as private", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, run, withPassword } = await setUp(stack);
  await archive.declare({ name: "news", embargo: "6m" } as { name: string });
  await archive.declare({ name: "maps", visibilityRules: ["hide all"] });
  for (const name of ["news", "maps"])
    expect(await run("crawl", `${withPassword}/a`, "--collection", name)).toContain("confirm with --publish");
});

test("a seed that its list marks as private is kept only by name, and then cannot be marked again", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, site, run, isPublic, trials } = await setUp(stack);
  const list = join(stack.use(await tempDir("list")).path, "sites.csv");
  await writeFile(list, `URL,Access\n${site.url}/open/,public\n${site.url}/closed/,private\n`);
  const imported = () => run("site", "import", list, "--trial", "--private-networks");
  await imported();
  await archive.until("both", async () => (await trials()).filter(({ stage }) => stage === "ready").length === 2);
  expect((await (await archive.user()).get("/_trials?collection=default")).text.match(/ checked/g)).toHaveLength(1);
  await run("trial", "keep", "--state", "any");
  expect([await isPublic("/open/"), await isPublic("/closed/")]).toEqual([true, false]);
  await run("trial", "keep", `${site.url}/closed/`);
  expect(await isPublic("/closed/")).toBe(true);
  expect(await imported()).toContain("published already");
});
