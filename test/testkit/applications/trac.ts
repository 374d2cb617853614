/** Trac with its default settings: 24 wiki pages with three versions each, 36 tickets and four milestones. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Application } from "./application.ts";
import { articles } from "./articles.ts";
import { tracEnv } from "./installation.ts";
import { runCommand } from "./php.ts";

export const trac: Application = async ({ folder, port, serve }) => {
  const site = [(await tracEnv()).python, "-B", join(import.meta.dirname, "trac-site.py"), folder];
  await writeFile(join(folder, "articles.json"), JSON.stringify(articles(60)));
  const pages = await runCommand([...site, "fill"]);
  await serve("tracd", [...site, "serve", String(port)]);
  return { pages: pages.trim().split("\n"), feeds: [] };
};
