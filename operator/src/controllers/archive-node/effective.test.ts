/** The operator's settings apply where an ArchiveNode specifies nothing. */
import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "./effective.ts";
import { podTemplate } from "./resources/pod-template.ts";
import { serviceMonitor } from "./resources/services.ts";

const DIGEST = `sha256:${"ab".repeat(32)}`;
const settings = {
  ...SETTINGS,
  nodeDigest: DIGEST,
  nodePullSecrets: ["company"],
  podUser: "Platform" as const,
  monitorLabels: { release: "prometheus", team: "web" },
};
const nodeOf = (spec: ArchiveNodeParts["spec"] = {}) => effectiveNode(archiveNode({ spec }), settings);

test("the digest of the default image is not used for another image or version", () => {
  expect(nodeOf()).toMatchObject({
    image: `example.test/archive-node@${DIGEST}`,
    version: "sha256:abababababab",
    pullSecrets: ["company"],
  });
  expect(nodeOf({ version: "2.0.0" }).image).toBe("example.test/archive-node:2.0.0");
  expect(nodeOf({ image: { tag: "next" } }).image).toBe("example.test/archive-node:next");
  expect(nodeOf({ image: { repository: "other.test/node" } }).image).toBe("other.test/node:1.2.3");
  expect(nodeOf({ image: { pullSecrets: [{ name: "mine" }] } }).pullSecrets).toEqual(["mine"]);
});

test("pods specify no user if the platform assigns one", () => {
  const user = { runAsUser: 65_532, runAsGroup: 65_532, fsGroup: 65_532 };
  const contextOf = (spec: ArchiveNodeParts["spec"]) => podTemplate(nodeOf(spec), "").spec.securityContext;
  expect(contextOf({ podTemplate: { user: "Image" } })).toMatchObject(user);
  for (const name of Object.keys(user)) expect(contextOf({})).not.toHaveProperty(name);
});

test("ServiceMonitors have the labels that Prometheus asks for, and keep those of the operator", () => {
  const monitoring = { labels: { team: "news", "app.kubernetes.io/name": "mine" } };
  expect(serviceMonitor(nodeOf({ monitoring })).metadata.labels).toMatchObject({
    release: "prometheus",
    team: "news",
    "app.kubernetes.io/name": "archive-node",
  });
});
