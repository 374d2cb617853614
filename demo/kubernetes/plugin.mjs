/** Provides `kubectl archive` for the demo's cluster. No dependencies. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { bundleProgram } from "../../tools/cluster/images.mjs";
import { nodePath, ROOT } from "../../tools/scripts/dependencies.mjs";
import { locked } from "../../tools/scripts/lock.mjs";
import { shellLine } from "../../tools/scripts/shell-line.mjs";

/**
 * The plugin is removed with the cluster. Among the cache's other programs, it would hide the one that a test puts on its PATH.
 *
 * @param {{kubeconfig: string}} cluster
 */
export const pluginFolder = ({ kubeconfig }) => join(dirname(kubeconfig), "bin");

/**
 * The plugin is started by a script that names the installed Node, because the user's may be too old for it.
 *
 * @param {{kubeconfig: string}} cluster
 */
export async function providePlugin(cluster) {
  await locked("bundle of the kubectl", () => bundleProgram("kubectl"));
  const script = `#!/bin/sh\nexec ${shellLine(nodePath(), join(ROOT, "kubectl/dist/main.js"))} "$@"\n`;
  mkdirSync(pluginFolder(cluster), { recursive: true });
  writeFileSync(join(pluginFolder(cluster), "kubectl-archive"), script, { mode: 0o755 });
}
