import type { ArchiveNodeSpec } from "@archivestream/crds";
import { type AdminOpenSearch, NodeConfigSchema } from "@archivestream/node/contract";
import Value from "typebox/value";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { condition, nodeFacts, SETTINGS, statusOf } from "../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "./effective.ts";
import { networkPolicy } from "./resources/network-policy.ts";
import { nodeConfig } from "./resources/node-config.ts";
import { podTemplate } from "./resources/pod-template.ts";

const CLUSTER = {
  endpoints: ["https://search.example:9200"],
  credentialsRef: { name: "search-user" },
  caRef: { name: "search-ca", key: "root.pem" },
};
const RELEASED: ArchiveNodeSpec = { index: { openSearch: CLUSTER } };
const ENABLED: ArchiveNodeSpec = { index: { openSearch: { ...CLUSTER, enabled: true } } };

function childrenOf(spec: ArchiveNodeSpec) {
  const node = effectiveNode(archiveNode({ spec }), SETTINGS);
  return { config: nodeConfig(node), pod: podTemplate(node, "digest").spec, policy: networkPolicy(node, SETTINGS) };
}

test("an object that names OpenSearch as earlier releases allowed keeps its pods, and its status explains how to confirm", () => {
  expect(childrenOf(RELEASED)).toEqual(childrenOf({}));
  const status = statusOf({ spec: RELEASED });
  expect(condition(status, "Accepted")).toMatchObject({ status: "True", reason: "OpenSearchNotEnabled" });
  expect(condition(status, "IndexMigrated")).toBeUndefined();
  const declined = statusOf({ spec: { index: { openSearch: { ...CLUSTER, enabled: false } } } });
  expect(condition(declined, "Accepted")?.reason).toBe("Accepted");
});

test("once enabled, pods get an index name of their own, both Secrets, and the way to the cluster", () => {
  const { config, pod, policy } = childrenOf(ENABLED);
  expect(Value.Check(NodeConfigSchema, config)).toBe(true);
  const folder = "/etc/archive-node/opensearch";
  expect(config.openSearch).toEqual({
    endpoints: CLUSTER.endpoints,
    index: "archive_archives_alpha",
    credentials: folder,
    caFile: `${folder}/ca.crt`,
  });
  expect(pod.containers[0]?.volumeMounts).toContainEqual({ name: "opensearch", mountPath: folder, readOnly: true });
  const sources = [
    { secret: { name: "search-user", items: [{ path: "username" }, { path: "password" }] } },
    { secret: { name: "search-ca", items: [{ key: "root.pem", path: "ca.crt" }] } },
  ];
  expect(pod.volumes.find((volume) => "name" in volume && volume.name === "opensearch")).toMatchObject({
    projected: { sources },
  });
  expect(JSON.stringify(policy)).toContain('"port":9200');
});

test("conditions follow the migration, name each fault, and leave the archive Ready", () => {
  const reported = (openSearch: AdminOpenSearch) =>
    statusOf({ spec: ENABLED, observed: { facts: nodeFacts({ openSearch }) } });
  const migrated = (openSearch: AdminOpenSearch) => condition(reported(openSearch), "IndexMigrated");
  expect(condition(statusOf({ spec: ENABLED }), "IndexMigrated")?.reason).toBe("Pending");
  expect(migrated({ phase: "Copying", percent: 43, embeddedIndex: "Current" })).toMatchObject({
    status: "False",
    message: expect.stringContaining("40%") as string,
  });
  const serving = (["Current", "Rebuilding", "Deleted"] as const).map((embeddedIndex) =>
    migrated({ phase: "Serving", embeddedIndex }),
  );
  expect(serving.map((one) => one?.reason)).toEqual([
    "EmbeddedIndexKept",
    "EmbeddedIndexRebuilding",
    "EmbeddedIndexDeleted",
  ]);
  for (const [reason, shown] of Object.entries({
    Red: "Red",
    ReadOnly: "ReadOnly",
    Overloaded: "Overloaded",
    OfANewerNode: "Rejected",
  })) {
    const status = reported({ phase: "Serving", embeddedIndex: "Deleted", fault: { reason, message: "why" } });
    expect(condition(status, "OpenSearchHealthy")).toMatchObject({
      status: "False",
      reason: shown,
      message: "pod alpha-0: why",
    });
    expect(condition(status, "Ready")?.status).toBe("True");
  }
});
