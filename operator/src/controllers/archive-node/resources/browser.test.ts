/** The browser pod of an archive: when there is one, what is in it, and whom it reaches. */
import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { NODE_ID, SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { entriesOf } from "../settings/entries.ts";
import { browserNetworkPolicy, browserService, browserStatefulSet, hasBrowser } from "./browser.ts";
import { networkPolicy } from "./network-policy.ts";

type Spec = NonNullable<ArchiveNodeParts["spec"]>;
const nodeOf = (spec: Spec) => effectiveNode(archiveNode({ spec }), SETTINGS);
const CRAWL = { name: "app", seeds: ["https://app.example/"] };

test("there is one when the archive reports a demand, or when the spec asks for it", () => {
  expect(hasBrowser({ ...nodeOf({}), browserScale: { pods: 1, offered: 1 } })).toBe(true);
  expect(hasBrowser(nodeOf({ browser: { mode: "Always" } }))).toBe(true);
  expect(hasBrowser({ ...nodeOf({ crawl: [CRAWL] }), browserScale: { pods: 0, offered: 0 } })).toBe(false);
});

test("the pod has no secrets, and only the archive's pods reach it", () => {
  const resources = { limits: { memory: "4Gi" } };
  const node = nodeOf({ browser: { mode: "Always", resources }, podTemplate: { metadata: { labels: { a: "b" } } } });
  const { spec } = browserStatefulSet(node, SETTINGS, NODE_ID) as unknown as {
    spec: { template: { metadata: { labels: Record<string, string> }; spec: Record<string, unknown> } };
  };
  const { metadata, spec: pod } = spec.template;
  expect(pod).toMatchObject({
    automountServiceAccountToken: false,
    containers: [{ image: SETTINGS.browserImage, env: [{ name: "ARCHIVE_NODE_ID", value: NODE_ID }], resources }],
    volumes: [{ name: "temporary", emptyDir: {} }],
  });
  const { spec: service } = browserService(node) as unknown as { spec: { selector: Record<string, string> } };
  const { "statefulset.kubernetes.io/pod-name": podName, ...selector } = service.selector;
  expect(podName).toBe("alpha-browser-0");
  expect(metadata.labels).toMatchObject(selector);
  // Services and policies of the archive select by this label.
  expect(metadata.labels).not.toHaveProperty(["archivestream.io/node"]);
  expect(browserNetworkPolicy(node)["spec"]).toMatchObject({
    podSelector: { matchLabels: selector },
    ingress: [{ from: [{ podSelector: { matchLabels: { "archivestream.io/node": "alpha" } } }] }],
    egress: [],
  });
  const policy = networkPolicy(node, SETTINGS)["spec"] as { egress: readonly object[] };
  const to = [{ podSelector: { matchLabels: selector } }];
  expect(policy.egress).toContainEqual({ to, ports: [{ protocol: "TCP", port: 9222 }] });
});

test("a crawl gets its browser and its steps", () => {
  const steps = [{ url: "https://app.example/", do: [{ click: "a" }, { type: "b", into: "c" }, { wait: "d" }] }];
  const { crawls } = entriesOf(nodeOf({ crawl: [{ ...CRAWL, browser: true, steps }] }), {});
  expect(crawls).toMatchObject([{ browser: true, steps }]);
});

function templateOf(spec: Spec, browserImage = SETTINGS.browserImage) {
  const set = browserStatefulSet(nodeOf(spec), { ...SETTINGS, browserImage }, NODE_ID);
  return (set["spec"] as { template: { metadata: object; spec: Record<string, unknown> } }).template;
}

const ARCH = "kubernetes.io/arch";
const on = (key: string, value: string) => ({ matchExpressions: [{ key, operator: "In" as const, values: [value] }] });
const nodeAffinity = {
  requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [on("pool", "crawl")] },
  preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, preference: on("disk", "ssd") }],
};

test.each(["ghcr.io/archivestream/archive-browser:1", "cache.example/ghcr.io/archivestream/archive-browser@sha256:0"])(
  "%s runs on amd64, unless the spec selects another architecture",
  (image) => {
    const { spec } = templateOf({ podTemplate: { nodeSelector: { zone: "a" }, affinity: { nodeAffinity } } }, image);
    expect([spec["nodeSelector"], spec["affinity"]]).toEqual([{ [ARCH]: "amd64", zone: "a" }, { nodeAffinity }]);
    const nodeSelector = { [ARCH]: "arm64" };
    expect(templateOf({ podTemplate: { nodeSelector } }, image).spec["nodeSelector"]).toEqual(nodeSelector);
  },
);

test("another image prefers amd64, and still runs in a cluster without it", () => {
  const { spec } = templateOf({ podTemplate: { affinity: { nodeAffinity } } });
  const preferredDuringSchedulingIgnoredDuringExecution = [
    ...nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution,
    { weight: 100, preference: on(ARCH, "amd64") },
  ];
  expect(spec["affinity"]).toEqual({
    nodeAffinity: { ...nodeAffinity, preferredDuringSchedulingIgnoredDuringExecution },
  });
  expect(spec).not.toHaveProperty("nodeSelector");
});

const SPACE = "ephemeral-storage";

test.each([
  [undefined, { cpu: "100m", memory: "256Mi", [SPACE]: "1Gi" }, "4Gi"],
  [{ requests: { cpu: "1" } }, { cpu: "1", [SPACE]: "1Gi" }, "4Gi"],
  [{ limits: { [SPACE]: "500Mi" } }, undefined, "4Gi"],
  [{ requests: { [SPACE]: "10Gi" } }, { [SPACE]: "10Gi" }, "10Gi"],
])("with the resources %j, the pod requests %j and its volume holds %s", (resources, requests, sizeLimit) => {
  const { spec } = templateOf({ browser: resources === undefined ? {} : { resources } });
  const [container] = spec["containers"] as readonly { resources: { requests?: object } }[];
  expect(container?.resources.requests).toEqual(requests);
  expect(spec["volumes"]).toEqual([{ name: "temporary", emptyDir: { sizeLimit } }]);
});

test("the pod stays out of a mesh, whose ports are closed for it", () => {
  const labels = { "sidecar.istio.io/inject": "false", "istio.io/dataplane-mode": "none" };
  expect(templateOf({}).metadata).toMatchObject({ labels, annotations: { "linkerd.io/inject": "disabled" } });
  const node = nodeOf({});
  expect(JSON.stringify(browserNetworkPolicy(node)).match(/"port":\d+/g)).toEqual(['"port":9222']);
});
