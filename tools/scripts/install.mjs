/** Installs the npm dependencies, for a script that must keep its own output apart. No dependencies. */
import { installDependencies } from "./dependencies.mjs";
import { runScript } from "./script.mjs";

await runScript(installDependencies);
