/** rustdoc, which loads its search index in pieces, and its settings, on first use. */
import { join } from "node:path";
import { CHAPTERS, INTRODUCTION, OPTICS, TOWERS } from "./handbook.ts";
import { cachedFolder, condaPackages, run, writeFiles } from "./packages.ts";
import { link, openChapter, see, typeSearch, visible } from "./reader.ts";
import { staticSite } from "./static-site.ts";

const HOST = "docs.rustdoc.example";
const TARGET = `${process.arch === "arm64" ? "aarch64" : "x86_64"}-unknown-linux-gnu`;
const PINS = ["rust=1.93.1", `rust-std-${TARGET}=1.93.1`];
const ITEMS = CHAPTERS.map(
  ({ slug, title, lead, details }) => `/// ${details}
///
/// ${lead}
#[derive(Clone, Debug, Default)]
pub struct ${title};
impl ${title} {
    /// Counts them.
    pub fn count_${slug}(&self) -> usize { 0 }
}
`,
);
const FILES = { "lighthouse.rs": `//! ${INTRODUCTION}\n\n${ITEMS.join("\n")}` };

export const rustdoc = staticSite({
  name: "rustdoc",
  startUrl: `https://${HOST}/lighthouse/`,
  hosts: [HOST],
  pageLimit: 12,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("rustdoc", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      // The dependencies are a C compiler and its libraries, which only linking needs.
      const programs = await condaPackages(PINS, ["--no-deps"]);
      await run(folder, [join(programs, "rustdoc"), "lighthouse.rs", "--out-dir", HOST]);
    }),
  actions: [
    openChapter(TOWERS),
    {
      name: "search",
      run: async (frame) => {
        await link(frame, "Search").click();
        await typeSearch(frame.locator(".search-input"), "count_optics");
        await visible(frame.locator(".search-results a", { hasText: "count_optics" })).click();
        await see(frame, OPTICS.lead);
      },
    },
    {
      name: "open the settings",
      run: async (frame) => {
        await link(frame, "Settings").click();
        await see(frame, "Preferred dark theme");
      },
    },
  ],
});
