/** `npm run check`. With paths of changed files it runs only the affected checks. No dependencies. */
import { installDependencies } from "../../tools/scripts/dependencies.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { runChecks } from "./checks.mjs";

await runScript(async () => {
  await installDependencies();
  await runChecks(process.argv.slice(2));
});
