/**
 * The commands in the README of a backup, and of a data folder, put a collection into a real pywb.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { initializeFolder } from "../../node/src/archive/bucket/open-bucket.ts";
import { runCommandInProcess } from "../testkit/clients/node-command.ts";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { MirrorArchive } from "../testkit/federation/mirror-archives.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { PYTHON_PINS, pythonEnv } from "./python-env.ts";
import { startPywb } from "./pywb-server.ts";

const file = (name: string) => sampleFile({ name, pages: 2 });
const [shown, plain, excluded, page, erased] = [file("fern"), file("moss"), file("reed"), file("rush"), file("sedge")];
const NAME = "-rf $(touch planted) `touch planted`; 'ä'.warc.gz";

test("pywb gets the files of an older backup, except those that were hidden before or after it", async () => {
  await using stack = new AsyncDisposableStack();
  const { path: folder } = stack.use(await tempDir("share"));
  await initializeFolder(folder, new AbortController().signal);
  const pywb = stack.use(await startPywb({}));
  const env = { PATH: `${(await pythonEnv(PYTHON_PINS.pywb)).bin}:${process.env["PATH"]}` };
  const follow = async (cwd: string, readme: string, lastStep: number) => {
    const [steps = ""] = (await readFile(join(cwd, readme), "utf8")).split(`\n${lastStep + 1}. `);
    const script = steps
      .match(/^ {4}.*\n/gm)!
      .join("")
      .replace("=NAME", "=news")
      .replace("$HOME/pywb", pywb.folder);
    return (await promisify(execFile)("sh", ["-ec", script], { cwd, env })).stdout;
  };
  const hiddenIn = (output: string) => output.match(/(?<=hidden-file\t)\w+/g) ?? [];
  const hidden = [excluded, page, erased].map(({ sha256 }) => sha256).sort();

  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const { dataDir } = archive.place;
  const command = async (...args: readonly string[]) =>
    expect(await runCommandInProcess(...args, "--data", dataDir)).toMatchObject({ exitCode: 0 });
  await archive.declare({ name: "news", exclude: [excluded.urls[0]!], description: { title: "News\tof today" } });
  await archive.restart(() => archive.configure({ backup: { destination: { folder }, schedule: "0 0 29 2 *" } }));
  await archive.upload("news", excluded, page, erased);
  await archive.api.upload(shown.bytes, "news", `?filename=${encodeURIComponent(NAME)}`);
  await archive.api.upload(gunzipSync(plain.bytes), "news");
  await command("backup");
  const [name = ""] = await readdir(join(folder, "backups", archive.id));
  const readme = join("backups", archive.id, name, "README.txt");
  await archive.place.ask("withdraw", { collection: "news", hash: erased.sha256, erase: true });
  await command("backup");
  await command("backup", "drill");
  await archive.place.ask("withdraw-page", { collection: "news", address: page.urls[0]!, reason: "court order" });
  await expect
    .poll(async () => hiddenIn(await follow(folder, readme, 2)), { timeout: 60_000, interval: 500 })
    .toEqual(hidden);
  await command("backup", "write-lists");
  expect(hiddenIn(await follow(dataDir, "lists/README.txt", 2))).toEqual(hidden);
  await archive.stop();

  const output = await follow(folder, readme, 3);
  expect(output.match(/: OK$/gm)).toHaveLength(5);
  expect(output).toContain(`hidden-address\t"${page.urls[0]}"`);
  for (const { urls, word, sha256 } of [shown, plain, excluded, page, erased]) {
    const response = await fetch(`${pywb.url}/news/2030id_/${urls[0]}`);
    expect(response.status).toBe(hidden.includes(sha256) ? 404 : 200);
    if (response.ok) expect(await response.text()).toContain(word);
  }
  const index = await readFile(join(folder, readme, "../collections.tsv"), "utf8");
  expect(index).toContain(`news\ttitle\t"News\\tof today"\nnews\towner\t${archive.id}`);
  const list = await readFile(join(folder, /^news\tlist\t(.*)/m.exec(index)![1]!), "utf8");
  expect(list).toContain(`"${NAME}"\n${shown.sha256}`);
  expect(list.match(/HAS HIDDEN.*/g)).toEqual(['HAS HIDDEN CAPTURES, "wordreed.warc.gz"']);
  expect(await readdir(folder)).not.toContain("planted");
  await writeFile(join(folder, "files", archive.id, shown.sha256), "damaged");
  await expect(follow(folder, readme, 1)).rejects.toThrow("did NOT match");

  await rm(join(dataDir, "lists"), { recursive: true });
  await command("backup", "write-lists");
  const ofFolder = await follow(dataDir, "lists/README.txt", 2);
  expect(ofFolder.match(/: OK$/gm)).toHaveLength(4);
  expect(hiddenIn(ofFolder)).toEqual(hidden);
});
