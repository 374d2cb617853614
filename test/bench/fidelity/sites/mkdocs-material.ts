/** MkDocs with the Material theme, which searches in a worker and changes pages without loading them. */
import { pythonEnv } from "../../../interop/python-env.ts";
import { CHAPTER_LINKS, INTRODUCTION, markdownFiles, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, run, writeFiles } from "./packages.ts";
import { openChapter, see, typeSearch, visible } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "docs.mkdocs.example";
const PINS = ["mkdocs==1.6.1", "mkdocs-material==9.8.1"];
const TABS = `=== "By day"\n\n    Look for the painted bands.\n\n=== "By night"\n\n    Count the seconds.\n`;
const FILES = {
  ...markdownFiles("docs", `${CHAPTER_LINKS}\nTo identify a light:\n\n${TABS}`),
  "mkdocs.yml": JSON.stringify({
    site_name: TITLE,
    site_url: `https://${HOST}/`,
    theme: { name: "material", font: false, features: ["navigation.instant", "search.highlight"] },
    markdown_extensions: ["pymdownx.superfences", { "pymdownx.tabbed": { alternate_style: true } }],
  }),
};

export const mkdocsMaterial = staticSite({
  name: "mkdocs-material",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("mkdocs-material", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await run(folder, [(await pythonEnv(PINS)).python, "-m", "mkdocs", "build", "--site-dir", HOST]);
    }),
  actions: [
    openChapter(TOWERS),
    {
      name: "search",
      run: async (frame) => {
        await typeSearch(frame.getByRole("textbox", { name: "Search" }));
        await visible(frame.locator(".md-search-result__link", { hasText: OPTICS.title })).click();
        await see(frame.locator(".md-content"), OPTICS.lead);
      },
    },
    {
      name: "open a tab",
      run: async (frame) => {
        await visible(frame.getByText("By night")).click();
        await see(frame.locator(".md-content"), "Count the seconds.");
      },
    },
  ],
});
