import { describe, expect, it } from "vitest";
import { fieldsSet, NOT_IMPLEMENTED, notImplementedFields } from "./implemented.ts";
import type { KindDefinition } from "./kind.ts";
import { KINDS, type KindName } from "./kinds.ts";
import { type JsonSchema, walk } from "./schema/json-schema.ts";

describe.each(Object.keys(KINDS) as KindName[])("%s", (kind) => {
  it("lists only fields that exist", () => {
    const { spec }: KindDefinition = KINDS[kind];
    const paths = walk(spec as JsonSchema, "spec").map(({ path }) => path);
    const listed = NOT_IMPLEMENTED[kind].map((path) => path.replace(/=.*$/, ""));
    expect(paths).toEqual(expect.arrayContaining(listed));
  });

  it("names nothing for an empty spec", () => {
    expect(notImplementedFields(kind, {})).toEqual([]);
  });
});

it("names what a spec sets, and only that", () => {
  const spec = {
    replicas: 1,
    collections: [{ name: "a" }, { name: "b", embargo: "1h" }],
    updateStrategy: { type: "OnDelete", minReadySeconds: 10 },
  };
  const paths = ["spec.collections[].embargo", "spec.collections[].exclude", "spec.updateStrategy.minReadySeconds"];
  expect(fieldsSet(spec, paths)).toEqual(["spec.collections[1].embargo", "spec.updateStrategy.minReadySeconds"]);
});

it("names one value of a field whose others work", () => {
  expect(fieldsSet({ roles: ["store", "index"] }, ["spec.roles[]=index"])).toEqual(["spec.roles[1]=index"]);
});

it("does not name empty fields", () => {
  expect(fieldsSet({ crawl: [], trust: {}, search: null }, ["spec.crawl", "spec.trust", "spec.search"])).toEqual([]);
});

it.each([undefined, null, "text", 3, []])("treats %s as a spec that sets nothing", (spec) => {
  expect(notImplementedFields("FederationPeer", spec)).toEqual([]);
});
