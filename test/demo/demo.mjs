/**
 * `npm run demo`: sets up a small federation in a real cluster, and prints every command so that users can repeat it.
 * `npm run demo -- --down` removes the cluster. Safe to run again at any time. Node 20, no dependencies.
 */
import { fileURLToPath } from "node:url";
import { CACHE } from "../cluster/cache-folder.mjs";
import { installPackages } from "../cluster/host.mjs";
import { buildImages, provideImages } from "../cluster/images.mjs";
import { checkClusterHost, clusterDown, clusterUp, containersOf, packagesFor } from "../cluster/kind.mjs";
import { installDependencies } from "../run/dependencies.mjs";
import { alone } from "../run/lock.mjs";
import { runScript } from "../run/script.mjs";
import { formatDuration, PlainError, step } from "../run/steps.mjs";
import { crawlSite, WGET } from "./crawl.mjs";
import { SITE_PACKAGE } from "./documentation-site.mjs";
import {
  COPY_MAP_COMMAND,
  copiedFilesCommand,
  GET_COMMAND,
  holders,
  INVITATION_COMMANDS,
  MINIMUM_COMMAND,
  pageCommand,
  QUERIES,
  queryCommand,
  READY_COMMANDS,
  until,
  VERIFY_COMMAND,
  wideQueryCommand,
} from "./federation-story.mjs";
import { allSearchable, COLLECTIONS, fillArchive, partsOf } from "./fill-archives.mjs";
import { startOutsideArchive } from "./outside-archive.mjs";
import { ARCHIVES, OUTSIDE_COMMANDS, preamble, shell, uploadCommand } from "./reader-commands.mjs";
import { applyArchives, helmArguments, installOperator, OPERATOR_NAMESPACE } from "./release.mjs";
import { sampleSites } from "./sample-sites.mjs";

const CLUSTER = "archive-demo";
const NAMESPACE = "demo";
const FEDERATION = fileURLToPath(new URL("./federation.yaml", import.meta.url));
const MIRROR = fileURLToPath(new URL("./mirror.yaml", import.meta.url));
const PACKAGES = [SITE_PACKAGE, "wget", "curl", "jq", "iproute2"];

function print(text = "") {
  process.stdout.write(`${text}\n`);
}

/** Prints a command and its output. */
async function show(cluster, command) {
  print(`\n$ ${command}`);
  print(await shell(cluster, NAMESPACE, command));
}

/** Prints the steps so far as commands that can be repeated. */
function printCommands(cluster, images, parts) {
  print("\nThese are the commands so far. To repeat them, first run these lines in this folder:\n");
  print(preamble(cluster, NAMESPACE));
  print(`\n# the operator\n$ helm ${helmArguments(images).join(" ")}`);
  print("\n# two archives, a peer each way, a policy: all in one file");
  print(`$ kubectl get namespace ${NAMESPACE} || kubectl create namespace ${NAMESPACE}`);
  for (const command of [`kubectl apply -f ${FEDERATION}`, ...READY_COMMANDS]) print(`$ ${command}`);
  print("\n# each archive gets a different part of the manual; repeating an upload is harmless");
  for (const name of ["library", "annex"])
    for (const file of parts[name]) print(`$ ${uploadCommand(ARCHIVES[name], COLLECTIONS[name], file)}`);
}

async function copied(cluster, parts) {
  print("\nThe policy makes the annex copy the library's files. It now has the files of both:");
  const count = parts.library.length + parts.annex.length;
  await step("wait until the copies are searchable", () => allSearchable(cluster, NAMESPACE, "annex", count));
  await show(cluster, copiedFilesCommand());
}

async function mirrored(cluster) {
  print("\nThe library wants two verified copies of its manuals, and the annex mirrors them under a name of its own:");
  for (const command of [MINIMUM_COMMAND, `kubectl apply -f ${MIRROR}`]) await show(cluster, command);
  const isSafe = (printed) => printed.includes("every file has the minimum number of verified copies");
  await step("wait until the mirror has every file", async () => {
    await shell(
      cluster,
      NAMESPACE,
      `kubectl -n $NAMESPACE wait spol/library-manuals --for=condition=Ready --timeout=120s`,
    );
    await until("two copies of every file", cluster, NAMESPACE, COPY_MAP_COMMAND, isSafe);
  });
  print("\nBoth archives check their copies against the hashes, and the copy map shows the result:");
  await show(cluster, VERIFY_COMMAND);
  await show(cluster, COPY_MAP_COMMAND);
  const page = await shell(cluster, NAMESPACE, 'echo "$LIBRARY/copies?collection=manuals"');
  print(`\nIn a browser, with signed reports (log in with the output of \`token library\`): ${page}`);
}

async function joinFromOutside(cluster, parts) {
  print("\nA third archive runs outside the cluster:\n");
  for (const command of OUTSIDE_COMMANDS) print(`$ ${command}`);
  const outside = await startOutsideArchive(cluster, NAMESPACE);
  try {
    for (const file of parts.outside) print(`$ ${uploadCommand(ARCHIVES.outside, COLLECTIONS.outside, file)}`);
    await fillArchive(cluster, NAMESPACE, "outside", parts.outside);
    print("\nIt invites the library, which accepts with a Secret and a FederationPeer:\n");
    for (const command of INVITATION_COMMANDS) print(`$ ${command}`);
    await step("accept the invitation, and wait until the library is connected", () =>
      shell(cluster, NAMESPACE, INVITATION_COMMANDS.join("\n")).then(() => undefined),
    );
    const query = wideQueryCommand(10);
    const isThere = (printed) => holders(printed).has(outside.nodeId.slice(0, 8));
    print(`\n$ ${query}`);
    print(await until("its pages in the results", cluster, NAMESPACE, query, isThere));
    await show(cluster, GET_COMMAND);
  } finally {
    await outside.stop();
  }
}

/** The sites are an addition: a machine that cannot download them still shows the federation. */
async function sitesIfAvailable() {
  try {
    return await sampleSites();
  } catch (error) {
    if (!(error instanceof PlainError)) throw error;
    print(`The demo goes on without the sites of several years: ${error.message}`);
    return [];
  }
}

/** Comes last: the archive indexes these files while the user reads the output. */
async function forVisitors(cluster, sites) {
  if (sites.length === 0) return;
  const uploads = sites.map(({ collection, path }) => uploadCommand(ARCHIVES.library, collection, path));
  print("\nFor visitors, the library gets sites that were captured in several years:\n");
  for (const command of uploads) print(`$ ${command}`);
  await step(`upload ${sites.length} WARC files to the library archive`, () =>
    shell(cluster, NAMESPACE, uploads.join("\n")).then(() => undefined),
  );
  print(`\nBrowse, compare and cite them at ${await shell(cluster, NAMESPACE, 'echo "$LIBRARY/"')}`);
}

function printNextSteps() {
  print(`
Next steps. The archive outside the cluster stops with this demo; its command above starts it again.

  # the status of an archive, a peer and a policy
  kubectl -n ${NAMESPACE} describe anode library
  kubectl -n ${NAMESPACE} describe fpeer annex
  kubectl -n ${NAMESPACE} describe spol manuals

  # delete a pod: it comes back with its files and its peers
  kubectl -n ${NAMESPACE} delete pod library-0
  kubectl -n ${NAMESPACE} rollout status statefulset/library --timeout=120s

  # crawl the manual yourself, in a folder of your own (in another terminal: node test/demo/documentation-site.mjs), and upload it
  ${WGET}
  for FILE in manual-*.warc.gz; do
    ${uploadCommand(ARCHIVES.library, COLLECTIONS.library, "$FILE")}
  done

  # the operator, and every field of the three kinds
  kubectl -n ${OPERATOR_NAMESPACE} get pods
  kubectl explain federationpeer.spec

  # remove the cluster; what was built stays in ${CACHE}
  npm run demo -- --down`);
}

/** Brings up the cluster, builds our images and makes the WARC files: each as soon as what it needs is there. */
async function prepare() {
  const containers = await containersOf(CLUSTER);
  const packages = installPackages([...packagesFor(containers), ...PACKAGES]);
  const building = Promise.all([packages, installDependencies()]).then(() => buildImages(containers));
  const content = [packages.then(crawlSite), packages.then(sitesIfAvailable)];
  const [cluster, , files, sites] = await Promise.all([clusterUp(CLUSTER, { packages }), building, ...content]);
  return { cluster, images: await provideImages(cluster, building), parts: partsOf(files), sites };
}

async function main() {
  if (process.argv.includes("--down")) return await clusterDown(CLUSTER);
  const start = performance.now();
  await checkClusterHost();
  const { cluster, images, parts, sites } = await prepare();
  await step("operator, by helm", () => installOperator(cluster, images), { expectedMs: 15_000 });
  const applied = { namespace: NAMESPACE, names: ["library", "annex"], file: FEDERATION, version: images.node.tag };
  await step("kubectl apply: two archives that peer, until they are ready", () => applyArchives(cluster, applied), {
    expectedMs: 30_000,
  });
  for (const name of ["library", "annex"]) await fillArchive(cluster, NAMESPACE, name, parts[name]);
  await step("wait until the archives are connected", () =>
    shell(cluster, NAMESPACE, READY_COMMANDS.join("\n")).then(() => undefined),
  );
  printCommands(cluster, images, parts);
  await show(cluster, GET_COMMAND);
  print("\nA search on the library covers both archives:");
  for (const query of QUERIES) await show(cluster, queryCommand(query));
  await show(cluster, pageCommand());
  await copied(cluster, parts);
  await mirrored(cluster);
  await joinFromOutside(cluster, parts);
  await forVisitors(cluster, sites);
  printNextSteps();
  print(`\nDone in ${formatDuration(performance.now() - start)}.`);
  return 0;
}

await runScript(() => alone("npm run demo", main));
