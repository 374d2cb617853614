/**
 * The manifests of the README, as printed, with a real API server, operator and nodes. The tests build on each other.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import type { Overview } from "../../kubectl/src/status/overview.ts";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { type MonitoredCluster, startMonitoredCluster } from "../alerts/monitored-cluster.ts";
import { type ScenarioNamespace, scenarioNamespace } from "../alerts/scenario-namespace.ts";
import { sha256Of } from "../testkit/clients/uploads.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";

const TEST_MS = 600_000;
const ROOT = join(import.meta.dirname, "../..");
/** The operator of this cluster holds no Lease, and an owner is reminded to save its key. */
const EXPECTED = ["NoOperator", "ExportDue"];
let cluster: MonitoredCluster;
let place: ScenarioNamespace;

async function run(program: string, args: readonly string[], input?: string): Promise<string> {
  const env = {
    ...process.env,
    PATH: `${BIN}:${process.env["PATH"]}`,
    KUBECONFIG: cluster.world.server.kubeconfigPath,
  };
  const running = promisify(execFile)(program, [...args, "--namespace", place.namespace], { env });
  running.child.stdin?.end(input);
  return (await running).stdout;
}

async function applyReadme(): Promise<void> {
  const readme = await readFile(join(ROOT, "README.md"), "utf8");
  for (const [, manifests] of readme.matchAll(/```yaml\n(.*?)```/gs))
    await run("kubectl", ["apply", "-f", "-"], manifests);
}

/** What `kubectl archive status` has to say about any object. */
async function issues(): Promise<Overview["items"][number]["issues"]> {
  const printed = await run(process.execPath, [join(ROOT, "kubectl/src/main.ts"), "status", "-o", "json"]);
  return (JSON.parse(printed) as Overview).items
    .flatMap((item) => item.issues)
    .filter(({ reason }) => !EXPECTED.includes(reason));
}

function untilHealthy(): Promise<boolean> {
  return place.eventually("every object to be ready and healthy", async () => {
    await run("kubectl", [
      "wait",
      "--for=condition=Ready",
      "archivenodes,federationpeers,syncpolicies",
      "--all",
      "--timeout=0",
    ]);
    expect(await issues()).toEqual([]);
    return true;
  });
}

describe.skipIf(!canMount())("the federation of the README (needs root)", { timeout: TEST_MS }, () => {
  beforeAll(async () => {
    cluster = await startMonitoredCluster();
    place = await scenarioNamespace(cluster);
    return () => cluster[Symbol.asyncDispose]();
  }, TEST_MS);

  test("becomes healthy", async () => {
    await applyReadme();
    await untilHealthy();
  });

  test("copies a file of the library to the museum, where a search finds it", async () => {
    const file = await readFile(join(ROOT, "docs/start/ferns.warc.gz"));
    await using library = await place.api("library");
    await using museum = await place.api("museum");
    expect((await library.upload(file, "news")).json).toMatchObject({ captures: 3 });
    await museum.searchable(sha256Of(file), "library-news");
    for (const scope of ["", "&scope=local"]) {
      const { json } = await museum.get(`/api/v1/search?q=spleenwort&timeout_ms=10000${scope}`);
      expect(json).toMatchObject({ hits: [{ url: "https://example.org/ferns/" }] });
    }
    await untilHealthy();
  });

  test("names the cause while the peer is not meant for the museum, and recovers", async () => {
    await place.edit("FederationPeer", "library", { spec: { nodeName: "annex" } });
    await place.eventually("the cause", async () =>
      JSON.stringify(await issues()).includes("ArchiveNode museum, but FederationPeer library does not apply"),
    );
    expect(JSON.stringify(await issues())).not.toContain("rebuild");
    await applyReadme();
    await untilHealthy();
  });
});
