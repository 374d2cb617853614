/** The forum django-machina: six forums with 100 topics, some of which have several pages. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Application, Contents } from "./application.ts";
import { articles } from "./articles.ts";
import { forumEnv } from "./installation.ts";
import { runCommand } from "./php.ts";

export const forum: Application = async ({ folder, port, serve }) => {
  const site = [(await forumEnv()).python, "-B", join(import.meta.dirname, "forum-site.py"), folder];
  await writeFile(join(folder, "topics.json"), JSON.stringify(articles(100)));
  const contents = JSON.parse(await runCommand([...site, "fill"])) as Contents;
  await serve("django", [...site, "runserver", "--noreload", "--insecure", `127.0.0.1:${port}`]);
  return contents;
};
