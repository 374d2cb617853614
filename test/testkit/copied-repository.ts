/** Copies this checkout into a new repository with one commit, for tests that change files or need a clean checkout. */
import { execFile } from "node:child_process";
import { appendFile, cp, mkdir, symlink } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { type TempDir, tempDir } from "./temp-dir.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const run = promisify(execFile);

/** Without installed packages. */
export async function commitCopy(folder: string): Promise<void> {
  const listed = await run("git", ["ls-files", "--cached", "--others", "--exclude-standard", "-z"], { cwd: ROOT });
  for (const file of listed.stdout.split("\0").filter((name) => name !== "")) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    // A listed file that does not exist was deleted since the last commit.
    await cp(join(ROOT, file), join(folder, file)).catch(() => {});
  }
  const author = ["-c", "user.name=test", "-c", "user.email=test@localhost"];
  for (const command of [
    ["init", "--quiet"],
    ["add", "--all"],
    ["commit", "--quiet", "--message", "Copy"],
  ]) {
    await run("git", [...author, ...command], { cwd: folder });
  }
}

/** With the packages of this checkout. */
export async function copiedRepository(): Promise<TempDir> {
  const copy = await tempDir("repository");
  await commitCopy(copy.path);
  await symlink(join(ROOT, "node_modules"), join(copy.path, "node_modules"));
  // `.gitignore` matches only a folder, so git would treat the symlink as a new file.
  await appendFile(join(copy.path, ".git/info/exclude"), "node_modules\n");
  return copy;
}
