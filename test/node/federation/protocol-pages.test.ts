/**
 * Real nodes send what the protocol reference shows. `npm run conformance:examples` regenerates the examples.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { messagesOf, readExamples } from "../../conformance/page-examples.ts";
import { recordExamples } from "../../conformance/record-examples.ts";
import { startVectorNodes } from "../../conformance/vector-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";

const PAGE = new URL("../../../docs/reference/protocol.md", import.meta.url);

test("nodes have the endpoints and send the messages that the pages show", async () => {
  await using nodes = await startVectorNodes({ a: await freePort(), b: await freePort() });

  const { json } = await nodes.client.call("/api/v1/openapi.json");
  expect(await toldEndpoints()).toEqual(endpointsOf(json as OpenApi));

  const recorded = await recordExamples(nodes);
  const shown = readExamples();
  expect([...recorded.keys()].toSorted()).toEqual([...shown.keys()].toSorted());
  for (const [name, text] of shown) expect(shapeOf(recorded.get(name) ?? ""), name).toEqual(shapeOf(text));
});

interface OpenApi {
  readonly paths: Readonly<Record<string, object>>;
}

function endpointsOf({ paths }: OpenApi): readonly string[] {
  const all = Object.entries(paths).filter(([path]) => path.startsWith(`${FEDERATION_PATH}/`));
  return all
    .flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} ${path.slice(FEDERATION_PATH.length)}`),
    )
    .map((endpoint) => endpoint.replace("{*}", "{url}"))
    .toSorted();
}

async function toldEndpoints(): Promise<readonly string[]> {
  const page = await readFile(PAGE, "utf8");
  return Array.from(page.matchAll(/^\| `([A-Z]+ \/[^`]+)`/gm), ([, endpoint = ""]) => endpoint).toSorted();
}

/** What stays the same with other ports, times and keys: first lines, names of headers, members of bodies with their types. */
function shapeOf(example: string): unknown {
  if (!example.includes("\nHTTP/1.1 ")) return example.startsWith("{") ? bodyShape(example) : "";
  return messagesOf(example).map(({ head, headers, body }) => [
    head.split("\n")[0],
    Object.keys(headers).toSorted(),
    bodyShape(body, withoutRecords),
  ]);
}

/** Messages have placeholders for the records that other examples show, but a node may sign a new one at any time. */
function withoutRecords(name: string, value: unknown): unknown {
  return name === "record" ? "" : value;
}

function bodyShape(body: string, reviver?: typeof withoutRecords): unknown {
  return /^[{[]/.test(body) ? typesIn(JSON.parse(body, reviver)) : "";
}

/** Optional members that appear once a node has suspected the other, as can happen on a busy machine. */
const OF_SUSPICIONS: ReadonlySet<string> = new Set(["suspicions", "incarnation"]);

function typesIn(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(typesIn);
  if (typeof value !== "object" || value === null) return typeof value;
  const members = Object.entries(value).filter(([name]) => !OF_SUSPICIONS.has(name));
  return Object.fromEntries(members.map(([name, one]) => [name, typesIn(one)]));
}
