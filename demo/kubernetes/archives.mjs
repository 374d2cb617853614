/** Makes the demo's archives reachable from this machine, and calls their HTTP API. No dependencies. */
import { CLUSTERS, publishedPort } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { MANUAL_HOST, manualWarcFile } from "../samples/npm-manual.mjs";
import { COLLECTIONS } from "../samples/sites.mjs";
import { sampleWarcFiles } from "../samples/warc-files.mjs";

export const CLUSTER = "archive-demo";
export const NAMESPACE = "demo";
/** The archives of federation.yaml, with the sample collections that they own. */
export const OWNED = { library: ["town", "nature"], museum: ["history", "software"] };
export const GROUP = "ferndale";
export const MIRRORED = "town";
/** Words to search for, with the collections in which they have hits. */
export const QUERIES = { flood: ["town", "nature", "history"], shrinkwrap: ["software"] };
const REQUEST_MS = 30_000;

/** @typedef {import("../../tools/cluster/kind.mjs").Cluster} Cluster */
/** @typedef {{name: keyof typeof OWNED, url: string, token: string}} Archive */

/** @param {string} query */
export const searchPath = (query) => `/api/v1/search?q=${query}&limit=50`;

/** @param {string} collection */
export const filesOf = (collection) => (collection in COLLECTIONS ? sampleWarcFiles(collection) : [manualWarcFile()]);

/** @type {(collection: string) => string[]} */
export const hostsOf = (collection) => COLLECTIONS[collection]?.sites.map(({ host }) => host) ?? [MANUAL_HOST];

/** @type {(cluster: Cluster, args: string[], input?: string) => Promise<string>} */
export const kubectl = ({ env }, args, input) => output("kubectl", ["-n", NAMESPACE, ...args], { env, input });

/** @param {string} name of an archive */
export const tokenArguments = (name) => [
  "get",
  "secret",
  `${name}-access`,
  "--template",
  "{{.data.token|base64decode}}",
];

/**
 * Adds a Service at a NodePort that kind publishes on loopback. The archive's own Service has a random one.
 *
 * @param {Cluster} cluster
 * @param {Archive["name"]} name
 * @returns {Promise<Archive>}
 */
export async function publishArchive(cluster, name) {
  const nodePort = CLUSTERS[CLUSTER].nodePorts[Object.keys(OWNED).indexOf(name)];
  const selector = JSON.parse(
    await kubectl(cluster, ["get", "service", `${name}-read`, "-o", "jsonpath={.spec.selector}"]),
  );
  const spec = { type: "NodePort", selector, ports: [{ port: 8080, targetPort: "web", nodePort }] };
  const service = { apiVersion: "v1", kind: "Service", metadata: { name: `${name}-on-loopback` }, spec };
  await kubectl(cluster, ["apply", "-f", "-"], JSON.stringify(service));
  const url = `http://localhost:${await publishedPort(cluster, nodePort)}`;
  return { name, url, token: await kubectl(cluster, tokenArguments(name)) };
}

/**
 * @param {Archive} archive
 * @param {string} path
 * @param {RequestInit} options
 * @returns {Promise<{type: string | null, text: string}>}
 * @throws {Error} the archive did not respond, or with an error
 */
export async function request({ url }, path, options = {}) {
  const response = await fetch(url + path, { ...options, signal: AbortSignal.timeout(REQUEST_MS) }).catch((error) => {
    throw new Error(`${url}${path} does not respond: ${error.cause?.code ?? error.message}`, { cause: error });
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}${path} responds with ${response.status}: ${text.slice(0, 300)}`);
  return { type: response.headers.get("content-type"), text };
}

/**
 * @param {Archive} archive
 * @returns {Promise<string>} its name for the mirrored collection
 */
export async function mirroredAt(archive) {
  const headers = { authorization: `Bearer ${archive.token}` };
  const { collections } = JSON.parse((await request(archive, `/api/v1/groups/${GROUP}`, { headers })).text);
  const local = collections.find(({ collection }) => collection === MIRRORED)?.local;
  if (local === undefined) throw new Error(`The ${archive.name} does not have the collection ${MIRRORED}`);
  return local;
}

/** @type {(collection: string, name: string) => string} */
export const uploadPath = (collection, name) => `/api/v1/collections/${collection}/warcs?filename=${name}`;

/**
 * Repeating an upload is harmless: the archive responds with the same receipt.
 *
 * @param {Archive} archive
 * @param {string} collection
 * @param {{name: string, bytes: Buffer}} file
 * @returns {Promise<number>} its captures
 */
export async function upload(archive, collection, { name, bytes }) {
  const headers = { authorization: `Bearer ${archive.token}`, "content-type": "application/gzip" };
  const { text } = await request(archive, uploadPath(collection, name), { method: "POST", headers, body: bytes });
  return JSON.parse(text).captures;
}
