/** Builds the documentation site with VitePress, which is installed into the cache from its own lock file. */
import { appendFileSync, cpSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { keyOf, once } from "../../tools/cluster/once.mjs";
import { logged } from "../../tools/scripts/command.mjs";
import { locked } from "../../tools/scripts/lock.mjs";
import { step } from "../../tools/scripts/steps.mjs";
import { contentsOf, HOME } from "./contents.ts";
import { navigationOf, titleOf } from "./navigation.ts";

const GENERATOR = join(import.meta.dirname, "generator");
const MANIFESTS = ["package.json", "package-lock.json"];
const INSTALLED = join(CACHE, "site-generator");
const PROGRAM = join(INSTALLED, "node_modules/vitepress/bin/vitepress.js");
const MERMAID = join(INSTALLED, "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js");
/** Below the installed packages, so that the configuration and the pages can import them. */
const PROJECT = join(INSTALLED, "project");

/**
 * @param root - of the repository
 * @param folder - is replaced with the site, if the build succeeds
 * @param appendices - Markdown to add to pages, by their paths
 */
export async function buildSite(
  root: string,
  folder: string,
  appendices: Readonly<Record<string, string>> = {},
): Promise<void> {
  await locked("site", async () => {
    writeProject(root);
    for (const [path, text] of Object.entries(appendices)) appendFileSync(join(PROJECT, path), `\n${text}`);
    const key = keyOf(MANIFESTS.map((name) => join(GENERATOR, name)));
    await once("site-generator", key, install, { title: "site generator", present: () => existsSync(PROGRAM) });
    cpSync(MERMAID, join(PROJECT, "public/mermaid.js"));
    // Vite follows NODE_ENV, which test runners and shells set.
    const options = { cwd: PROJECT, env: { NODE_ENV: "production" } };
    await step("site", () => logged("site", process.execPath, [PROGRAM, "build"], options));
    rmSync(folder, { recursive: true, force: true });
    cpSync(join(PROJECT, ".vitepress/dist"), folder, { recursive: true });
  });
}

/** Not by `npm ci`: the lock file lacks the native packages of some platforms. */
async function install(): Promise<void> {
  rmSync(join(INSTALLED, "node_modules"), { recursive: true, force: true });
  for (const name of MANIFESTS) cpSync(join(GENERATOR, name), join(INSTALLED, name));
  const args = ["install", "--no-save", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix", INSTALLED];
  await logged("site-generator", "npm", args);
}

/** Pages and files keep their paths, so that relative links stay valid. */
function writeProject(root: string): void {
  const { pages, files } = contentsOf(root);
  const home = pages.get(HOME) ?? "";
  const site = { title: titleOf(home, HOME), sidebar: navigationOf(pages) };
  rmSync(PROJECT, { recursive: true, force: true });
  cpSync(GENERATOR, join(PROJECT, ".vitepress"), { recursive: true });
  writeFileSync(join(PROJECT, ".vitepress/site.json"), JSON.stringify(site));
  for (const path of pages.keys()) cpSync(join(root, path), join(PROJECT, path === HOME ? "index.md" : path));
  for (const path of files) {
    // The generator looks for images beside the page, and publishes downloads from `public`.
    cpSync(join(root, path), join(PROJECT, path));
    cpSync(join(root, path), join(PROJECT, "public", path));
  }
}
