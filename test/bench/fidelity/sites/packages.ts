/**
 * Installs packages and builds sites in the cache folder, once per machine. Nothing is installed on the system, and
 * nothing of it is shipped.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readdir, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { promisify } from "node:util";
import { CACHE } from "../../../../tools/cluster/cache-folder.mjs";

const SITES_CACHE = join(CACHE, "fidelity-sites");
const COMMAND_MS = 1_200_000;

/** Contents by relative path. */
export type Files = Readonly<Record<string, string | Uint8Array>>;
export type Environment = Readonly<Record<string, string>>;

/** @returns what the command printed */
export async function run(cwd: string, command: readonly string[], env: Environment = {}): Promise<string> {
  const [program = "", ...args] = command;
  // Build scripts start `node` by name, and need this version.
  const PATH = `${dirname(process.execPath)}:${process.env["PATH"]}`;
  const options = { cwd, env: { ...process.env, PATH, ...env }, timeout: COMMAND_MS, maxBuffer: 2 ** 26 };
  try {
    return (await promisify(execFile)(program, args, options)).stdout;
  } catch (cause) {
    const { message, stdout = "" } = cause as Error & { stdout?: string };
    throw new Error(`${message}\n${stdout.slice(-2_000)}`, { cause });
  }
}

export async function writeFiles(folder: string, files: Files): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), content);
  }
}

/**
 * @param inputs - all that `make` depends on, as JSON; if they or the text of `make` change, the folder is made again
 * @param make - fills an empty folder, which is moved afterwards, so that an interrupted run leaves no half result
 */
export async function cachedFolder(
  name: string,
  inputs: unknown,
  make: (folder: string) => Promise<unknown>,
): Promise<string> {
  const recipe = JSON.stringify([inputs, make.toString().replaceAll(/[\s,]/g, "")]).replaceAll(CACHE, "");
  const target = join(SITES_CACHE, `${name}-${createHash("sha256").update(recipe).digest("hex").slice(0, 12)}`);
  if (existsSync(target)) return target;
  await mkdir(SITES_CACHE, { recursive: true });
  const draft = await mkdtemp(join(SITES_CACHE, `draft-${name}-`));
  try {
    await chmod(draft, 0o755);
    await make(draft);
    // Another run may have finished first.
    if (!existsSync(target)) await rename(draft, target);
    return target;
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

/**
 * @param pins - `name@version`
 * @returns the `node_modules` folder
 */
export async function npmPackages(pins: readonly string[]): Promise<string> {
  const home = await cachedFolder("npm", pins, async (folder) => {
    await writeFiles(folder, { "package.json": "{}" });
    await run(folder, ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--save-exact", ...pins]);
  });
  return join(home, "node_modules");
}

/** Gives a project its own `node_modules`, as hard links: bundlers refuse a symbolic link that leaves the project. */
export async function linkModules(modules: string, project: string): Promise<void> {
  await run(project, ["cp", "-al", modules, "node_modules"]);
}

/**
 * @param pins - `name=version` of conda-forge
 * @returns the folder of the programs
 */
export async function condaPackages(pins: readonly string[], options: readonly string[] = []): Promise<string> {
  const home = await cachedFolder("conda", [pins, options], (folder) =>
    run(folder, ["micromamba", "create", "-qy", "-p", join(folder, "env"), "-c", "conda-forge", ...options, ...pins]),
  );
  return join(home, "env", "bin");
}

/**
 * Unpacks these packages, without their dependencies. They have no pins, since Debian replaces a version with each
 * security update; the release fixes the upstream version.
 *
 * @returns the folder that stands for `/`
 */
export function debianPackages(names: readonly string[]): Promise<string> {
  return cachedFolder("debian", names, async (folder) => {
    await run(folder, ["apt-get", "download", ...names]);
    for (const file of await readdir(folder)) {
      await run(folder, ["dpkg-deb", "--extract", file, "."]);
      await rm(join(folder, file));
    }
    await confineLinks(folder);
  });
}

/** Makes absolute symbolic links point into `root`. */
async function confineLinks(root: string): Promise<void> {
  const links = await run(root, ["find", root, "-type", "l", "-lname", "/*"]);
  for (const link of links.split("\n").filter(Boolean)) {
    const target = join(root, await readlink(link));
    await rm(link);
    await symlink(relative(dirname(link), target), link);
  }
}
