/** No test starts a cluster in Docker, so these check its configuration. */
import { expect, test } from "vitest";
import { CLUSTERS, publishedConfig } from "./kind.mjs";

test.each(Object.keys(CLUSTERS))("%s starts on a host with cgroup v1, and its controllers need no Lease", (name) => {
  const patches = publishedConfig(name).kubeadmConfigPatches.map((patch) => JSON.parse(patch) as unknown);
  expect(patches).toContainEqual({ kind: "KubeletConfiguration", failCgroupV1: false });
  const withoutElection = { extraArgs: { "leader-elect": "false" } };
  expect(patches).toContainEqual(
    expect.objectContaining({ controllerManager: withoutElection, scheduler: withoutElection }),
  );
});

test("a cluster gets its feature gates and both address families", () => {
  expect(publishedConfig("archive-network")).toMatchObject({
    featureGates: { MutatingAdmissionPolicy: true },
    runtimeConfig: { "admissionregistration.k8s.io/v1beta1": "true" },
    networking: {
      ipFamily: "dual",
      podSubnet: "198.18.160.0/19,2001:2:0:100::/56",
      serviceSubnet: "198.19.160.0/20,2001:2:0:2::/112",
    },
  });
});
