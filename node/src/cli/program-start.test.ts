/** @module-tag system */
import { execFile } from "node:child_process";
import { cp, mkdir, readdir, stat, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import { nodePath, ROOT } from "../../../tools/scripts/dependencies.mjs";
import { OVERVIEW } from "./overview.ts";

const PROGRAM = fileURLToPath(new URL("../../bin/archive-node", import.meta.url));
const runProgram = promisify(execFile);

async function help(env: Readonly<Record<string, string>>): Promise<string> {
  const { NODE_COMPILE_CACHE: _own, ARCHIVE_CACHE: _named, ...rest } = process.env;
  const { stdout } = await runProgram(process.execPath, [PROGRAM, "help"], { env: { ...rest, ...env } });
  return stdout;
}

test("the program keeps a compile cache in its user's folder", async () => {
  await using home = await tempDir("home");
  expect(await help({ HOME: home.path })).toBe(OVERVIEW);
  expect(await readdir(join(home.path, ".cache/archive-operator/compiled"))).not.toEqual([]);
  expect(await help({ HOME: home.path })).toBe(OVERVIEW);
});

test("the program starts where no compile cache can be written", async () => {
  await using folder = await tempDir("home");
  const file = join(folder.path, "file");
  await writeFile(file, "");
  expect(await help({ HOME: file })).toBe(OVERVIEW);
  expect(await help({ HOME: "/proc/1" })).toBe(OVERVIEW);
});

/** Runs a copy of the launcher, whose program prints "own". @param installed - a script in place of the Node from npm */
async function launch(version: string, { installed = "", entry = "bin/archive-node" } = {}): Promise<string> {
  await using folder = await tempDir("launcher");
  const write = async (name: string, text: string) => {
    await mkdir(dirname(join(folder.path, name)), { recursive: true });
    await writeFile(join(folder.path, name), text, { mode: 0o755 });
  };
  await cp(dirname(PROGRAM), join(folder.path, "bin"), { recursive: true });
  await write("dist/main.js", 'console.log("own");');
  await write("version.cjs", `Object.defineProperty(process.versions, "node", { value: "${version}" });`);
  if (installed !== "") await write(relative(ROOT, nodePath()), installed);
  const { stdout } = await runProgram(process.execPath, ["--require", "./version.cjs", entry, "help"], {
    cwd: folder.path,
  });
  return stdout.trim();
}

test.each(["24.21.0", "25.9.0"])("Node %s is refused in one line, also without the launcher", async (version) => {
  for (const entry of ["bin/archive-node", join(ROOT, "node/src/main.ts")])
    await expect(launch(version, { entry })).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^archive-node needs Node 26 or newer.*\n$/) as string,
    });
});

test.each(["24.21.0", "26.0.0", "28.0.0"])("the installed Node is preferred to %s", async (version) => {
  expect(await launch(version, { installed: "#!/bin/sh\necho v26.1.0" })).toBe("v26.1.0");
});

test.each([
  ["is missing", ""],
  ["is too old", "#!/bin/sh\necho v24.21.0"],
  ["cannot run", "#!/no/such/loader"],
])("a Node that is new enough runs the program if the installed one %s", async (_case, installed) => {
  expect(await launch("26.0.0", { installed })).toBe("own");
});

/** The schema library alone is larger. See `parts` in `build/programs.mjs`. */
const MAX_COMMAND_BYTES = 250_000;

test.each(["peer", "status"])("the command %s loads no schemas from the bundle", async (command) => {
  await using folder = await tempDir("modules");
  const hook = join(folder.path, "hook.cjs");
  await writeFile(
    hook,
    'require("node:module").registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) });',
  );
  const { stderr } = await runProgram(process.execPath, [
    "--require",
    hook,
    join(ROOT, "node/dist/main.js"),
    command,
    "--help",
  ]);
  let loadedBytes = 0;
  for (const url of stderr.match(/^file:.*$/gm) ?? []) loadedBytes += (await stat(new URL(url))).size;
  expect(loadedBytes).toBeGreaterThan(0);
  expect(loadedBytes).toBeLessThan(MAX_COMMAND_BYTES);
});
