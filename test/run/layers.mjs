/** Checks the imports against the rules in `.dependency-cruiser.mjs`. No dependencies. */
import { output } from "../../tools/scripts/command.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";

export const LAYERED_FOLDERS = [
  "build",
  "crds",
  "demo",
  "kube-runtime",
  "kubectl",
  "node",
  "operator",
  "test",
  "tools",
];

/** dependency-cruiser succeeds even if it finds no files; far fewer than this means that it is misconfigured. */
const FEWEST_MODULES = 60;

/**
 * What dependency-cruiser finds in these files and folders and what they import.
 *
 * @returns {Promise<{summary: {violations: {rule: {name: string}, from: string, to: string}[]}, modules: {source: string}[]}>}
 */
export async function cruise(root, env, paths = LAYERED_FOLDERS) {
  const args = [...paths, "--config", ".dependency-cruiser.mjs", "--output-type", "json"];
  // Its exit code is the number of violations; the report is printed regardless.
  const script = '"$@" || true';
  return JSON.parse(await output("bash", ["-c", script, "bash", "depcruise", ...args], { cwd: root, env }));
}

export async function layersHold(root, env) {
  const { summary, modules } = await cruise(root, env);
  if (summary.violations.length > 0) {
    const found = summary.violations.map(({ rule, from, to }) => `${rule.name}: ${from} -> ${to}`);
    throw new PlainError(`dependency-cruiser reported violations:\n${found.join("\n")}`);
  }
  const count = modules.filter((one) => LAYERED_FOLDERS.some((folder) => one.source.startsWith(`${folder}/`))).length;
  if (count < FEWEST_MODULES)
    throw new PlainError(`dependency-cruiser checked only ${count} files, fewer than ${FEWEST_MODULES}.`);
  return `${count} files`;
}
