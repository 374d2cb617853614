/** What makes several pods one archive: each knows its name, and who takes the files. */
import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { assignmentOf, nodeConfig } from "./node-config.ts";
import { podTemplate } from "./pod-template.ts";
import { clientService, readService } from "./services.ts";
import { podDisruptionBudget } from "./stateful-set.ts";

const nodeOf = (spec: NonNullable<ArchiveNodeParts["spec"]>) => effectiveNode(archiveNode({ spec }), SETTINGS);

test("one pod has all that three need, so that it does not restart when others come", () => {
  const one = nodeOf({});
  const three = nodeOf({ replicas: 3 });
  expect(nodeConfig(three)).toEqual(nodeConfig(one));
  expect(podTemplate(three, "")).toEqual(podTemplate(one, ""));
  expect(clientService(three)).toEqual(clientService(one));
  expect(readService(three)).toEqual(readService(one));
  expect(nodeConfig(one).primary).toEqual({
    name: "alpha-0",
    url: "https://alpha-0.alpha-headless.archives.svc:8443",
  });
});

test("peers and uploads come to the first pod, readers to all of them", () => {
  const selectors = [clientService, readService].map((service) => service(nodeOf({}))["spec"]);
  const all = { "app.kubernetes.io/name": "archive-node", "archivestream.io/node": "alpha" };
  expect(selectors).toMatchObject([
    { selector: { ...all, "statefulset.kubernetes.io/pod-name": "alpha-0" } },
    { selector: all },
  ]);
  expect(selectors[1]).not.toMatchObject({
    selector: { "statefulset.kubernetes.io/pod-name": expect.anything() as unknown },
  });
});

test("name and address of a pod in its environment are the cluster's to say", () => {
  const given = { name: "ARCHIVE_MEMBER", value: "alpha-0" };
  const zone = { name: "TZ", value: "UTC" };
  const { containers } = podTemplate(nodeOf({ podTemplate: { env: [given, zone] } }), "").spec;
  expect(containers[0]?.env).toEqual([
    zone,
    { name: "ARCHIVE_SETTINGS", value: "/etc/archive-node/settings" },
    { name: "ARCHIVE_CREDENTIALS", value: "/run/archive-node/credentials" },
    { name: "ARCHIVE_MEMBER", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
    { name: "ARCHIVE_POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
  ]);
});

test("a drain takes one ready pod at a time, and is not blocked by pods that crash", () => {
  const { spec } = podDisruptionBudget(nodeOf({ replicas: 3 }));
  expect(spec).toMatchObject({ minAvailable: 1, unhealthyPodEvictionPolicy: "AlwaysAllow" });
});

test.each([
  ["Failover", true],
  ["Requested", undefined],
  ["ScaleDown", undefined],
] as const)("the new primary learns whether its promotion is an automatic failover: %s", (cause, isFailover) => {
  const primary = { term: 1, state: "Starting", ordinal: 1, cause } as const;
  expect(assignmentOf({ ...nodeOf({ replicas: 2 }), primary }).primary?.isFailover).toBe(isFailover);
});
