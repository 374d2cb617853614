/** VitePress: modules that are imported for each page, and a search dialog that loads on first use. */
import { CHAPTERS, INTRODUCTION, markdownFiles, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, linkModules, npmPackages, run, writeFiles } from "./packages.ts";
import { clickUntilSeen, openChapter, see, typeSearch, visible } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "docs.vitepress.example";
const PINS = ["vitepress@1.6.4"];
const SIDEBAR = CHAPTERS.map(({ slug, title }) => ({ text: title, link: `/${slug}` }));
const CONFIGURATION = { title: TITLE, themeConfig: { sidebar: SIDEBAR, search: { provider: "local" } } };
const FILES = {
  ...markdownFiles("docs"),
  "docs/.vitepress/config.mjs": `export default ${JSON.stringify(CONFIGURATION)};`,
};

export const vitepress = staticSite({
  name: "vitepress",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("vitepress", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await linkModules(await npmPackages(PINS), folder);
      await run(folder, [
        process.execPath,
        "node_modules/vitepress/bin/vitepress.js",
        "build",
        "docs",
        "--outDir",
        HOST,
      ]);
    }),
  actions: [
    openChapter(TOWERS),
    {
      name: "search",
      run: async (frame) => {
        const field = frame.locator("#localsearch-input");
        await clickUntilSeen(frame, "Search", field);
        await typeSearch(field);
        await visible(frame.locator("a.result")).click();
        await see(frame, OPTICS.lead);
      },
    },
  ],
});
