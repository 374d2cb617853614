/** Upgrades from the released commits, with their own charts and images, stored files and peers. */

import { afterAll, describe, expect, test } from "vitest";
import { helmArguments, OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { RELEASES, releasesSince } from "../../tools/cluster/releases.mjs";
import { type SampleFile, sampleFile } from "../testkit/clients/uploads.ts";
import { CLUSTER_WAIT, DeliveredArchives, kindName, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import {
  e2eCluster,
  helm,
  kubectl,
  provideRestrictedNamespace,
  reinstallOperator,
} from "../testkit/cluster/e2e-cluster.ts";
import { readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import { installReleased, untilUpgraded } from "../testkit/cluster/released-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const TEST_MS = 20 * 60_000;
const CASES = RELEASES.flatMap((commit) => {
  // The first release had no read replicas, and accepted peers and policies without acting on them.
  const copies = releasesSince("6c026ec4").includes(commit);
  const pods = copies ? ["library-0", "library-1"] : ["library-0"];
  return ["--reuse-values", "--reset-values"].map((flag) => ({ commit, pods, copies, flag }));
});
/** These have the current storage format, so a rollback to them is allowed. */
const SAME_FORMAT = releasesSince("9619e632");

const cluster = e2eCluster();
const name = kindName(cluster);
const archives = new DeliveredArchives(cluster);
const before = sampleFile({ name: "before", pages: 3 });
const after = sampleFile({ name: "after", pages: 1 });
const nodeIDs = () => archives.field("archivenodes", "{.items[*].status.nodeID}");
const operatorImage = () =>
  kubectl(cluster, ["-n", OPERATOR_NAMESPACE, "get", "deployment", RELEASE, "-o", "jsonpath={..containers[0].image}"]);

const untilHeld = (pods: readonly string[], file: SampleFile) =>
  Promise.all(pods.map((pod) => archives.untilHeld(pod, file)));

async function expectRollbackRefused(): Promise<void> {
  const upgraded = await operatorImage();
  // Helm computes a second attempt from the manifest of the failed one.
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const rollback = helm(cluster, ["rollback", RELEASE, "1", "-n", OPERATOR_NAMESPACE]);
    await expect(rollback).rejects.toThrow("would stop the archives");
  }
  expect(await operatorImage()).toBe(upgraded);
}

describe.runIf(name !== undefined)("helm upgrade", () => {
  afterAll(() => reinstallOperator(cluster));

  test.each(CASES)(
    "from $commit with $flag keeps files, identities, peers and readers, and cannot be rolled back to an older format",
    async ({ commit, pods, copies, flag }) => {
      const image = await installReleased(cluster, commit, ["--set", "replicas=1"]);
      await provideRestrictedNamespace(cluster, NAMESPACE);
      await archives.applyPair({ replicas: pods.length });
      await archives.ready("archivenode/library", "archivenode/annex");
      await archives.upload("library", before);
      await untilHeld(copies ? [...pods, "annex-0"] : pods, before);
      const identities = await nodeIDs();
      const url = `http://library-read.${NAMESPACE}.svc:8080/manuals/2030id_/${before.urls[0]}`;
      const reader = pods.length > 1 ? await readInCluster(cluster, { namespace: NAMESPACE, image, url }) : undefined;

      await helm(cluster, [...helmArguments(cluster.images), flag]);
      const everyPod = [...pods, "annex-0"];
      await untilUpgraded(cluster, archives, everyPod);
      await archives.ready("--all", "archivenodes,federationpeers,syncpolicies");
      expect(await nodeIDs()).toBe(identities);
      await archives.upload("library", after);
      await untilHeld(everyPod, before);
      await untilHeld(everyPod, after);
      const isFound = async () =>
        (await archives.get("library-0", `/api/v1/search?q=${before.word}`)).includes(before.urls[0] ?? "");
      await waitUntil("the old file to be found by its text", isFound, CLUSTER_WAIT);
      if (reader !== undefined) {
        const { answered, failures } = await reader.soFar();
        expect(failures).toEqual([]);
        expect(answered).toBeGreaterThan(50);
      }

      if (SAME_FORMAT.includes(commit)) {
        await helm(cluster, ["rollback", RELEASE, "1", "-n", OPERATOR_NAMESPACE]);
        expect(await operatorImage()).toContain(commit);
      } else await expectRollbackRefused();
    },
    TEST_MS,
  );
});
