/** What the API server must find in each manifest beside the fields: golden values, so that a loss is seen. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { generatedFiles } from "../scripts/generated-files.ts";
import { KINDS, type KindName } from "./kinds.ts";
import type { CustomResourceDefinition } from "./manifest.ts";
import { walk } from "./schema/json-schema.ts";

const root = join(import.meta.dirname, "../..");
/** The API server's limit for all annotations of an object. */
const ANNOTATIONS_BYTES = 256 * 1_024;
/** For the labels and annotations that the chart and GitOps tools add. */
const ROOM_FOR_METADATA_BYTES = 4 * 1_024;
const GENERATED = generatedFiles({ release: false });

it.each(Object.keys(GENERATED))("%s matches what the schemas generate", (path) => {
  expect(readFileSync(join(root, path), "utf8")).toBe(GENERATED[path]);
});

const parsed: Partial<Record<KindName, CustomResourceDefinition>> = {};

function manifest(kind: KindName): CustomResourceDefinition {
  const text = readFileSync(join(root, "crds", `${KINDS[kind].plural}.yaml`), "utf8");
  parsed[kind] ??= parse(text) as CustomResourceDefinition;
  return parsed[kind];
}

const versionOf = (kind: KindName) => manifest(kind).spec.versions[0];

/** `path keyword=value` of every list and map type below spec and status. */
function mergeKeys(kind: KindName): string[] {
  const schema = versionOf(kind)?.schema.openAPIV3Schema ?? {};
  return walk(schema)
    .filter(({ path }) => !path.includes("elector.") && !path.includes("status.conditions[]"))
    .flatMap(({ path, schema: at }) => {
      const keys = at["x-kubernetes-list-map-keys"] as readonly string[] | undefined;
      const list = at["x-kubernetes-list-type"] as string | undefined;
      const shown = list === "map" ? `map by ${keys?.join()}` : list;
      return shown === undefined ? [] : [`${path} ${shown}`];
    });
}

describe.each(Object.keys(KINDS) as KindName[])("%s", (kind) => {
  it("has a status subresource and the expected scope and names", () => {
    const { spec, metadata } = manifest(kind);
    expect(metadata.name).toBe(`${KINDS[kind].plural}.archivestream.io`);
    expect(spec.scope).toBe("Namespaced");
    expect(spec.names.categories).toEqual(["archivestream"]);
    expect(spec.versions).toHaveLength(1);
    expect(versionOf(kind)?.subresources.status).toEqual({});
  });

  it("fits into the annotation of a client-side apply", () => {
    // kubectl escapes these characters.
    const applied = JSON.stringify(manifest(kind)).replaceAll(/[<>&]/g, "\\u0000");
    expect(Buffer.byteLength(applied)).toBeLessThan(ANNOTATIONS_BYTES - ROOM_FOR_METADATA_BYTES);
  });

  it("has no rule that reads a whole quantity, which costs too much for Kubernetes 1.32", () => {
    const rules = walk(versionOf(kind)?.schema.openAPIV3Schema ?? {})
      .filter(({ schema }) => schema["x-kubernetes-int-or-string"] === true)
      .flatMap(({ schema }) => (schema["x-kubernetes-validations"] ?? []) as readonly { rule: string }[]);
    expect(rules.filter(({ rule }) => /string\(self\)|\.(matches|contains|find)\(/.test(rule))).toEqual([]);
  });

  it("merges conditions by type", () => {
    expect(mergeKeys(kind)).toContain(".status.conditions map by type");
  });

  it("merges lists as before", () => {
    expect(mergeKeys(kind).join("\n")).toMatchSnapshot();
  });
});

it("ArchiveNode can be scaled", () => {
  expect(versionOf("ArchiveNode")?.subresources.scale).toEqual({
    specReplicasPath: ".spec.replicas",
    statusReplicasPath: ".status.replicas",
    labelSelectorPath: ".status.selector",
  });
});

it.each([
  [
    "ArchiveNode",
    ["anode"],
    ["Ready", "Replicas", "Version", "Peers", "Trust", "Primary", "Age", "Copies", "Transfer", "Size", "LastBackup"],
    ["NodeID", "Endpoint", "CertExpiry", "Suspended", "Reason", "Wave", "Rollout"],
  ],
  [
    "FederationPeer",
    ["fpeer"],
    [
      "Peer",
      "Origin",
      "Admission",
      "Address",
      "Ready",
      "Reachable",
      "Route",
      "Connected",
      "Matched",
      "Version",
      "Since",
      "Age",
    ],
    ["NodeID", "Suspended", "Reason"],
  ],
  [
    "SyncPolicy",
    ["spol"],
    [
      "Ready",
      "Nodes",
      "Peers",
      "Direction",
      "Schedule",
      "Interval",
      "LastRun",
      "Suspended",
      "Age",
      "Mirror",
      "Transfer",
    ],
    ["Reason"],
  ],
  ["Crawl", [], ["Phase", "Pages", "Bytes", "Failures", "NextRun", "Age"], ["Sites", "Owner", "Schedule", "Reason"]],
  [
    "FederationGroup",
    ["fgroup"],
    ["Archive", "Ready", "State", "Members", "Space", "Collections", "AtRisk", "Age"],
    ["Coordinator", "Reason"],
  ],
  [
    "ArchiveCollection",
    ["acol"],
    ["Archive", "Access", "Ready", "Files", "Size", "Copies", "Problems", "Age"],
    ["Collection", "Group", "Reason"],
  ],
] as const)("%s: kubectl get shows the documented columns", (kind, shortNames, always, wide) => {
  const columns = (versionOf(kind)?.additionalPrinterColumns ?? []) as { name: string; priority?: number }[];
  expect(manifest(kind).spec.names.shortNames).toEqual(shortNames);
  expect(columns.filter(({ priority }) => priority === undefined).map(({ name }) => name)).toEqual(always);
  expect(columns.filter(({ priority }) => priority === 1).map(({ name }) => name)).toEqual(wide);
});
