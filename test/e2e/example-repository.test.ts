/**
 * The guide to the example repository, section by section, in a fleet of 50 archives of which 43 hibernate. Only what a
 * reader enters is replaced: chart, bucket, folder of the keys and website. The tests build on each other.
 */
import { appendFile, cp, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { API_VERSION, type ArchiveNode } from "@archivestream/crds";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import { OPERATOR_NAMESPACE, provideNamespace } from "../../demo/kubernetes/release.mjs";
import { inMachineNetwork } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { startBucketInCluster } from "../testkit/cluster/bucket-in-cluster.ts";
import { CLUSTER_WAIT, kindName, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, reinstallOperator, removeOperator } from "../testkit/cluster/e2e-cluster.ts";
import { commandsBySection, enteredValues } from "../testkit/cluster/guide-in-cluster.ts";
import { applyObjects } from "../testkit/cluster/peering-in-cluster.ts";
import { countedSites } from "../testkit/networks/counted-sites.ts";
import { machineOf, privateNetwork } from "../testkit/networks/network-namespace.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: 3_000 };
const TEAMS = ["library", "museum", "library-staging", "museum-staging"];
const [MACHINE, SITE] = ["198.18.202.2", "198.18.202.10"];
/** Longer than the operator's polls of the pods. */
const REST_MS = 45_000;
const BROKEN = {
  "no-image": { image: { repository: "localhost/missing", tag: "1", pullPolicy: "Never" } },
  "no-secret": { backup: { destinationRef: { name: "missing" } } },
  "no-storage": { storage: { className: "missing" } },
};

const cluster = e2eCluster();
const kind = kindName(cluster) ?? "";
const cleanUp = new AsyncDisposableStack();
let sections: ReadonlyMap<string, string>;
let shell: (commands: string) => Promise<string>;

/** Each section gets a new shell, with the variables and functions of all sections. */
function follow(heading: string): Promise<string> {
  const definitions = [...sections.values()].join("").match(/^\w+\(\) \{\n[^}]*\}\n|^\w+(=|\(\) ).*\n/gm) ?? [];
  return shell(`${definitions.join("")}${sections.get(heading) ?? "false"}`);
}

const archiveNode = (name: string, spec: object) => ({
  ...{ apiVersion: API_VERSION, kind: "ArchiveNode" },
  ...{ metadata: { namespace: NAMESPACE, name }, spec: { ignoreDefaults: ["backup"], ...spec } },
});

async function listed<T>(...args: readonly string[]): Promise<readonly T[]> {
  return (JSON.parse(await kubectl(cluster, ["get", ...args, "-o", "json"])) as { items: T[] }).items;
}

/** The paths that an anonymous reader finds in a pod of the library. */
async function shownAt(pod: string): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/library/pods/${pod}:8080/proxy/news/cdx?url=${SITE}/*`;
  const lines = await kubectl(cluster, ["get", "--raw", path]);
  return Array.from(lines.matchAll(/\)(\/\S*) \d{14} /g), ([, found = ""]) => found);
}

async function archivesWithProblems(): Promise<readonly string[]> {
  const { items } = JSON.parse(await shell("kubectl archive status -A -o json")) as {
    items: { name: string; state: string }[];
  };
  return items.flatMap(({ name, state }) => (state === "Problem" ? name : [])).sort();
}

/** The resource versions of our kinds and their children, and the API server's counts of writes to our kinds. */
async function writes(): Promise<string> {
  const kinds = "archivestream,statefulsets,services,configmaps,secrets,networkpolicies,poddisruptionbudgets";
  const versions = ["get", kinds, "-A", "-o", "jsonpath={.items[*].metadata.resourceVersion}"];
  const counted = (await kubectl(cluster, ["get", "--raw", "/metrics"])).match(
    /^apiserver_request_total\{.*group="archivestream.io".*verb="(APPLY|PATCH|PUT|POST|DELETE)".*$/gm,
  );
  return [await kubectl(cluster, versions), ...(counted ?? [])].join("\n");
}

describe.runIf(kind !== "" && S3_PROGRAM !== undefined)("the example repository", { tags: "full" }, () => {
  beforeAll(async () => {
    await buildProgram("kubectl");
    const removeTeams = () => kubectl(cluster, ["delete", "namespace", ...TEAMS, "--ignore-not-found"]);
    await removeTeams();
    await removeOperator(cluster);
    cleanUp.defer(() => removeTeams().then(() => reinstallOperator(cluster)));
    const { path: cwd } = cleanUp.use(await tempDir("example-repository"));
    const network = cleanUp.use(await privateNetwork());
    await network.attach(machineOf(await inMachineNetwork(kind)), MACHINE);
    cleanUp.use(await countedSites(network, [SITE]));
    const bucket = cleanUp.use(await startBucketInCluster(cluster, kind));
    sections = await commandsBySection("operate/example-repository.md", {
      ...(await enteredValues(cluster, cwd, bucket)),
      KEYS: join(cwd, "keys"),
    });

    for (const folder of ["deploy/fleet", "deploy/kustomize"])
      await cp(join(ROOT, folder), join(cwd, folder), { recursive: true });
    // The website has a private address.
    const allowed = `      - { op: add, path: /spec/allowInCrawls/networks, value: [${SITE}/32] }\n`;
    await appendFile(join(cwd, "deploy/fleet/production/kustomization.yaml"), allowed);
    await mkdir(join(cwd, "bin"));
    const plugin = `#!/bin/sh\nexec "${process.execPath}" "${join(ROOT, "kubectl/dist/main.js")}" "$@"\n`;
    await writeFile(join(cwd, "bin/kubectl-archive"), plugin, { mode: 0o755 });
    shell = (commands) => {
      const script = `PATH="$PWD/bin:$PATH"\n${commands.replaceAll("https://example.org/", `http://${SITE}/`)}`;
      return output("bash", ["-euo", "pipefail", "-c", script], { cwd, env: cluster.env });
    };
  });
  afterAll(() => cleanUp.disposeAsync());

  test("starts staging and production with the defaults of the chart", async () => {
    await follow("Install the operator");
    expect((await follow("Apply staging and production")).match(/heritage +archive +True +Member /g)).toHaveLength(4);
    const [archive] = await listed<ArchiveNode>("archivenodes", "-n", "library");
    expect(archive?.status?.effective?.fromDefaults).toEqual(expect.arrayContaining(["backup", "resources"]));
    await shell("kubectl archive backup archive -n library");
  });

  test("lets a curator crawl and exclude a page, and nothing else", async () => {
    expect(await follow("Start a crawl as a curator")).toMatch(/news +archive +Public +True +1 /);
    const pods = ["archive-0", "archive-1"];
    for (const pod of pods) await expect.poll(() => shownAt(pod), POLL).toContain("/about");
    expect((await follow("Exclude a page")).match(/^refused$/gm)).toHaveLength(5);
    for (const pod of pods) {
      expect(await shownAt(pod)).toContain("/news");
      expect(await shownAt(pod)).not.toContain("/about");
    }
  });

  test("warns when a reverted commit lifts the exclusion", async () => {
    const manifest = "deploy/fleet/teams/library/news.yaml";
    await shell(`cp "${join(ROOT, manifest)}" ${manifest}; kubectl apply --server-side -k deploy/fleet/production`);
    const events = () => kubectl(cluster, ["get", "events", "-n", "library", "--field-selector=type=Warning"]);
    await expect.poll(events, POLL).toContain("RestrictionLifted");
    expect(await events()).not.toContain("/about");
    // The museum would otherwise keep asking for consent to show the page.
    await follow("Exclude a page");
  });

  test("finds the three broken archives among fifty", async () => {
    await provideNamespace(cluster, NAMESPACE);
    await applyObjects(
      cluster,
      ...Array.from({ length: 43 }, (_, number) => archiveNode(`resting-${number}`, { replicas: 0 })),
      ...Object.entries(BROKEN).map(([name, spec]) => archiveNode(name, spec)),
    );
    await expect.poll(archivesWithProblems, POLL).toEqual(Object.keys(BROKEN));
    const printed = await shell(`{ ${sections.get("Find problems")} } 2>&1`);
    console.log(printed);
    const lines = printed.split("\n");
    const first = lines.filter((line) => line.includes("/archivenode/")).slice(0, 3);
    expect(first.map((line) => /archivenode\/(\S+)/.exec(line)?.[1] ?? "").sort()).toEqual(Object.keys(BROKEN));
    expect(printed).toMatch(/ArchiveNode \(50\): 3 with problems, .*43 hibernated/);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(120);
    await expect(shell("kubectl archive status -A --fail-on-problems")).rejects.toThrow();
  });

  test("writes nothing at rest", async () => {
    const staysUnchanged = async () => {
      const before = await writes();
      await pause(REST_MS);
      expect(await writes()).toBe(before);
    };
    await expect.poll(() => staysUnchanged().then(() => true), POLL).toBe(true);
  });

  test("stops a bad image at the first wave, and repairs it", async () => {
    const withBadImage = async () => {
      const columns = "custom-columns=:.metadata.namespace,:.spec.template.spec.containers[0].image";
      return (await kubectl(cluster, ["get", "statefulsets", "-A", "-o", columns])).match(/^.*does-not-exist$/gm) ?? [];
    };
    const production = ["get", "pods", "-n", "library", "-o", "jsonpath={.items[*].metadata.uid}"];
    const before = await kubectl(cluster, production);
    console.log(await follow("Try a bad upgrade"));
    expect(await withBadImage()).toEqual([expect.stringMatching(/^\w+-staging /)]);
    await kubectl(cluster, ["rollout", "restart", "deployment", "-n", OPERATOR_NAMESPACE]);
    await kubectl(cluster, ["rollout", "status", "deployment", "-n", OPERATOR_NAMESPACE, "--timeout=180s"]);
    await pause(REST_MS);
    expect(await withBadImage()).toHaveLength(1);

    await follow("Go back");
    expect(await withBadImage()).toEqual([]);
    expect(await kubectl(cluster, production)).toBe(before);
  });

  test("brings a lost namespace back from Git and the key, with its takedowns", async () => {
    const field = (namespace: string, object: string, path: string) =>
      kubectl(cluster, ["get", object, "-n", namespace, "-o", `jsonpath={.status.${path}}`]);
    const reason = (type: string) => `conditions[?(@.type=="${type}")].reason`;
    const ids = () =>
      Promise.all([
        field("library", "archivenode/archive", "nodeID"),
        field("museum", "federationgroup/heritage", "groupID"),
      ]);
    const before = await ids();
    await shell(
      "kubectl archive withdraw-page archive https://example.org/news --collection news --reason order -n library",
    );
    // The exclusion of /about is in force, but no longer in Git.
    const manifest = "deploy/fleet/teams/library/news.yaml";
    await shell(`cp "${join(ROOT, manifest)}" ${manifest}`);

    await follow("Lose a namespace");
    for (const pod of ["archive-0", "archive-1"]) {
      await expect.poll(() => shownAt(pod), POLL).toContain("/");
      for (const path of ["/about", "/news"]) expect(await shownAt(pod)).not.toContain(path);
    }
    const ofNews = (type: string) => expect.poll(() => field("library", "archivecollection/news", reason(type)), POLL);
    await ofNews("Restricted").toContain("Inherited");
    await ofNews("CopiesSufficient").toContain("Enough");
    await expect.poll(ids, POLL).toEqual(before);

    await shell("kubectl archive collection archive lift news -n library");
    await expect.poll(() => shownAt("archive-0"), POLL).toContain("/about");
    expect(await shownAt("archive-0")).not.toContain("/news");
    await follow("Remove the example");
  });
});
