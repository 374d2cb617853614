/**
 * The control socket knows the commands and parameters that released programs and replicas send. Each request has one
 * invalid value, so that no command runs, and the refusal shows which parameter the node has checked.
 */
import { join } from "node:path";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { Client } from "undici";
import { expect, test } from "vitest";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { readRecord } from "./records.ts";

/** Deliberate differences, as the test reports them. Give the reason for each. */
const CHANGED: readonly string[] = [];

/** No recorded schema accepts it. */
const INVALID = [[null]];

interface Schema {
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly minimum?: number;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
}

/** A valid value, with only the required members. @param texts - candidates for strings */
function sampleOf(schema: Schema, texts: readonly string[]): unknown {
  const { anyOf, items, properties, required = [] } = schema;
  if (anyOf?.[0] !== undefined) return sampleOf(anyOf[0], texts);
  if (items !== undefined) return [sampleOf(items, texts)];
  if (properties !== undefined)
    return Object.fromEntries(required.map((name) => [name, sampleOf(properties[name]!, texts)]));
  const candidates = [...(schema.enum ?? []), schema.const, ...texts, schema.minimum ?? 1, true, {}];
  const sample = candidates.find((one) => one !== undefined && Value.Check(schema as TSchema, one));
  if (sample === undefined) throw new Error(`no sample for ${JSON.stringify(schema)}`);
  return sample;
}

test("knows the commands of the release, and their parameters", async () => {
  await using node = await startTestNode();
  const client = new Client("http://localhost", { socketPath: join(node.dataDir, "control.sock") });
  await using _closing = { [Symbol.asyncDispose]: () => client.close() };
  const refusalOf = async (name: string, parameters: unknown): Promise<string> => {
    const { body } = await client.request({ method: "POST", path: `/${name}`, body: JSON.stringify(parameters) });
    const { code = "accepted", message = "" } = (await body.json()) as { code?: string; message?: string };
    return `${code} ${message}`;
  };
  const texts = ["sample", "a".repeat(64), "a".repeat(16), node.url, "20200531120000", "fr"];
  const changes: string[] = [];
  for (const { name, parameters } of readRecord("socket")) {
    const whole = await refusalOf(name, INVALID);
    if (!whole.startsWith("BAD_PARAMETERS")) changes.push(`${name}: ${whole}`);
    const valid = sampleOf(parameters, texts) as object;
    for (const parameter of Object.keys(parameters.properties)) {
      const refusal = await refusalOf(name, { ...valid, [parameter]: INVALID });
      if (!new RegExp(`^BAD_PARAMETERS /${parameter}\\b`).test(refusal))
        changes.push(`${name} ${parameter}: ${refusal}`);
    }
  }
  expect(changes.filter((change) => !CHANGED.includes(change))).toEqual([]);
});
