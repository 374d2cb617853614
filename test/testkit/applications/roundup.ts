/** The issue tracker Roundup with its classic template: 60 issues with one or two messages, which have pages too. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Application } from "./application.ts";
import { articles } from "./articles.ts";
import { roundupEnv } from "./installation.ts";
import { runCommand } from "./php.ts";

export const roundup: Application = async ({ folder, origin, port, serve }) => {
  const site = [(await roundupEnv()).python, "-B", join(import.meta.dirname, "roundup-site.py"), folder];
  await writeFile(join(folder, "articles.json"), JSON.stringify(articles(60)));
  const pages = await runCommand([...site, "fill", origin]);
  await serve("roundup", [...site, "serve", String(port)]);
  return { pages: pages.trim().split("\n"), feeds: [] };
};
