/**
 * Real pages for the demo: the manual of the npm command, from its package (npm, Inc. and contributors, Artistic-2.0).
 * No dependencies.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { once } from "../../tools/cluster/once.mjs";
import { logged } from "../../tools/scripts/command.mjs";
import { DATES } from "./sites.mjs";
import { warcFile } from "./warc-files.mjs";

const VERSION = "10.9.2";
const FOLDER = join(CACHE, "npm-manual");
const PAGES = "package/docs/output";
export const MANUAL_HOST = "npm-manual.example";

/** @returns {Promise<void>} */
export async function downloadManual() {
  const download = async () => {
    mkdirSync(FOLDER, { recursive: true });
    await logged("npm-manual", "npm", ["pack", `npm@${VERSION}`, "--pack-destination", FOLDER], { cwd: FOLDER });
    await logged("npm-manual", "tar", ["-xzf", `npm-${VERSION}.tgz`, PAGES], { cwd: FOLDER });
  };
  await once("npm-manual", VERSION, download, {
    title: "pages of the npm manual",
    present: () => existsSync(join(FOLDER, PAGES)),
  });
}

/**
 * Call `downloadManual` first.
 *
 * @returns {import("./warc-files.mjs").Capture}
 */
export function manualCapture() {
  const page = (path) => ({ type: "text/html; charset=utf-8", body: readFileSync(join(FOLDER, PAGES, path)) });
  const paths = readdirSync(join(FOLDER, PAGES), { recursive: true }).filter((path) => path.endsWith(".html"));
  const files = new Map([["/", page("commands/npm.html")], ...paths.sort().map((path) => [`/${path}`, page(path)])]);
  return { host: MANUAL_HOST, files, thumbnail: new URL("thumbnails/npm-manual.jpg", import.meta.url) };
}

/** @returns {import("./warc-files.mjs").WarcFile} */
export const manualWarcFile = () =>
  warcFile(
    "npm-manual.warc.gz",
    `The manual of npm ${VERSION} (npm, Inc. and contributors, Artistic-2.0)`,
    DATES.at(-1),
    [manualCapture()],
  );
