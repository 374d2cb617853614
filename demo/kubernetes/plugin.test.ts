import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tempDir } from "../../test/testkit/temp-dir.ts";

const run = promisify(execFile);

/** Stands for a Node that is too old for the bundler and the plugin. */
const OLD_NODE = '#!/bin/sh\necho "started with the Node of the user" >&2\nexit 1\n';
const PROVIDE = `
  import { exportCommand } from "./commands.mjs";
  import { providePlugin } from "./plugin.mjs";
  const [, oldNode, kubeconfig] = process.argv;
  process.execPath = oldNode;
  await providePlugin({ kubeconfig });
  process.stdout.write("\\n" + exportCommand({ kubeconfig }));`;

test("the plugin is built and runs after the demo's export line, whatever Node the user has", async () => {
  await using folder = await tempDir("demo-plugin");
  const oldNode = join(folder.path, "node");
  await writeFile(oldNode, OLD_NODE, { mode: 0o755 });
  const env = { PATH: `${folder.path}:/usr/bin:/bin`, ARCHIVE_CACHE: join(folder.path, "Ada's cache") };
  const args = ["--input-type=module", "-e", PROVIDE, oldNode, join(env.ARCHIVE_CACHE, "kubeconfig")];
  const provided = await run(process.execPath, args, { cwd: import.meta.dirname, env });
  const exportLine = provided.stdout.split("\n").at(-1);
  const { stdout } = await run("/bin/sh", ["-c", `${exportLine}\nkubectl-archive help`], { env });
  expect(stdout).toContain("kubectl archive");
});
