/**
 * The operator is removed without the chart's uninstall hook, while an archive has its finalizer. With the hook: smoke.test.ts. Other
 * orders: test/integration/gitops-deletion.test.ts.
 */
import { readFile } from "node:fs/promises";
import { FINALIZERS } from "@archivestream/crds";
import { afterAll, expect, test } from "vitest";
import { OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { CLUSTER_WAIT, DeliveredArchives, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import {
  e2eCluster,
  helm,
  kubectl,
  provideRestrictedNamespace,
  reinstallOperator,
} from "../testkit/cluster/e2e-cluster.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);

async function documentedCommand(): Promise<string> {
  const guide = await readFile(new URL("../../docs/reference/uninstall.md", import.meta.url), "utf8");
  const [, command] = /^### Without the hook\n.*?```sh\n(.*?)```/ms.exec(guide) ?? [];
  if (command === undefined) throw new Error("the guide has no command that removes the finalizers");
  return command;
}

afterAll(() => reinstallOperator(cluster));

test("an operator whose Deployment is deleted takes its finalizers with it", async () => {
  await provideRestrictedNamespace(cluster, NAMESPACE);
  await archives.applyArchive("library", { replicas: 0, deletion: { announce: "2m" } });
  await archives.applyArchive("annex", { replicas: 0 });
  await waitUntil(
    "the finalizer",
    async () => (await archives.field("anode/library", "{.metadata.finalizers}")) !== "",
    CLUSTER_WAIT,
  );
  await kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "delete", "deployment", RELEASE]);
  await kubectl(cluster, [
    "-n",
    OPERATOR_NAMESPACE,
    "wait",
    "--for=delete",
    "pod",
    "--selector=app.kubernetes.io/name!=archive-operator-test",
    "--timeout=120s",
  ]);
  expect(await archives.field("anode/library", "{.metadata.finalizers}")).toBe("");
});

test("the command in the guide unblocks a namespace in which a crashed operator left its finalizer", async () => {
  const left = JSON.stringify({ metadata: { finalizers: [FINALIZERS.announceDeparture] } });
  await kubectl(cluster, ["-n", NAMESPACE, "patch", "anode/library", "--type=merge", "-p", left]);
  await helm(cluster, ["uninstall", RELEASE, "-n", OPERATOR_NAMESPACE, "--no-hooks", "--wait"]);
  await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--wait=false"]);
  await kubectl(cluster, [
    "wait",
    `namespace/${NAMESPACE}`,
    "--for=condition=NamespaceFinalizersRemaining",
    "--timeout=120s",
  ]);

  const printed = await output("sh", ["-e", "-c", await documentedCommand()], { env: cluster.env });
  expect(printed).toBe("archivenode.archivestream.io/library patched");
  await kubectl(cluster, ["wait", `namespace/${NAMESPACE}`, "--for=delete", "--timeout=180s"]);
});
