/** Sphinx with the theme of Read the Docs. Its search is a form that leads to a page with a script. */
import { pythonEnv } from "../../../interop/python-env.ts";
import { CHAPTERS, INTRODUCTION, markdownFiles, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, run, writeFiles } from "./packages.ts";
import { link, openChapter, see, typeSearch } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "docs.sphinx.example";
const PINS = ["sphinx==8.2.3", "myst-parser==4.0.1", "sphinx-rtd-theme==3.0.2"];
const FILES = {
  ...markdownFiles("source", `:::{toctree}\n${CHAPTERS.map(({ slug }) => slug).join("\n")}\n:::\n`),
  "source/conf.py": `project = "${TITLE}"
extensions = ["myst_parser"]
myst_enable_extensions = ["colon_fence"]
html_theme = "sphinx_rtd_theme"
`,
};

export const sphinx = staticSite({
  name: "sphinx",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 15,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("sphinx", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await run(folder, [(await pythonEnv(PINS)).python, "-m", "sphinx", "source", HOST]);
    }),
  actions: [
    openChapter(TOWERS),
    {
      name: "search",
      run: async (frame) => {
        await typeSearch(frame.getByPlaceholder("Search docs"));
        await frame.getByPlaceholder("Search docs").press("Enter");
        await link(frame.locator("#search-results"), OPTICS.title).click();
        await see(frame, OPTICS.lead);
      },
    },
  ],
});
