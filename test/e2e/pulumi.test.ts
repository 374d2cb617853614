/** The example of pulumi/README.md, run by Pulumi's engine and Kubernetes provider. */
import { dirname } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { CHART, OPERATOR_NAMESPACE } from "../../demo/kubernetes/release.mjs";
import { ArchiveCollectionObject, ArchiveNodeObject, FederationPeerObject, Operator } from "../../pulumi/src/index.ts";
import { exampleStack, stackOf } from "../../pulumi/test/example-stack.ts";
import { compiledProgram } from "../../tools/cluster/go-programs.mjs";
import { DeliveredArchives, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, reinstallOperator, removeOperator } from "../testkit/cluster/e2e-cluster.ts";
import { tempDir } from "../testkit/temp-dir.ts";

/** With empty Go caches, most of it is compilation. */
const TEST_MS = 45 * 60_000;
const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);

type StackOptions = Parameters<typeof exampleStack>[0];

/** An archive with a collection object, and a peer that never becomes ready. */
async function checkTeamStack(options: StackOptions): Promise<void> {
  const namespace = NAMESPACE;
  const absent = { nodeID: "a".repeat(64), nodeSelector: { matchLabels: { archive: "team" } } };
  let isWaiting = false;
  const stack = await stackOf("team", options, async () => {
    const spec = { storage: { size: "1Gi" }, allowInCollections: { names: ["news"] } };
    const team = new ArchiveNodeObject("team", { namespace, labels: { archive: "team" }, spec });
    const news = new ArchiveCollectionObject("news", {
      namespace,
      spec: { nodeRef: { name: "team" }, access: "Public" },
    });
    new FederationPeerObject("absent", { namespace, spec: absent, skipAwait: true });
    if (isWaiting) {
      const awaited = { ...absent, nodeID: "b".repeat(64) };
      new FederationPeerObject("awaited", { namespace, spec: awaited }, { customTimeouts: { create: "5s" } });
    }
    return { url: team.url, secret: team.tokenSecretName, news: news.status };
  });
  const { outputs } = await stack.up();
  expect(outputs["url"]?.value).toContain(`//team-read.${namespace}.svc`);
  expect(await archives.field(`secret/${String(outputs["secret"]?.value)}`, "{.data.token}")).not.toBe("");
  expect(outputs["news"]?.value).toHaveProperty(
    "conditions",
    expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "True" })]),
  );
  isWaiting = true;
  // Without the option, the provider would wait for longer than this.
  await expect(stack.up({ signal: AbortSignal.timeout(4 * 60_000) })).rejects.toThrow(/awaited.*timed out/s);
  await stack.destroy();
}

async function checkExistingNamespace(options: StackOptions, values: Record<string, unknown>): Promise<void> {
  await kubectl(cluster, ["create", "namespace", OPERATOR_NAMESPACE]);
  const stack = await stackOf("platform", options, async () => {
    const args = { chart: CHART, namespace: OPERATOR_NAMESPACE, createNamespace: false, skipAwait: true, values };
    return { timeout: new Operator("archive-operator", args, { customTimeouts: { create: "7m" } }).release.timeout };
  });
  expect((await stack.up()).outputs["timeout"]?.value).toBe(420);
  await stack.destroy();
  expect(await kubectl(cluster, ["get", "namespace", OPERATOR_NAMESPACE, "-o", "name"])).toContain(OPERATOR_NAMESPACE);
}

describe("Pulumi", () => {
  afterAll(() => reinstallOperator(cluster));

  test(
    "previews, creates, updates and destroys the operator, two archives, their peers and a policy",
    async () => {
      const cli = await compiledProgram("pulumi");
      const provider = await compiledProgram("pulumi-resource-kubernetes");
      await removeOperator(cluster);
      await using folder = await tempDir("pulumi");
      const env = { ...cluster.env, PATH: `${dirname(provider)}:${cluster.env["PATH"]}` };
      const options = { folder: folder.path, env, cli };
      const stack = await exampleStack(options);
      const values = { image: cluster.images?.operator, nodeImage: cluster.images?.node };
      await stack.setAllConfig({
        chart: { value: CHART },
        namespace: { value: NAMESPACE },
        values: { value: JSON.stringify(values) },
      });
      expect((await stack.preview()).changeSummary.create).toBeGreaterThan(10);

      const { outputs } = await stack.up();
      const readiness = '{.items[*].status.conditions[?(@.type=="Ready")].status}';
      expect(await archives.field("archivenodes,federationpeers,syncpolicies", readiness)).toBe(
        "True True True True True",
      );
      expect(outputs["libraryID"]?.value).toMatch(/^[0-9a-f]{64}$/);
      expect(outputs["libraryID"]?.value).toBe(await archives.field("archivenode/library", "{.status.nodeID}"));
      await stack.preview({ expectNoChanges: true });

      await stack.setConfig("interval", { value: "5m" });
      expect((await stack.up()).summary.resourceChanges).toEqual({ update: 1, same: expect.any(Number) as number });
      expect(await archives.field("syncpolicy/manuals", "{.spec.interval} {.status.observedGeneration}")).toBe("5m 2");

      await checkTeamStack(options);

      await stack.destroy();
      expect(await kubectl(cluster, ["get", "namespace", NAMESPACE, OPERATOR_NAMESPACE, "--ignore-not-found"])).toBe(
        "",
      );
      await checkExistingNamespace(options, values);
    },
    TEST_MS,
  );
});
