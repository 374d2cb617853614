/** `npm start`: installs and builds what the sample archives need, and runs `main.ts` on the installed Node. No dependencies. */
import { once } from "node:events";
import { mkdirSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { keyOf } from "../../tools/cluster/once.mjs";
import { END_WITH_PARENT, startChild } from "../../tools/scripts/children.mjs";
import { logged } from "../../tools/scripts/command.mjs";
import { installDependencies, nodePath, ROOT } from "../../tools/scripts/dependencies.mjs";
import { alone, locked } from "../../tools/scripts/lock.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { PlainError, step } from "../../tools/scripts/steps.mjs";
import { optionsOf, USAGE } from "./options.mjs";

/** @param {string | undefined} named */
function dataFolder(named) {
  // npm runs scripts in the project's folder, and keeps the user's in INIT_CWD.
  const folder = resolve(process.env.INIT_CWD ?? "", named ?? join(ROOT, "sample-archives"));
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw new PlainError(`${folder} cannot be created (${error.code}). Choose another folder: npm start -- --data DIR`);
  }
  return realpathSync(folder);
}

/** @type {(folder: string, port: number | undefined) => Promise<number>} */
async function run(folder, port) {
  await installDependencies();
  const build = () => logged("build-node", nodePath(), [join(ROOT, "build/programs.mjs"), "node"]);
  await step("build the program", () => locked("bundle of the node", build));
  const args = [
    END_WITH_PARENT,
    join(ROOT, "demo/local/main.ts"),
    folder,
    ...(port === undefined ? [] : [String(port)]),
  ];
  const [code] = await once(startChild(nodePath(), args, { stdio: ["pipe", "inherit", "inherit"] }), "exit");
  return code ?? 1;
}

await runScript(
  async () => {
    if (process.argv.includes("--help")) return void process.stdout.write(`${USAGE}\n`);
    const { data, port } = optionsOf(process.argv.slice(2));
    const folder = dataFolder(data);
    return await alone("npm start", () => run(folder, port), keyOf([], folder));
  },
  { whenStopped: "The archives keep their data. Run the same command to continue." },
);
