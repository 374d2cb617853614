/** What this version writes is read with the schemas of the last release: old and new run side by side during an upgrade. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { expect, test } from "vitest";
import {
  NODE_CONFIG_SAMPLE,
  SAMPLE_DOCUMENTS,
  SAMPLE_STATUS,
} from "../../../test/testkit/operator/contract-samples.ts";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { AdminStatusSchema } from "./admin/admin-api.ts";
import { NodeConfigSchema } from "./config/config-schema.ts";
import { DOCUMENTS } from "./documents/sequenced-documents.ts";

type Released = Readonly<Record<"config" | "trust" | "federation" | "adminStatus", TSchema>>;
const RECORDED = join(import.meta.dirname, `../../released/contract-${LAST_RELEASE}.json`);
const RELEASED = JSON.parse(readFileSync(RECORDED, "utf8")) as Released;

test.each([
  ["config", NODE_CONFIG_SAMPLE, NodeConfigSchema],
  ["trust", SAMPLE_DOCUMENTS.trust, DOCUMENTS.trust.schema],
  ["federation", SAMPLE_DOCUMENTS.federation, DOCUMENTS.federation.schema],
  ["adminStatus", SAMPLE_STATUS, AdminStatusSchema],
] as const)("today's fullest %s is read by this version and by the release", (name, sample, schema) => {
  expect(Value.Errors(schema, sample)).toEqual([]);
  expect(Value.Errors(RELEASED[name], sample)).toEqual([]);
});

test("settings of a newer operator do not stop a node of this version", () => {
  const newer = {
    ...NODE_CONFIG_SAMPLE,
    later: { deep: [1] },
    listen: { ...NODE_CONFIG_SAMPLE.listen, quic: "0.0.0.0:1" },
  };
  expect(Value.Check(NodeConfigSchema, newer)).toBe(true);
  for (const name of ["trust", "federation"] as const) {
    expect(Value.Check(DOCUMENTS[name].schema, { ...SAMPLE_DOCUMENTS[name], later: true })).toBe(true);
  }
});

test("a status without the newer fields is still valid", () => {
  expect(Value.Errors(AdminStatusSchema, SAMPLE_STATUS)).toEqual([]);
});
