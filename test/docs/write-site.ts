/** `npm run docs`: builds the documentation site into the folder `site`. */
import { join } from "node:path";
import { ROOT } from "../../build/build-once.mjs";
import { buildSite } from "../../build/site/build-site.ts";
import { runScript } from "../../tools/scripts/script.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import { siteAppendices } from "./generated-pages.ts";

await runScript(async () => {
  if (process.argv.length > 2) throw new PlainError("npm run docs takes no arguments. It writes the folder site.");
  const folder = join(ROOT, "site");
  await buildSite(ROOT, folder, await siteAppendices());
  process.stdout.write(`\nThe site is in ${folder}. Any web server can serve it, below any path.\n`);
});
