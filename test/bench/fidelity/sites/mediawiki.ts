/** MediaWiki with SQLite. Its loader requests modules in batches, and the image viewer on first use. */
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { CHAPTERS, INTRODUCTION, TOWERS } from "./handbook.ts";
import { cachedFolder, debianPackages, run, writeFiles } from "./packages.ts";
import { php } from "./php.ts";
import { openChapter, see, seeImages, visible } from "./reader.ts";
import { serveProgram } from "./servers.ts";
import type { Site } from "./site.ts";
import { terrainTile } from "./terrain.ts";

const HOST = "wiki.mediawiki.example";
const PACKAGES = ["mediawiki", "mediawiki-classes"];
const SUMMARY = "First draft of the handbook";
const PAGES = {
  "pages/Main_Page": `${INTRODUCTION}\n\n[[File:Chart.png|thumb|The approach]]
${CHAPTERS.map(({ title }) => `* [[${title}]]`).join("\n")}
{| class="wikitable sortable"\n! Light !! Height\n|-\n| Eddystone || 49\n|-\n| Bell Rock || 36\n|}`,
  ...Object.fromEntries(CHAPTERS.map(({ title, lead, details }) => [`pages/${title}`, `${lead}\n\n${details}`])),
};
const FILES = {
  ...PAGES,
  "uploads/Chart.png": terrainTile(2, 1, 1),
  // Uploads are outside the document root, which stays unchanged.
  "router.php": `<?php
$path = parse_url($_SERVER["REQUEST_URI"], PHP_URL_PATH);
if (!preg_match('#^/images/[\\w/]+\\.png$#', $path) || !is_file(__DIR__ . $path)) return false;
header("Content-Type: image/png");
readfile(__DIR__ . $path);
`,
};
const SETTINGS = `
$wgSQLiteDataDir = __DIR__ . "/data";
$wgObjectCaches[CACHE_DB]["server"]["dbDirectory"] = $wgSQLiteDataDir;
$wgLocalisationCacheConf = ["store" => "array", "storeDirectory" => __DIR__ . "/cache"] + $wgLocalisationCacheConf;
unset($wgLocalisationCacheConf["storeServer"]);
$wgJobTypeConf["default"]["server"]["dbDirectory"] = $wgSQLiteDataDir;
$wgUploadDirectory = __DIR__ . "/images";
$wgEnableUploads = true;
$wgUsePathInfo = true;
$wgArticlePath = "/index.php/$1";
$wgJobRunRate = 0;
# The cached main page would link to the chapters as to missing pages.
$wgParserCacheType = CACHE_NONE;
wfLoadExtension("MultimediaViewer", "$IP/extensions-core/MultimediaViewer/extension.json");
$wgExtensionAssetsPath = "/extensions-core";
`;
const INSTALL = `--dbtype sqlite --server https://${HOST} --skins Vector --pass only-for-the-bench Lighthouses Keeper`;

const codeFolder = async () => join(await debianPackages(PACKAGES), "usr/share/mediawiki");

export const mediawiki: Site = {
  name: "mediawiki",
  startUrl: `https://${HOST}/index.php/Main_Page`,
  hosts: [HOST],
  pageLimit: 15,
  mainText: INTRODUCTION,
  install: async () => {
    const [code, { command, env }] = [await codeFolder(), await php()];
    return cachedFolder("mediawiki", [code, FILES, SETTINGS, INSTALL], async (folder) => {
      const settings = join(folder, "LocalSettings.php");
      const maintain = (script: string, ...args: readonly string[]) =>
        run(folder, [...command, join(code, "maintenance", script), ...args], { ...env, MW_CONFIG_FILE: settings });
      await writeFiles(folder, FILES);
      const paths = ["--dbpath", join(folder, "data"), "--confpath", folder, "--scriptpath", ""];
      await maintain("install.php", ...paths, ...INSTALL.split(" "));
      await appendFile(settings, SETTINGS);
      await maintain("importImages.php", "uploads");
      await maintain("importTextFiles.php", "--overwrite", "--summary", SUMMARY, ...Object.keys(PAGES));
      await maintain("runJobs.php");
    });
  },
  serve: async (folder) => {
    const [code, { command, env }] = [await codeFolder(), await php()];
    return serveProgram(folder, HOST, (port, copy) => ({
      command: [...command, "-S", `127.0.0.1:${port}`, "-t", code, join(copy, "router.php")],
      env: { ...env, MW_CONFIG_FILE: join(copy, "LocalSettings.php") },
    }));
  },
  actions: [
    openChapter(TOWERS),
    {
      name: "sort a table",
      run: async (frame) => {
        await frame.locator("th.headerSort", { hasText: "Height" }).click();
        await see(frame.locator(".sortable tbody tr").first(), "Bell Rock");
      },
    },
    {
      name: "enlarge an image",
      run: async (frame) => {
        // Until the scripts have loaded, the image is a plain link.
        await visible(frame.locator("th.headerSort")).waitFor();
        await frame.locator("img.thumbimage").click();
        await seeImages(frame, "img.mw-mmv-final-image");
      },
    },
  ],
};
