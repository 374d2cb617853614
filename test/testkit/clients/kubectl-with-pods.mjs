/**
 * The real `kubectl` for a cluster without kubelets, except that the logs of pods, and the output of a command in them,
 * are files in a folder. It records its calls there.
 */
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

const [folder, kubectl, ...args] = process.argv.slice(2);
const [verb, pod] = args.filter((arg) => !arg.startsWith("-"));
appendFileSync(join(folder, "calls"), `${args.join(" ")}\n`);

function answer(name) {
  const file = join(folder, name);
  if (existsSync(file)) return process.stdout.write(readFileSync(file));
  process.stderr.write(`Error from server (Forbidden): ${verb} is forbidden at https://canary-server.example\n`);
  process.exitCode = 1;
}

if (verb === "logs") answer(`${pod}${args.includes("--previous=true") ? ".previous" : ""}.log`);
else if (verb === "exec" || verb === "port-forward") answer(`${verb}.out`);
else process.exitCode = spawnSync(kubectl, args, { stdio: "inherit" }).status;
