/** values.yaml and its schema name the same settings, and a wrong one is refused with its name. */
import { readdir, readFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { ArchiveDefaultsSchema } from "../../crds/src/index.ts";
import { renderText } from "../../test/testkit/api-server/chart.ts";
import { LAST_RELEASE } from "../../tools/cluster/releases.mjs";

type Tree = Readonly<Record<string, unknown>>;
interface Schema {
  readonly type?: string;
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | object;
}

const CHART = new URL("../archive-operator/", import.meta.url);
const read = (name: string) => readFile(new URL(name, CHART), "utf8");
const schema = async () => JSON.parse(await read("values.schema.json")) as Schema;

function isTree(value: unknown): value is Tree {
  return typeof value === "object" && value !== null && !Array.isArray(value) && Object.keys(value).length > 0;
}

function leaves(tree: Tree, prefix = ""): string[] {
  return Object.entries(tree).flatMap(([key, value]) =>
    isTree(value) ? leaves(value, `${prefix}${key}.`) : [`${prefix}${key}`],
  );
}

/** Paths of the schema's leaves: everything except objects with named properties. */
function schemaLeaves({ properties = {} }: Schema, prefix = ""): string[] {
  return Object.entries(properties).flatMap(([key, value]) =>
    value.properties === undefined ? [`${prefix}${key}`] : schemaLeaves(value, `${prefix}${key}.`),
  );
}

it("the schema has every value, and only `global` beside them", async () => {
  const known = leaves(parse(await read("values.yaml")) as Tree);
  const described = schemaLeaves(await schema());
  // Maps of quantities are one leaf for the schema and several for the defaults.
  const covered = (name: string) => described.some((path) => name === path || name.startsWith(`${path}.`));
  expect(known.filter((name) => !covered(name))).toEqual([]);
  const used = (path: string) => known.some((name) => name === path || name.startsWith(`${path}.`));
  expect(described.filter((path) => !used(path))).toEqual(["global"]);
});

it("every value that a released chart lacked has its default where `helm upgrade --reuse-values` finds it", async () => {
  const at = (tree: unknown, path: string) =>
    path.split(".").reduce<unknown>((found, key) => (found as Tree | undefined)?.[key], tree);
  const template = await read("templates/_added-values.tpl");
  const [, added = ""] = /define "archive-operator\.addedValues" -\}\}\n(.*?)\{\{- end/s.exec(template) ?? [];
  const [now, released] = [await read("values.yaml"), await read(`../released/values-${LAST_RELEASE}.yaml`)].map(
    (text) => parse(text) as Tree,
  ) as [Tree, Tree];
  const lacks = (path: string) => at(released, path) === undefined;
  // An installation that has always reused its values also lacks those that were added before the release.
  const later = leaves(now).filter((path) => lacks(path) || at(parse(added), path) !== undefined);
  expect(later).toContain("upgrade.archivesAtOnce");
  for (const path of later) expect([path, at(parse(added), path)]).toEqual([path, at(now, path)]);
});

it("the defaults of archives have the fields of an ArchiveNode", async () => {
  const chart = await schema();
  const fieldsOf = (at: Schema, path: string): string[] => {
    const { properties = {}, items } = chart.$defs?.[at.$ref?.split("/").at(-1) ?? ""] ?? at;
    if (items !== undefined) return fieldsOf(items, `${path}[]`);
    return [path, ...Object.entries(properties).flatMap(([name, field]) => fieldsOf(field, `${path}.${name}`))].sort();
  };
  expect(fieldsOf(chart.properties?.["archiveDefaults"] ?? {}, "")).toEqual(
    // A claim belongs to one namespace, so the operator refuses it as a default.
    fieldsOf(ArchiveDefaultsSchema as Schema, "").filter((path) => !path.startsWith(".backup.volume")),
  );
});

it("every template begins by filling in such values", async () => {
  const names = (await readdir(new URL("templates/", CHART))).filter((name) => !name.startsWith("_"));
  const texts = await Promise.all(names.map((name) => read(`templates/${name}`)));
  const first = '{{- include "archive-operator.addValues" . }}\n';
  expect(names.filter((_name, index) => texts[index]?.startsWith(first) !== true)).toEqual([]);
});

it("every object of the schema rejects unknown keys", async () => {
  const open: string[] = [];
  const walk = (node: Schema, path: string) => {
    if (node.properties !== undefined && node.additionalProperties !== false) open.push(path);
    for (const [key, child] of Object.entries(node.properties ?? {})) walk(child, `${path}.${key}`);
  };
  walk(await schema(), "");
  expect(open).toEqual([]);
});

it.each([
  ["metrics.secured.enabled=true", "secured"],
  ["metrics.secure.cert=x", "cert"],
  ["resources.limit.memory=1Gi", "limit"],
  ["admissionPolicies.operators={a}", "operators"],
  ["admissionPolicies.otherOperators={not allowed}", "otherOperators"],
  ["tolerations[0].keys=x", "keys"],
  ["archiveDefaults.storage.size=50GB", "size"],
  ["archiveDefaults.backup.schedule=@daily", "destinationRef"],
  ["archiveDefaults.login.clientId=a", "clientId"],
  ["upgrade.waitingTime=soon", "waitingTime"],
  ["crds.keep=maybe", "keep"],
  ["networkPolicy.apiServerPorts={https}", "apiServerPorts"],
  ["networkPolicy.apiServerPorts={70000}", "apiServerPorts"],
  ["nodeSelector.disk=5", "disk"],
])("%s is rejected with its name", async (value, named) => {
  const failure = String(await renderText(value).catch((error: unknown) => error));
  expect(failure).toContain("values don't meet the specifications of the schema");
  expect(failure).toContain(named);
});
