/** The demo's steps as shell commands, for users who want to repeat them. No dependencies. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BIN, CACHE } from "../../tools/cluster/cache-folder.mjs";
import { shellLine } from "../../tools/scripts/shell-line.mjs";
import { filesOf, MIRRORED, NAMESPACE, OWNED, searchPath, tokenArguments, uploadPath } from "./archives.mjs";
import { KINDS } from "./health.mjs";
import { pluginFolder } from "./plugin.mjs";
import { WHITELIST_STEPS } from "./whitelist.mjs";

const FILES = join(CACHE, "demo-files");

/** @typedef {import("./archives.mjs").Archive} Archive */

/** @param {{kubeconfig: string}} cluster */
export const exportCommand = (cluster) =>
  `export KUBECONFIG=${shellLine(cluster.kubeconfig)} PATH=${shellLine(`${pluginFolder(cluster)}:${BIN}`)}:"$PATH"`;

/** @param {string[]} args */
const kubectlLine = (args) => shellLine("kubectl", "-n", NAMESPACE, ...args);

/** @param {Archive} archive */
export const tokenCommand = ({ name }) => kubectlLine(tokenArguments(name));

/** @param {Archive} archive */
const curlAsAdmin = (archive) => `curl -fsS -H "Authorization: Bearer $(${tokenCommand(archive)})"`;

/** @type {(archive: Archive, collection: string) => string[]} */
const writeUploads = (archive, collection) =>
  filesOf(collection).map(({ name, bytes }) => {
    const path = join(FILES, name);
    writeFileSync(path, bytes);
    const url = archive.url + uploadPath(collection, name);
    return `${curlAsAdmin(archive)} -X POST -H 'Content-Type: application/gzip' -T ${shellLine(path, url)}`;
  });

/**
 * Also writes the WARC files that the commands upload.
 *
 * @param {{cluster: {kubeconfig: string}, helm: string[], manifest: string, archives: Archive[]}} demo
 */
export function writeCommands({ cluster, helm, manifest, archives }) {
  mkdirSync(FILES, { recursive: true });
  const [library] = archives;
  const { waitForIds, listIds, printSecret } = WHITELIST_STEPS;
  return [
    "echo 'Select the cluster, install the operator, and create the archives.'",
    exportCommand(cluster),
    shellLine("helm", ...helm),
    kubectlLine(["apply", "-f", manifest]),
    "echo 'List their ids in the whitelist.'",
    kubectlLine(waitForIds),
    `IDS=$(${kubectlLine(listIds)})`,
    `${kubectlLine(printSecret)} --from-literal=node-ids="$IDS" | ${kubectlLine(["apply", "-f", "-"])}`,
    `kubectl -n ${NAMESPACE} wait ${KINDS} --all --for=condition=Ready --timeout=3m`,
    "echo 'Upload the sample sites.'",
    ...archives.flatMap((archive) => OWNED[archive.name].flatMap((collection) => writeUploads(archive, collection))),
    "echo 'Search all archives, and count the copies.'",
    `curl -fsS ${shellLine(library.url + searchPath("flood"))} | jq -c '.hits[] | {title, url, sourceNames}'`,
    `${curlAsAdmin(library)} ${library.url}/api/v1/collections/${MIRRORED}/copies | jq .summary`,
  ].join("\n");
}
