/**
 * The guide to two clusters, section by section, with real Flux in the second. Only what a reader enters is replaced: chart,
 * bucket, keys and addresses. The tests build on each other.
 */
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import type { FederationMap } from "../../kubectl/src/map/federation-map.ts";
import { compiledProgram } from "../../tools/cluster/go-programs.mjs";
import { clusterWithImages } from "../../tools/cluster/images.mjs";
import { clusterDown, inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { type SampleFile, sampleFile, sha256Of } from "../testkit/clients/uploads.ts";
import { startBucketInCluster } from "../testkit/cluster/bucket-in-cluster.ts";
import { CLUSTER_WAIT, kindName } from "../testkit/cluster/delivered-archives.ts";
import {
  type E2eCluster,
  e2eCluster,
  kubectl,
  machineAddress,
  reinstallOperator,
  removeOperator,
} from "../testkit/cluster/e2e-cluster.ts";
import { serveRepository, startFlux } from "../testkit/cluster/flux.ts";
import { commandsBySection, enteredValues } from "../testkit/cluster/guide-in-cluster.ts";
import { assignAddresses } from "../testkit/cluster/load-balancers.ts";
import { PLUGIN } from "../testkit/cluster/plugin-in-cluster.ts";
import { machineOf } from "../testkit/networks/network-namespace.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: 3_000 };
const SLOW = 1_800_000;
const SOUTH = "archive-other";
const TEAMS = { north: ["city", "theatre", "university"], south: ["county", "institute", "newspaper"] };
const NETWORKS = { north: "198.18.204.0/24", south: "198.18.205.0/24" };
const FLEET = "deploy/fleet/two-clusters";
const COLLECTIONS = {
  city: "news",
  theatre: "playbills",
  university: "papers",
  county: "maps",
  institute: "papers",
  newspaper: "editions",
};
type Team = keyof typeof COLLECTIONS;

const north = e2eCluster();
const northKind = kindName(north) ?? "";
const cleanUp = new AsyncDisposableStack();
const fileOf = (team: Team) => sampleFile({ name: team, pages: 2 });
let southParts = new AsyncDisposableStack();
let south: E2eCluster;
let cwd: string;
let repository: string;
let sections: ReadonlyMap<string, string>;

const contextOf = (team: string) => (TEAMS.north.includes(team) ? "north" : "south");
const addressOf = (team: string) =>
  NETWORKS[contextOf(team)].replace("0/24", String(10 + TEAMS[contextOf(team)].indexOf(team)));

function shell(commands: string): Promise<string> {
  const env = { ...north.env, KUBECONFIG: `${cwd}/../north:${cwd}/../south` };
  return output("bash", ["-euo", "pipefail", "-c", `PATH="$PWD/../bin:$PATH"\n${commands}`], { cwd, env });
}

/** Each section gets a new shell, with the variables and functions of all sections. */
function follow(heading: string): Promise<string> {
  const definitions = [...sections.values()].join("").match(/^\w+\(\) \{\n[^}]*\}\n|^\w+(=|\(\) ).*\n/gm) ?? [];
  return shell(`${definitions.join("")}${sections.get(heading) ?? "false"}`);
}

const plugin = (team: Team, command: string) =>
  shell(`kubectl archive ${command} --context ${contextOf(team)} -n ${team}`);
const map = (format: string) => shell(`kubectl archive map -A --context north --context south -o ${format}`);
const mapped = async () => JSON.parse(await map("json")) as FederationMap;
const routes = async () => (await mapped()).routes;
const search = async (team: Team, words: string) =>
  JSON.parse(await plugin(team, `search archive '${words}' --json`)) as {
    hits: { url: string }[];
    totalIsLowerBound: boolean;
  };
const found = async (team: Team, words: string) => (await search(team, words)).hits.map(({ url }) => url).sort();

async function upload(team: Team, { bytes }: SampleFile): Promise<void> {
  await writeFile(join(cwd, "../upload.warc.gz"), bytes);
  await plugin(team, `upload archive ../upload.warc.gz -c ${COLLECTIONS[team]}`);
}

async function read(team: Team, path: string, isAdministrator = false): Promise<Buffer> {
  const cluster = contextOf(team) === "north" ? north : south;
  const field = (object: string, at: string) => kubectl(cluster, ["get", object, "-n", team, "-o", `jsonpath={${at}}`]);
  const port = await field("service/archive", '.spec.ports[?(@.name=="web")].nodePort');
  const token = Buffer.from(await field("secret/archive-access", ".data.token"), "base64").toString();
  const headers = isAdministrator ? { authorization: `Bearer ${token}` } : {};
  const response = await fetch(`http://${await machineAddress(cluster)}:${port}${path}`, { headers });
  return Buffer.from(await response.arrayBuffer());
}
const hashAt = async (team: Team, collection: string, { sha256 }: SampleFile) =>
  sha256Of(await read(team, `/api/v1/collections/${collection}/warcs/${sha256}/content`, true));

/** Sets the route from each cluster to the other's load balancers. A cut one drops packets without an answer. */
async function route(isCut = false): Promise<void> {
  for (const [from, to, network] of [
    [northKind, south, NETWORKS.south],
    [SOUTH, north, NETWORKS.north],
  ] as const) {
    const machine = machineOf(await inMachineNetwork(from));
    await machine.run(["ip", "route", "replace", network, "via", await machineAddress(to)]);
    const rule = ["PREROUTING", "-t", "raw", "-d", network, "-j", "DROP"];
    await machine.run(["iptables", isCut ? "-A" : "-D", ...rule]).catch((error: unknown) => {
      if (isCut) throw error;
    });
  }
}

async function writeContext(name: string, { kubeconfig }: E2eCluster): Promise<void> {
  await writeFile(join(cwd, "..", name), (await readFile(kubeconfig, "utf8")).replaceAll(/kind-archive-\w+/g, name));
}

async function deleteSouth(): Promise<void> {
  await southParts.disposeAsync();
  await clusterDown(SOUTH);
}

async function createSouth(): Promise<void> {
  const { cluster, images } = await clusterWithImages(SOUTH);
  south = { kubeconfig: cluster.kubeconfig, env: cluster.env, images };
  await Promise.all([route(), writeContext("south", south)]);
  southParts = new AsyncDisposableStack();
  southParts.use(await startFlux(south, repository, southParts.use(await tempDir("flux")).path));
  southParts.use(assignAddresses(south, addressOf));
}

/** The status of Flux's `Kustomization` for the newest commit. */
async function pipeline(): Promise<string> {
  const path = '{.status.lastAttemptedRevision} {.status.conditions[?(@.type=="Ready")]}';
  const status = await kubectl(south, ["get", "kustomization/archives", "-n", "flux-system", "-o", `jsonpath=${path}`]);
  return status.includes(await shell("git rev-parse HEAD")) ? status : "";
}

async function timed(what: string, work: Promise<unknown>): Promise<void> {
  const beganMs = performance.now();
  await work;
  console.log(`${what}: ${Math.round((performance.now() - beganMs) / 1_000)} s`);
}

describe.runIf(northKind !== "" && S3_PROGRAM !== undefined)("two clusters", { tags: "full", timeout: SLOW }, () => {
  beforeAll(async () => {
    await buildProgram("kubectl");
    for (const name of ["source-controller", "kustomize-controller"] as const) await compiledProgram(name);
    const removeTeams = () => kubectl(north, ["delete", "namespace", ...TEAMS.north, "--ignore-not-found"]);
    await Promise.all([removeTeams(), clusterDown(SOUTH)]);
    await removeOperator(north);
    cleanUp.defer(() => removeTeams().then(() => reinstallOperator(north)));
    const { path } = cleanUp.use(await tempDir("two-clusters"));
    cwd = join(path, "clone");
    // It has to outlast the second cluster.
    const bucket = cleanUp.use(await startBucketInCluster(north, northKind));
    sections = await commandsBySection("operate/two-clusters.md", {
      ...(await enteredValues(north, path, bucket)),
      KEYS: join(path, "keys"),
      PASSPHRASE: join(path, "passphrase"),
    });
    await writeFile(join(path, "passphrase"), "twelve characters or more");
    await mkdir(join(path, "bin"));
    const script = `#!/bin/sh\nexec "${process.execPath}" "${PLUGIN}" "$@"\n`;
    await writeFile(join(path, "bin/kubectl-archive"), script, { mode: 0o755 });

    for (const folder of ["deploy/fleet", "deploy/kustomize"])
      await cp(join(ROOT, folder), join(cwd, folder), { recursive: true });
    const member = join(cwd, FLEET, "member/archive.yaml");
    const addresses = (await readFile(member, "utf8"))
      .replaceAll(/(\w+)\.archives\.example\.org/g, (_name, team: string) => addressOf(team))
      .replace("10.0.0.0/8", "198.18.0.0/15")
      .replace("10.20.0.0/16", Object.values(NETWORKS).join());
    await writeFile(member, addresses);
    await shell(`git init -q --bare ../fleet.git; git init -q -b main; git remote add origin ../fleet.git
      git config user.name test; git config user.email test@example.org
      git add .; git commit -qm 'Add the archives'; git push -qu origin main`);
    repository = cleanUp.use(await serveRepository(join(path, "fleet.git"))).url;
    await writeContext("north", north);
    cleanUp.use(assignAddresses(north, addressOf));
    cleanUp.defer(deleteSouth);
    await createSouth();
  }, SLOW);
  afterAll(() => cleanUp.disposeAsync(), SLOW);

  test("six archives find each other, search together and copy", async () => {
    await follow("Prepare the clusters");
    await follow("Make the keys");
    await timed("until all routes work", follow("Apply the repository"));
    expect((await routes()).map(({ state }) => state)).toEqual(Array(30).fill("Connected"));

    // Flux uses the merge schema too, so a team's patch keeps the collections of the base.
    expect(await plugin("county", "collection archive list")).toMatch(/^inbox +Private/m);

    const teams = Object.keys(COLLECTIONS) as Team[];
    for (const team of teams) await upload(team, fileOf(team));
    const words = teams.map((team) => fileOf(team).word).join(" OR ");
    await expect.poll(() => found("theatre", words), POLL).toEqual(teams.flatMap((team) => fileOf(team).urls).sort());
    for (const [holder, collection, owner] of [
      ["city", "county-maps", "county"],
      ["county", "city-news", "city"],
      ["university", "papers", "institute"],
      ["institute", "papers", "university"],
    ] as const)
      await expect.poll(() => hashAt(holder, collection, fileOf(owner)), POLL).toBe(fileOf(owner).sha256);
    const safe = async () =>
      (await mapped()).collections.flatMap(({ name, fewestCopies }) => (fewestCopies === 2 ? name : []));
    await expect.poll(safe, POLL).toEqual(expect.arrayContaining(["news", "maps"]));
    const picture = process.env["ARCHIVE_TEST_MAP"];
    if (picture) await writeFile(picture, `${await map("svg")}\n`);
  });

  test("the map names a cut route within a minute, and searches say that they are partial", async () => {
    const cut = async () =>
      (await routes()).flatMap(({ from, to, state }) => (state === "Cut" ? `${from[0]}${to?.[0]}` : [])).sort();
    await route(true);
    const between = [...Array<string>(9).fill("ns"), ...Array<string>(9).fill("sn")];
    await timed("until the map has the cut", expect.poll(cut, { timeout: 60_000, interval: 2_000 }).toEqual(between));
    const partial = await search("theatre", "wordnewspaper OR wordtheatre");
    expect.soft(partial).toMatchObject({ totalIsLowerBound: true, hits: [{}, {}] });
    const printed = await plugin("theatre", "search archive wordnewspaper 2>&1");
    expect.soft(printed).toMatch(/at least 0\n(?:.*\n)*peer \w+: (?:there is no connection|it has not responded)/);
    await route();
    await timed("until the routes are back", expect.poll(cut, POLL).toEqual([]));
    await expect.poll(() => found("theatre", "wordnewspaper"), POLL).toEqual(fileOf("newspaper").urls);
  });

  test("a mistyped image fails the pipeline, and its revert heals within five minutes", async () => {
    const image = "        image: { repository: localhost/mistyped, tag: '1', pullPolicy: Never }";
    await shell(`echo "${image}" >> ${FLEET}/south/newspaper/kustomization.yaml; git commit -qam Upgrade; git push -q`);
    await timed("until the pipeline fails", expect.poll(pipeline, POLL).toMatch(/HealthCheckFailed.*"status":"False"/));
    expect(await pipeline()).toContain("ArchiveNode/newspaper/archive");
    await shell("git revert --no-edit HEAD; git push -q");
    await timed(
      "until it has healed",
      expect.poll(pipeline, { ...POLL, timeout: 300_000 }).toContain('"status":"True"'),
    );
    // On a busy machine, the first search of a pod can run out of time, and then says so.
    const { hits, totalIsLowerBound } = await search("newspaper", "wordnewspaper");
    expect(hits.length === 2 || totalIsLowerBound).toBe(true);
    await expect.poll(() => found("newspaper", "wordnewspaper"), POLL).toEqual(fileOf("newspaper").urls);
  });

  test("a deleted cluster returns with all files and takedowns, from backups and from a mirror", async () => {
    const later = sampleFile({ name: "later", pages: 1 });
    await follow("Back up before a rehearsal");
    const hidden = (team: Team) => fileOf(team).urls[1];
    for (const team of ["county", "newspaper"] as const)
      await plugin(team, `withdraw-page archive ${hidden(team)} --collection ${COLLECTIONS[team]} --reason order`);
    await upload("county", later);
    await expect.poll(() => hashAt("city", "county-maps", later), POLL).toBe(later.sha256);
    const ids = async () => (await mapped()).archives.map(({ nodeID = "" }) => nodeID).sort();
    const before = await ids();

    await deleteSouth();
    expect((await mapped()).contexts.map(({ unknown }) => unknown !== undefined)).toEqual([false, true]);
    await createSouth();
    await timed("until the cluster is back", follow("Lose a cluster"));
    expect(await ids()).toEqual(before);
    for (const [team, collection, file] of [
      ["county", "maps", fileOf("county")],
      ["county", "maps", later],
      ["county", "city-news", fileOf("city")],
      ["institute", "papers", fileOf("institute")],
      ["institute", "papers", fileOf("university")],
      ["newspaper", "editions", fileOf("newspaper")],
    ] as const)
      await expect.poll(() => hashAt(team, collection, file), POLL).toBe(file.sha256);
    for (const team of ["county", "newspaper"] as const) {
      const { urls, word } = fileOf(team);
      const page = async (url = "") => String(await read(team, `/${COLLECTIONS[team]}/2030id_/${url}`));
      await expect.poll(() => found("theatre", word), POLL).toEqual([urls[0]]);
      expect(await page(urls[0])).toContain(word);
      expect(await page(hidden(team))).not.toContain(word);
    }
  });
});
