/** The example of pulumi/README.md, run by Pulumi's engine and Kubernetes provider. */
import { dirname } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { exampleStack } from "../../pulumi/test/example-stack.ts";
import { compiledProgram } from "../cluster/go-programs.mjs";
import { CHART, OPERATOR_NAMESPACE } from "../demo/release.mjs";
import { DeliveredArchives, NAMESPACE } from "../testkit/delivered-archives.ts";
import { e2eCluster, kubectl, reinstallOperator, removeOperator } from "../testkit/e2e-cluster.ts";
import { tempDir } from "../testkit/temp-dir.ts";

/** With empty Go caches, most of it is compilation. */
const TEST_MS = 45 * 60_000;
const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);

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
      const stack = await exampleStack({ folder: folder.path, env, cli });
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

      await stack.destroy();
      expect(await kubectl(cluster, ["get", "namespace", NAMESPACE, OPERATOR_NAMESPACE, "--ignore-not-found"])).toBe(
        "",
      );
    },
    TEST_MS,
  );
});
