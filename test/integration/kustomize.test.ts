/**
 * The merge schema and the name references in deploy/kustomize, with the Kustomize of the real kubectl.
 *
 * @module-tag system
 */
import { cp, mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { API_VERSION, KINDS, type KindDefinition } from "@archivestream/crds";
import { expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { kustomizePath, nameReferences } from "../../crds/src/name-references.ts";
import { type JsonSchema, walk } from "../../crds/src/schema/json-schema.ts";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { tempDir } from "../testkit/temp-dir.ts";

const SHIPPED = join(import.meta.dirname, "../../deploy/kustomize");
const OPENAPI = { openapi: { path: "kustomize-schema.yaml" } };
const MANUALS = { name: "manuals", access: "Public" };
const NEWS = { name: "news", access: "Public", embargo: "720h", exclude: ["example.org/private"] };

const objectOf = (apiVersion: string, kind: string, body: object) => ({
  apiVersion,
  kind,
  metadata: { name: "library" },
  ...body,
});
const archive = (...collections: readonly object[]) => objectOf(API_VERSION, "ArchiveNode", { spec: { collections } });
const patchesOf = (...objects: readonly object[]) => ({
  patches: objects.map((one) => ({ patch: JSON.stringify(one) })),
});

interface Layers {
  readonly base?: object;
  readonly overlay?: object;
  /** The overlay uses it. */
  readonly component?: object;
}

/** Builds an overlay of a base with these objects. Both folders have a copy of the schema. */
async function build(objects: readonly object[], { base, overlay, component }: Layers): Promise<unknown[]> {
  const folder = await tempDir("kustomize");
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => folder.remove());
  for (const copy of ["shipped", "base", "overlay"]) await cp(SHIPPED, join(folder.path, copy), { recursive: true });
  const files = {
    "base/objects.yaml": { apiVersion: "v1", kind: "List", items: objects },
    "base/kustomization.yaml": { resources: ["objects.yaml"], ...base },
    "component/kustomization.yaml": { apiVersion: "kustomize.config.k8s.io/v1alpha1", kind: "Component", ...component },
    "overlay/kustomization.yaml": {
      resources: ["../base"],
      ...(component && { components: ["../component"] }),
      ...overlay,
    },
  };
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(folder.path, path)), { recursive: true });
    await writeFile(join(folder.path, path), JSON.stringify(content));
  }
  const built = await output(join(BIN, "kubectl"), ["kustomize", join(folder.path, "overlay")]);
  return parseAllDocuments(built).map((document) => document.toJS() as unknown);
}

const QUOTA = patchesOf(archive({ name: "news", access: "Public", quota: "1Ti" }));
const patched = (overlay: object) => build([archive(MANUALS, NEWS)], { base: OPENAPI, overlay });

test("without the schema, a patch of one collection removes its rules and the other collection", async () => {
  expect(await build([archive(MANUALS, NEWS)], { overlay: QUOTA })).toEqual([
    archive({ name: "news", access: "Public", quota: "1Ti" }),
  ]);
});

test.each<[string, Layers]>([
  ["the base, for its own patches", { base: { ...OPENAPI, ...QUOTA } }],
  ["the base, for an overlay", { base: OPENAPI, overlay: QUOTA }],
  ["the base, for a component", { base: OPENAPI, component: QUOTA }],
  ["the overlay", { overlay: { ...OPENAPI, ...QUOTA } }],
  ["the shipped component, for an overlay", { base: { components: ["../shipped"] }, overlay: QUOTA }],
])("with the schema in %s, the patch keeps them", async (_where, layers) => {
  expect(await build([archive(MANUALS, NEWS)], layers)).toEqual([archive({ ...NEWS, quota: "1Ti" }, MANUALS)]);
});

test("a patch keeps the first collection first by naming it, and removes one with a directive", async () => {
  expect(await patched(patchesOf(archive({ name: "manuals" }, { name: "news", quota: "1Ti" })))).toEqual([
    archive(MANUALS, { ...NEWS, quota: "1Ti" }),
  ]);
  expect(await patched(patchesOf(archive({ name: "manuals", $patch: "delete" })))).toEqual([archive(NEWS)]);
});

test("a patch replaces the exclusions, and a JSON patch adds one", async () => {
  expect(await patched(patchesOf(archive({ name: "news", exclude: ["example.net"] })))).toEqual([
    archive({ ...NEWS, exclude: ["example.net"] }, MANUALS),
  ]);
  const patch = JSON.stringify([
    { op: "test", path: "/spec/collections/1/name", value: "news" },
    { op: "add", path: "/spec/collections/1/exclude/-", value: "example.net" },
  ]);
  expect(await patched({ patches: [{ target: { kind: "ArchiveNode", name: "library" }, patch }] })).toEqual([
    archive(MANUALS, { ...NEWS, exclude: [...NEWS.exclude, "example.net"] }),
  ]);
});

test("every list with a key is merged, in all kinds", async () => {
  const lists = Object.values<KindDefinition>(KINDS).flatMap(({ kind, spec }) => {
    const all = walk(spec as JsonSchema);
    const keyAt = (path: string) =>
      (all.find((one) => one.path === path)?.schema["x-kubernetes-list-map-keys"] as string[] | undefined)?.[0];
    /** The value at `at` in which the list at `path` has items with these keys. */
    const valueAt = (path: string, keys: readonly string[], at = ""): object => {
      const key = keyAt(at) ?? "";
      if (at === path) return keys.map((one) => ({ [key]: one }));
      if (path.startsWith(`${at}[]`)) return [{ [key]: "outer", ...valueAt(path, keys, `${at}[]`) }];
      const [field = ""] = path.slice(at.length + 1).split(/[.[]/);
      return { [field]: valueAt(path, keys, `${at}.${field}`) };
    };
    return all
      .filter(({ path }) => keyAt(path) !== undefined)
      .map(({ path }, index) => (...keys: readonly string[]) => ({
        ...objectOf(API_VERSION, kind, { spec: valueAt(path, keys) }),
        metadata: { name: `list-${index}` },
      }));
  });
  const built = await build(
    lists.map((having) => having("old")),
    { base: OPENAPI, overlay: patchesOf(...lists.map((having) => having("new"))) },
  );
  expect(lists.length).toBeGreaterThan(15);
  expect(built).toEqual(expect.arrayContaining(lists.map((having) => having("new", "old"))));
});

/** In each list, `name` is the key of one item. */
function builtInObjects(name: string, port: number): readonly object[] {
  const container = {
    name: "same",
    env: [{ name }],
    ports: [
      { containerPort: port, protocol: "TCP" },
      { containerPort: 53, protocol: port === 1 ? "TCP" : "UDP" },
    ],
    volumeMounts: [{ mountPath: name }],
    volumeDevices: [{ devicePath: name }],
    args: [name],
  };
  const spec = {
    containers: [container, { name }],
    initContainers: [container, { name }],
    volumes: [{ name }],
    imagePullSecrets: [{ name }],
    hostAliases: [{ ip: name }],
    topologySpreadConstraints: [{ topologyKey: "zone", whenUnsatisfiable: name }],
    tolerations: [{ key: name }],
  };
  const workload = { spec: { template: { spec } } };
  const ports = container.ports.map(({ containerPort, protocol }) => ({ port: containerPort, protocol }));
  return [
    objectOf("v1", "Pod", { spec }),
    objectOf("v1", "PodTemplate", workload.spec),
    objectOf("v1", "ReplicationController", workload),
    ...["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"].map((kind) => objectOf("apps/v1", kind, workload)),
    objectOf("batch/v1", "Job", workload),
    objectOf("batch/v1", "CronJob", { spec: { jobTemplate: workload } }),
    objectOf("v1", "Service", { spec: { ports } }),
    objectOf("v1", "ServiceAccount", { secrets: [{ name }], imagePullSecrets: [{ name }] }),
    objectOf("rbac.authorization.k8s.io/v1", "ClusterRole", { rules: [{ verbs: [name] }] }),
    ...["Mutating", "Validating"].map((kind) =>
      objectOf("admissionregistration.k8s.io/v1", `${kind}WebhookConfiguration`, { webhooks: [{ name }] }),
    ),
  ];
}

test("built-in kinds are merged and put into namespaces as without the schema", async () => {
  const overlay = { namespace: "archives", ...patchesOf(...builtInObjects("new", 2)) };
  const built = await build(builtInObjects("old", 1), { base: OPENAPI, overlay });
  expect(built).toEqual(await build(builtInObjects("old", 1), { overlay }));
  expect(built).toContainEqual(expect.objectContaining({ secrets: [{ name: "new" }, { name: "old" }] }));
});

const COMPONENT = { components: ["../shipped"] };

test.each<[string, object, object]>([
  ["the base", COMPONENT, {}],
  ["the overlay", {}, COMPONENT],
  ["both", COMPONENT, COMPONENT],
])("with the component in %s, references follow generated names, and others stay", async (_where, base, overlay) => {
  const specOf = (secret: unknown, configMap: unknown) => ({
    trust: { allowListRefs: [{ name: secret }, { name: "made-by-hand" }] },
    crawl: [{ name: "list", seedsRef: { name: configMap } }],
  });
  const generated = [{ name: "list", literals: ["key=value"] }];
  const built = (await build([objectOf(API_VERSION, "ArchiveNode", { spec: specOf("list", "list") })], {
    base,
    overlay: {
      ...overlay,
      namespace: "web",
      namePrefix: "a-",
      secretGenerator: generated,
      configMapGenerator: generated,
    },
  })) as ReturnType<typeof objectOf>[];
  const nameOf = (wanted: string) => built.find(({ kind }) => kind === wanted)?.metadata.name;
  expect(nameOf("Secret")).toMatch(/^a-list-\w{10}$/);
  expect(built).toContainEqual(expect.objectContaining({ spec: specOf(nameOf("Secret"), nameOf("ConfigMap")) }));
});

test("every reference follows a prefix, in all kinds", async () => {
  const kinds = Object.values<KindDefinition>(KINDS);
  const { nameReference } = nameReferences(kinds);
  const fields = kinds.flatMap(({ kind, spec }) => walk(spec as JsonSchema).map(({ path }) => ({ kind, path })));
  const valueAt = (path: string, name: string) =>
    (path.match(/\w+|\[]/g) ?? []).reduceRight<unknown>(
      (inner, key) => (key === "[]" ? [inner] : { [key]: inner }),
      name,
    );
  const objectsWith = (prefix: string) =>
    nameReference.flatMap(({ group, kind: target, fieldSpecs }) => {
      const name = prefix + target.toLowerCase();
      const referrers = fieldSpecs.map(({ kind, path }, index) => {
        const field = fields.findLast((one) => one.kind === kind && kustomizePath(one.path) === path);
        return objectOf(API_VERSION, kind, {
          metadata: { name: `${name}-${index}` },
          spec: valueAt(field?.path ?? "", name),
        });
      });
      return [objectOf(group === undefined ? "v1" : `${group}/v1`, target, { metadata: { name } }), ...referrers];
    });
  const built = await build(objectsWith(""), { base: COMPONENT, overlay: { namePrefix: "a-" } });
  for (const expected of objectsWith("a-")) expect(built).toContainEqual(expected);
});
