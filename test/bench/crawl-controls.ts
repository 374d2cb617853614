/**
 * Bench `crawl-controls`: the processor time of a crawl that tries controls, in all its processes, compared with that of
 * the same crawl without controls. All pages of the site have the same controls, as in a content management system.
 */
import { DEFAULT_POLITENESS } from "../../node/src/contract/settings/crawls.ts";
import { byNode } from "./crawl.ts";
import { articleSite } from "./generated-sites.ts";
import { table } from "./table.ts";

const PAGES = Number(process.env["BENCH_CRAWL_BROWSER_PAGES"] ?? 30);

const CONTROLS = `<header>
  <button aria-expanded="false" onclick="fetch('/menu.json'); menu.hidden = !menu.hidden">Menu</button>
  <div id="menu" hidden><details><summary>Ferns</summary>All ferns</details><details><summary>Mosses</summary>All mosses</details></div>
  <form role="search" action="/find"><input type="search" name="q"><button>Search</button></form>
  <button onclick="document.body.classList.toggle('dark')">Theme</button><button>Sign in</button>
  </header>
  <p><button role="tab">Text</button><button role="tab">Sources</button><button>Print</button></p>
  <form method="post" action="/comments"><textarea name="text"></textarea><button>Post comment</button></form>`;

export async function run(): Promise<void> {
  await using site = await articleSite(PAGES, false, CONTROLS);
  const rows: (string | number)[][] = [];
  let plainMs: number | undefined;
  for (const interact of [false, true]) {
    site.asked.length = 0;
    const { cpuMs, nodeMs } = await byNode(site, true, { ...DEFAULT_POLITENESS, interact });
    plainMs ??= cpuMs;
    const perPage = [cpuMs, nodeMs].map((ms) => Math.round(ms / PAGES));
    rows.push([interact ? "tried" : "skipped", PAGES, site.asked.length, ...perPage, cpuMs / plainMs]);
  }
  console.log(table(["controls", "pages", "requests", "ms/page", "of it the node", "ratio"], rows));
}
