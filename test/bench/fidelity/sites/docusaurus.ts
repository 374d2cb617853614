/** Docusaurus with a local search, whose index a worker loads on first use. */
import { CHAPTER_LINKS, INTRODUCTION, markdownFiles, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, linkModules, npmPackages, run, writeFiles } from "./packages.ts";
import { openChapter, see, typeSearch, until, visible } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "docs.docusaurus.example";
const PINS = [
  "@docusaurus/core@3.10.2",
  "@docusaurus/preset-classic@3.10.2",
  "@docusaurus/faster@3.10.2",
  "@easyops-cn/docusaurus-search-local@0.55.3",
  "react@19.3.1",
  "react-dom@19.3.1",
];
const CONFIGURATION = {
  title: TITLE,
  url: `https://${HOST}`,
  baseUrl: "/",
  trailingSlash: true,
  future: { faster: { swcJsLoader: true, swcJsMinimizer: true, lightningCssMinimizer: true, rspackBundler: true } },
  presets: [["classic", { docs: { routeBasePath: "/" }, blog: false }]],
  themes: [["@easyops-cn/docusaurus-search-local", { hashed: true, docsRouteBasePath: "/", indexBlog: false }]],
  themeConfig: { navbar: { title: TITLE } },
};
const FILES = {
  ...markdownFiles(
    "docs",
    `${CHAPTER_LINKS}
import Tabs from "@theme/Tabs";
import TabItem from "@theme/TabItem";

<Tabs>
<TabItem value="By day">Look for the painted bands.</TabItem>
<TabItem value="By night">Count the seconds.</TabItem>
</Tabs>
`,
  ),
  "package.json": "{}",
  "docusaurus.config.js": `module.exports = ${JSON.stringify(CONFIGURATION)};`,
};
const HYDRATED = `document.documentElement.dataset.hasHydrated === "true"`;

export const docusaurus = staticSite({
  name: "docusaurus",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("docusaurus", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await linkModules(await npmPackages(PINS), folder);
      const program = "node_modules/@docusaurus/core/bin/docusaurus.mjs";
      await run(folder, [process.execPath, program, "build", "--out-dir", HOST], { NO_UPDATE_NOTIFIER: "1" });
    }),
  actions: [
    openChapter(TOWERS),
    {
      name: "search",
      run: async (frame) => {
        await until(frame, "the page's scripts", HYDRATED);
        await typeSearch(frame.getByPlaceholder("Search"));
        await visible(frame.getByRole("option")).click();
        await see(frame, OPTICS.lead);
      },
    },
    {
      name: "open a tab",
      run: async (frame) => {
        await until(frame, "the page's scripts", HYDRATED);
        await frame.getByRole("tab", { name: "By night" }).click();
        await see(frame, "Count the seconds.");
      },
    },
  ],
});
