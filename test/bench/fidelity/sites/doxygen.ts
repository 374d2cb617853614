/** Doxygen, whose tree and search load their data by adding script elements. */
import { join } from "node:path";
import { CHAPTERS, INTRODUCTION, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, condaPackages, run, writeFiles } from "./packages.ts";
import { link, openChapter, see, typeSearch, visible } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "api.doxygen.example";
const PINS = ["doxygen=1.18.0"];
const FILES = {
  "lighthouse.h": `/** @mainpage\n${INTRODUCTION} Start with ${TOWERS.title}. */
${CHAPTERS.map(({ title, lead }) => `/** ${lead} */\nclass ${title} {};`).join("\n")}\n`,
  Doxyfile: `PROJECT_NAME = "${TITLE}"
HTML_OUTPUT = ${HOST}
GENERATE_TREEVIEW = YES
GENERATE_LATEX = NO
HAVE_DOT = NO
JAVADOC_AUTOBRIEF = YES
`,
};

export const doxygen = staticSite({
  name: "doxygen",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 15,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("doxygen", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await run(folder, [join(await condaPackages(PINS), "doxygen")]);
    }),
  actions: [
    openChapter(TOWERS),
    {
      name: "use the tree",
      run: async (frame) => {
        await link(frame.locator("#nav-tree"), "Classes").click();
        // The list omits the full stop.
        await see(frame, OPTICS.lead.slice(0, -1));
      },
    },
    {
      name: "search",
      run: async (frame) => {
        await typeSearch(frame.locator("#MSearchField"), "opt");
        await visible(frame.locator("#MSearchResults a", { hasText: OPTICS.title })).click();
        await see(frame, OPTICS.lead);
      },
    },
  ],
});
