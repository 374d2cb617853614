/** The configuration of VitePress. `build-site.ts` copies this folder and writes `site.json` into it. */
import { githubMarkdown } from "./github-markdown.mjs";
import site from "./site.json" with { type: "json" };

export default {
  title: site.title,
  description: `The manual of the ${site.title}`,
  // Relative addresses: one build works below any path.
  base: "./",
  head: [["link", { rel: "icon", href: "data:," }]],
  // Examples name servers on the reader's machine.
  ignoreDeadLinks: "localhostLinks",
  markdown: githubMarkdown,
  themeConfig: {
    siteTitle: "ArchiveStream",
    sidebar: site.sidebar,
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true } },
  },
};
