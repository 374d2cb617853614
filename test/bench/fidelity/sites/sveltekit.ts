/** SvelteKit on Node: pages from the server, whose data the router loads when a link is followed. */
import { CHAPTERS, htmlPage, INTRODUCTION, TITLE, TOWERS } from "./handbook.ts";
import { cachedFolder, linkModules, npmPackages, run, writeFiles } from "./packages.ts";
import { clickUntilSeen, openChapter } from "./reader.ts";
import { serveProgram } from "./servers.ts";
import type { Site } from "./site.ts";

const HOST = "www.sveltekit.example";
const PINS = [
  "@sveltejs/kit@3.4.1",
  "@sveltejs/adapter-node@6.0.6",
  "@sveltejs/vite-plugin-svelte@7.3.3",
  "svelte@5.60.1",
  "vite@8.4.2",
];
const FILES = {
  "package.json": `{ "type": "module" }`,
  "vite.config.js": `import adapter from "@sveltejs/adapter-node";
import { sveltekit } from "@sveltejs/kit/vite";
export default { plugins: [sveltekit({ adapter: adapter() })] };`,
  "src/app.html": htmlPage("%sveltekit.head%", `<div data-sveltekit-preload-data="hover">%sveltekit.body%</div>`),
  "src/routes/chapters.json": JSON.stringify(CHAPTERS),
  "src/routes/+layout.server.js": `import chapters from "./chapters.json";
export const load = () => ({ links: chapters.map(({ slug, title }) => ({ slug, title })) });`,
  "src/routes/+layout.svelte": `<script>let { data, children } = $props();</script>
<nav><ul>{#each data.links as { slug, title }}<li><a href="/chapters/{slug}">{title}</a></li>{/each}</ul></nav>
<main>{@render children()}</main>`,
  "src/routes/+page.svelte": `<script>
let tide = $state();
const show = async () => { tide = await (await fetch("/api/tides")).json(); };
</script>
<h1>${TITLE}</h1><p>${INTRODUCTION}</p>
<button aria-expanded={tide !== undefined} onclick={show}>Show the tides</button>
{#if tide}<p>High water at {tide.high}</p>{/if}`,
  "src/routes/api/tides/+server.js": `export const GET = () => Response.json({ high: "06:42" });`,
  "src/routes/chapters/[slug]/+page.server.js": `import { error } from "@sveltejs/kit";
import chapters from "../../chapters.json";
export const load = ({ params }) => chapters.find(({ slug }) => slug === params.slug) ?? error(404, "Not found");`,
  "src/routes/chapters/[slug]/+page.svelte": `<script>let { data } = $props();</script>
<h1>{data.title}</h1><p>{data.lead}</p><p>{data.details}</p>`,
};

export const sveltekit: Site = {
  name: "sveltekit",
  startUrl: `https://${HOST}/`,
  hosts: [HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () =>
    cachedFolder("sveltekit", [PINS, FILES], async (folder) => {
      await writeFiles(folder, FILES);
      await linkModules(await npmPackages(PINS), folder);
      await run(folder, [process.execPath, "node_modules/vite/bin/vite.js", "build"]);
    }),
  serve: (folder) =>
    serveProgram(folder, HOST, (port) => ({
      command: [process.execPath, "build/index.js"],
      env: { HOST: "127.0.0.1", PORT: String(port), PROTOCOL_HEADER: "x-forwarded-proto" },
    })),
  actions: [
    openChapter(TOWERS),
    {
      name: "open a panel",
      run: (frame) => clickUntilSeen(frame, "Show the tides", frame.getByText("High water at 06:42")),
    },
  ],
};
