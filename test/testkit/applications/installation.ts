/**
 * Puts the web applications that tests crawl into the cache. They run as separate programs, and none is shipped. Debian's packages
 * are only unpacked, because installing them would start Apache and timers. Run directly, this downloads all of them.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, lstatSync } from "node:fs";
import { mkdir, readdir, readlink, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { promisify } from "node:util";
import { CACHE } from "../../../tools/cluster/cache-folder.mjs";
import { installedPackages } from "../../../tools/cluster/host.mjs";
import { locked } from "../../../tools/scripts/lock.mjs";
import { type PythonEnv, pythonEnv } from "../../interop/python-env.ts";
import { needNetwork } from "../networks/closed-network.ts";

const run = promisify(execFile);

const PACKAGES = [
  "mediawiki",
  "wordpress",
  "wordpress-theme-twentytwentyone",
  "dokuwiki",
  "php-cli",
  "php-sqlite3",
  "php-mysql",
  "mariadb-server-core",
];
/** These are unpacked even if the machine has them, so that their files are always in one place. */
const ALWAYS_UNPACKED = /^(php|libphp|libjs|mariadb|mediawiki|wordpress|dokuwiki)/;
const FORUM_PINS = ["django-machina==1.3.1", "Django==6.1.4", "django-haystack==3.4.0", "django-mptt==0.25.0"];
/** Trac needs `pkg_resources`, which later versions of setuptools lack. */
const TRAC_PINS = ["Trac==1.6", "setuptools==79.0.1"];

export const roundupEnv = (): Promise<PythonEnv> => pythonEnv(["roundup==2.6.0"]);
export const tracEnv = (): Promise<PythonEnv> => pythonEnv(TRAC_PINS);
export const forumEnv = (): Promise<PythonEnv> => pythonEnv(FORUM_PINS);

/** @returns the folder that stands for `/` in the paths of the packages */
export async function unpackedPackages(): Promise<string> {
  const home = join(CACHE, "applications", createHash("sha256").update(PACKAGES.join()).digest("hex").slice(0, 12));
  const [root, ready] = [join(home, "root"), join(home, "ready")];
  if (existsSync(ready)) return root;
  await locked("Debian packages", async () => {
    if (existsSync(ready)) return;
    needNetwork("Debian's web applications", "node test/testkit/applications/installation.ts");
    await rm(home, { recursive: true, force: true });
    await unpack(join(home, "downloads"), root);
    await keepLinksInside(root);
    await writeFile(ready, "");
  });
  return root;
}

async function unpack(downloads: string, root: string): Promise<void> {
  await mkdir(downloads, { recursive: true });
  await run("apt-get", ["update"]);
  await run("apt-get", ["download", ...(await neededPackages())], { cwd: downloads });
  for (const name of await readdir(downloads)) await run("dpkg", ["-x", join(downloads, name), root]);
  await rm(downloads, { recursive: true });
}

async function neededPackages(): Promise<string[]> {
  const onEmptyMachine = ["-o", "Dir::State::status=/dev/null", "-o", "Dir::Cache::pkgcache="];
  const plan = await run("apt-get", ["install", "-s", "--no-install-recommends", ...onEmptyMachine, ...PACKAGES]);
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the placeholders are dpkg-query's
  const listed = await run("dpkg-query", ["-W", "-f", "${Status},${Package},${Provides}\\n"]);
  const installed = installedPackages(listed.stdout);
  const names = plan.stdout.match(/(?<=^Inst )\S+/gm) ?? [];
  return names.filter((name) => ALWAYS_UNPACKED.test(name) || !installed.has(name));
}

/** Debian spreads an application over /usr, /var and /etc, and joins the parts with absolute links. */
async function keepLinksInside(root: string): Promise<void> {
  const { stdout } = await run("find", [root, "-type", "l", "-lname", "/*"]);
  for (const link of stdout.split("\n").filter(Boolean)) {
    const target = resolve(root, `.${await readlink(link)}`);
    if (lstatSync(target, { throwIfNoEntry: false }) === undefined) continue;
    await rm(link);
    await symlink(relative(dirname(link), target), link);
  }
}

if (import.meta.main) await Promise.all([unpackedPackages(), forumEnv(), tracEnv(), roundupEnv()]);
