/** mdBook, which loads its search index when the search is opened. */
import { join } from "node:path";
import { CHAPTER_LINKS, INTRODUCTION, markdownFiles, OPTICS, SIGNALS, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, condaPackages, run, writeFiles } from "./packages.ts";
import { button, see, typeSearch, visible } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "book.mdbook.example";
const PINS = ["mdbook=0.5.2"];
const FILES = {
  ...markdownFiles("src", ""),
  "src/SUMMARY.md": `[Introduction](index.md)\n\n${CHAPTER_LINKS}`,
  "book.toml": `[book]\ntitle = "${TITLE}"\n`,
};

export const mdbook = staticSite({
  name: "mdbook",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 10,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("mdbook", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await run(folder, [join(await condaPackages(PINS), "mdbook"), "build", "--dest-dir", HOST]);
    }),
  actions: [
    {
      name: "use the table of contents",
      run: async (frame) => {
        await visible(frame.locator(".sidebar a", { hasText: SIGNALS.title })).click();
        await see(frame, SIGNALS.lead);
      },
    },
    {
      name: "next chapter",
      run: async (frame) => {
        await visible(frame.getByRole("link", { name: "Next chapter" })).click();
        await see(frame, TOWERS.lead);
      },
    },
    {
      name: "search",
      run: async (frame) => {
        await button(frame, "Toggle Searchbar").click();
        await typeSearch(frame.locator("#mdbook-searchbar"));
        await visible(frame.locator("#mdbook-searchresults a", { hasText: OPTICS.title })).click();
        await see(frame, OPTICS.lead);
      },
    },
  ],
});
