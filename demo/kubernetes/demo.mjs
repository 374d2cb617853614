/**
 * `npm run demo`: sets up a small federation in a real cluster, and checks that it is healthy. Safe to run again at any
 * time. No dependencies.
 */
import { fileURLToPath } from "node:url";
import { installPackages } from "../../tools/cluster/host.mjs";
import { buildImages, provideImages } from "../../tools/cluster/images.mjs";
import { checkClusterHost, clusterDown, clusterUp, containersOf, packagesFor } from "../../tools/cluster/kind.mjs";
import { logged } from "../../tools/scripts/command.mjs";
import { installDependencies } from "../../tools/scripts/dependencies.mjs";
import { alone } from "../../tools/scripts/lock.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { formatDuration, PlainError, startBeside, step } from "../../tools/scripts/steps.mjs";
import { downloadManual } from "../samples/npm-manual.mjs";
import {
  CLUSTER,
  filesOf,
  GROUP,
  kubectl,
  MIRRORED,
  NAMESPACE,
  OWNED,
  publishArchive,
  QUERIES,
  request,
  upload,
} from "./archives.mjs";
import { exportCommand, tokenCommand, writeCommands } from "./commands.mjs";
import {
  checkObjects,
  checkPartner,
  checkPeers,
  checkSearch,
  checkThumbnails,
  KINDS,
  search,
  untilHealthy,
} from "./health.mjs";
import { providePlugin } from "./plugin.mjs";
import { helmArguments, provideNamespace, untilReady } from "./release.mjs";
import { applyWhitelist, COPIED, LISTED, PARTNER, searchAtPartner } from "./whitelist.mjs";

const MANIFEST = fileURLToPath(new URL("./federation.yaml", import.meta.url));
/** The cluster has only the two images that the demo builds, so archives that the user adds get no browser either. */
const CHART_VALUES = ["image.pullPolicy=Never", "nodeImage.pullPolicy=Never", "archiveDefaults.browser.mode=Never"];
const FEW_COLUMNS = 'custom-columns=KIND:.kind,NAME:.metadata.name,READY:.status.conditions[?(@.type=="Ready")].status';
const USAGE = `npm run demo                 starts three archives in a Kubernetes cluster on this machine
npm run demo -- --verbose    also prints the steps as commands
npm run demo -- --down       removes the cluster`;

/** @typedef {import("./archives.mjs").Archive} Archive */
/** @typedef {import("./archives.mjs").Cluster} Cluster */

/** @param {string} text */
function print(text) {
  process.stdout.write(`${text}\n`);
}

/** Builds our images while the cluster starts. */
async function prepare() {
  await checkClusterHost(CLUSTER);
  const containers = await containersOf(CLUSTER);
  const packages = installPackages(packagesFor(containers));
  const building = startBeside(() =>
    Promise.all([packages, installDependencies()]).then(() => buildImages(containers)),
  );
  const [cluster] = await Promise.all([clusterUp(CLUSTER, { packages }), building, startBeside(downloadManual)]);
  const images = await provideImages(cluster, building);
  await step("the plugin kubectl archive", () => providePlugin(cluster));
  return { cluster, images };
}

/** @param {Archive} archive */
async function fill(archive) {
  // A new Service routes to its pod only after a moment.
  await untilHealthy(() => request(archive, "/api/v1/collections").then(() => []));
  let captures = 0;
  for (const collection of OWNED[archive.name])
    for (const file of filesOf(collection)) captures += await upload(archive, collection, file);
  return `${captures} captures`;
}

/** @type {(cluster: Cluster, archives: Archive[]) => Promise<void>} */
async function checkHealth(cluster, archives) {
  const inAll = (check) => untilHealthy(async () => (await Promise.all(archives.map(check))).flat());
  await step(`every object is Ready, and each file of "${MIRRORED}" has two verified copies`, () =>
    untilHealthy(() => checkObjects(cluster)),
  );
  await step("the library and the museum find and show the pages of both", async () => {
    for (const query of Object.keys(QUERIES)) await inAll((archive) => checkSearch(archive, query));
  });
  await step("every site has its thumbnail", () => inAll(checkThumbnails));
}

/** @type {(name: string, query: string, result: import("./problems.mjs").SearchResult) => void} */
function printSearch(name, query, { hits }) {
  print(`\nA search for "${query}" at the ${name} finds ${hits.length} pages, among them:`);
  const firstOfEach = hits.filter((hit) => hit === hits.find(({ collection }) => collection === hit.collection));
  for (const { title, url, sourceNames } of firstOfEach)
    print(`  ${title}\n    ${url}, from ${sourceNames.join(" and ")}`);
}

/** @param {boolean} isVerbose */
async function runDemo(isVerbose) {
  print("1. A Kubernetes cluster starts on this machine, with images built from this folder.");
  const { cluster, images } = await prepare();

  print("\n2. The operator creates the archives of a library, a museum and a university, which share a whitelist.");
  const helm = [...helmArguments(images), ...CHART_VALUES.flatMap((value) => ["--set", value])];
  await step("helm install", () => logged("demo-helm", "helm", helm, { env: cluster.env }), { expectedMs: 15_000 });
  await step("kubectl apply -f demo/kubernetes/federation.yaml", async () => {
    await provideNamespace(cluster, NAMESPACE);
    await kubectl(cluster, ["apply", "-f", MANIFEST]);
  });
  await step('the Secret "whitelist" gets their node ids', () => applyWhitelist(cluster));
  const allReady = async () => {
    for (const name of LISTED) await untilReady(cluster, NAMESPACE, name, images.node.tag);
  };
  await step("the archives start", allReady, { expectedMs: 30_000 });
  await step("they find each other, and appear as FederationPeers", () => untilHealthy(() => checkPeers(cluster)));

  print(
    `\n3. The library and the museum get sample sites. In their group, the museum keeps the library's "${MIRRORED}".`,
  );
  const archives = await Promise.all(Object.keys(OWNED).map((name) => publishArchive(cluster, name)));
  for (const archive of archives) await step(`upload to the ${archive.name}`, () => fill(archive));
  await checkHealth(cluster, archives);

  print(`\n4. The ${PARTNER} is not in the group. A SyncPolicy lets it copy "${COPIED}" from its discovered peers.`);
  await step("it has every file, and finds the pages of the others", () => untilHealthy(() => checkPartner(cluster)));

  const [library, museum] = archives;
  print(`\n${await kubectl(cluster, ["get", KINDS, ...(isVerbose ? [] : ["-o", FEW_COLUMNS])])}`);
  printSearch(library.name, "shrinkwrap", await search(library, "shrinkwrap"));
  printSearch(PARTNER, "flood", await searchAtPartner(cluster, "flood"));
  if (isVerbose) print(`\n${writeCommands({ cluster, helm, manifest: MANIFEST, archives })}`);
  print(`
Use kubectl:         ${exportCommand(cluster)}
Search with it:      kubectl archive search ${PARTNER} flood -n ${NAMESPACE}
Token to log in:     ${tokenCommand(library)}
The group's page:    ${library.url}/_group?name=${GROUP}
Show the commands:   npm run demo -- --verbose
Remove the cluster:  npm run demo -- --down

The demo is ready after ${formatDuration(performance.now())}. The museum is at ${museum.url}/
Open the library: ${library.url}/${MIRRORED}/`);
}

await runScript(async () => {
  const options = process.argv.slice(2);
  if (options.includes("--help")) return print(USAGE);
  const unknown = options.find((option) => !["--verbose", "--down"].includes(option));
  if (unknown !== undefined) throw new PlainError(`Unknown option: ${unknown}\n\n${USAGE}`);
  if (options.includes("--down")) return await alone("npm run demo", () => clusterDown(CLUSTER));
  try {
    // In `npm run demo --verbose`, npm takes the option for itself.
    const isVerbose = options.includes("--verbose") || process.env.npm_config_loglevel === "verbose";
    return await alone("npm run demo", () => runDemo(isVerbose));
  } catch (error) {
    const cause = error instanceof PlainError ? error.message : error.stack;
    throw new PlainError(`${cause}\n\nTo try the archives without Kubernetes, run: npm start`);
  }
});
