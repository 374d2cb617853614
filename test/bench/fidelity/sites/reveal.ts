/** reveal.js from a CDN, with slides from a Markdown file and an image that loads when its slide is near. */
import { CHAPTERS, htmlPage, INTRODUCTION, TITLE, TOWERS } from "./handbook.ts";
import { button, see, seeImages } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";
import { terrainTile } from "./terrain.ts";

const HOST = "slides.reveal.example";
const FILES = {
  [`${HOST}/slides.md`]: CHAPTERS.map(({ title, lead }) => `## ${title}\n\n${lead}\n`).join("\n---\n\n"),
  [`${HOST}/chart.png`]: terrainTile(2, 1, 1),
  [`${HOST}/index.html`]: htmlPage(
    `<link rel="stylesheet" href="${cdnUrl("reveal.js/dist/reveal.css")}">
<link rel="stylesheet" href="${cdnUrl("reveal.js/dist/theme/white.css")}">`,
    `<div class="reveal"><div class="slides">
<section><h2>${TITLE}</h2><p>${INTRODUCTION}</p></section>
<section data-markdown="slides.md"></section>
<section><h2>Chart</h2><img data-src="chart.png" alt="A chart"></section>
</div></div>
<script src="${cdnUrl("reveal.js/dist/reveal.js")}"></script>
<script src="${cdnUrl("reveal.js/dist/plugin/markdown.js")}"></script>
<script>Reveal.initialize({ hash: true, plugins: [RevealMarkdown] });</script>`,
  ),
};

export const reveal = staticSite({
  name: "reveal",
  startUrl: `https://${HOST}/`,
  hosts: [HOST, CDN_HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () => installWithCdn("reveal.js@6.0.2", FILES),
  actions: [
    {
      name: "next slide",
      run: async (frame) => {
        await button(frame, "next slide").click();
        await see(frame.locator("section.present"), TOWERS.lead);
      },
    },
    {
      name: "go on to the last slide",
      run: async (frame) => {
        for (const title of [...CHAPTERS.map((chapter) => chapter.title), "Chart"]) {
          await button(frame, "next slide").click();
          await see(frame.locator("section.present h2"), title);
        }
        await seeImages(frame, "section.present img");
      },
    },
  ],
});
