/** The demo's whitelist, and the archive that federates through it alone. No dependencies. */
import { kubectl, NAMESPACE, OWNED, searchPath } from "./archives.mjs";

/** It is not in the group, gets no uploads, and is not published on this machine. */
export const PARTNER = "university";
export const LISTED = [...Object.keys(OWNED), PARTNER];
/** The collection that the partner's SyncPolicy fills. */
export const COPIED = "nature";

const LINES = 'jsonpath={range .items[*]}{.status.nodeID} # {.metadata.name}{"\\n"}{end}';
/** Arguments for kubectl. */
export const WHITELIST_STEPS = {
  waitForIds: ["wait", "archivenodes", ...LISTED, "--for=jsonpath={.status.nodeID}", "--timeout=3m"],
  listIds: ["get", "archivenodes", ...LISTED, "-o", LINES],
  printSecret: ["create", "secret", "generic", "whitelist", "--dry-run=client", "-o", "yaml"],
};

/** @typedef {import("./archives.mjs").Cluster} Cluster */

/** @param {Cluster} cluster */
export async function applyWhitelist(cluster) {
  const { waitForIds, listIds, printSecret } = WHITELIST_STEPS;
  await kubectl(cluster, waitForIds);
  const ids = await kubectl(cluster, listIds);
  await kubectl(
    cluster,
    ["apply", "-f", "-"],
    await kubectl(cluster, [...printSecret, `--from-literal=node-ids=${ids}`]),
  );
}

/** Arguments for kubectl, which calls the partner through the API server. @param {string} path */
export const partnerArguments = (path) => [
  "get",
  "--raw",
  `/api/v1/namespaces/${NAMESPACE}/services/${PARTNER}:web/proxy${path}`,
];

/** @type {(cluster: Cluster, query: string) => Promise<import("./problems.mjs").SearchResult>} */
export const searchAtPartner = async (cluster, query) =>
  JSON.parse(await kubectl(cluster, partnerArguments(searchPath(query))));
