/** docsify from a CDN: one page that renders Markdown files, with routes at `#/…`. */
import { CHAPTER_LINKS, htmlPage, INTRODUCTION, markdownFiles, OPTICS, TITLE, TOWERS } from "./handbook.ts";
import { openChapter, see, typeSearch, visible } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";

const HOST = "docs.docsify.example";
const FILES = {
  ...markdownFiles(HOST),
  [`${HOST}/_sidebar.md`]: CHAPTER_LINKS,
  [`${HOST}/index.html`]: htmlPage(
    `<link rel="stylesheet" href="${cdnUrl("docsify/dist/themes/core.min.css")}">`,
    `<div id="app"></div>
<script>window.$docsify = { name: "${TITLE}", homepage: "index.md", loadSidebar: true };</script>
<script src="${cdnUrl("docsify/dist/docsify.min.js")}"></script>
<script src="${cdnUrl("docsify/dist/plugins/search.min.js")}"></script>`,
  ),
};

export const docsify = staticSite({
  name: "docsify",
  startUrl: `https://${HOST}/`,
  hosts: [HOST, CDN_HOST],
  pageLimit: 10,
  mainText: INTRODUCTION,
  install: () => installWithCdn("docsify@5.0.0", FILES),
  actions: [
    openChapter(TOWERS),
    {
      name: "search",
      run: async (frame) => {
        await typeSearch(frame.locator("input[type=search]"));
        await visible(frame.locator(".matching-post a")).click();
        await see(frame.locator("#main"), OPTICS.lead);
      },
    },
  ],
});
