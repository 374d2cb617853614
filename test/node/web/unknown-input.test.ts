/** The archive's own API ignores no parameter and no field. The cases come from the routes that a running node has. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { TSchema } from "typebox";
import Value from "typebox/value";
import { afterAll, beforeAll, expect, test } from "vitest";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import type { AnyOperation } from "../../../node/src/operations/operation.ts";
import type { createApp } from "../../../node/src/web/app.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: unknown;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
}

interface AddedRoute {
  readonly method: unknown;
  readonly url: string;
  readonly schema?: { readonly body?: unknown };
}

interface Route {
  readonly method: string;
  readonly path: string;
  readonly body: Schema | undefined;
  readonly takesFile: boolean;
}

const TEXTS = ["default", "a".repeat(64), "https://sample.example/"];
const routes = new Map<string, Route>();
let node: TestNode;

function noteRoute({ method, url, schema }: AddedRoute): void {
  // A route with several methods only refuses them.
  if (typeof method !== "string" || !/^\/api\/(?!v1\/(federation|members)\/)/.test(url)) return;
  const path = url.replace("/operations/:name", "/operations/status").replaceAll(/:\w+/g, "default");
  // The unfinished uploads follow tus.
  const takesFile = "consumes" in (schema ?? {}) || url.includes("/uploads");
  routes.set(`${method} ${url}`, { method, path, body: schema?.body as Schema | undefined, takesFile });
}

beforeAll(async () => {
  const watch = (message: unknown): void =>
    void (message as { readonly fastify: ReturnType<typeof createApp> }).fastify.addHook("onRoute", noteRoute);
  subscribe("fastify.initialization", watch);
  node = await startTestNode({ web: true });
  // The routes for users are added at the first request.
  await send("GET", "/api/v1/collections");
  unsubscribe("fastify.initialization", watch);
}, 120_000);
afterAll(() => node[Symbol.asyncDispose]());

async function send(method: string, path: string, body?: unknown, type = "application/json") {
  const headers = {
    authorization: `Bearer ${node.token}`,
    "tus-resumable": "1.0.0",
    ...(body !== undefined && { "content-type": type }),
  };
  const response = await fetch(`${node.webUrl}${path}`, {
    method,
    headers,
    body: typeof body === "string" && type !== "application/json" ? body : JSON.stringify(body),
  });
  const text = await response.text();
  return { status: response.status, ...(response.status === 400 && text !== "" && (JSON.parse(text) as object)) };
}

const refusalOf = (field: string) => ({
  status: 400,
  field,
  detail: expect.stringContaining(`${field}: is unknown`) as string,
});

/** A valid value, as far as it can be guessed. That decides which member of a union applies. */
function sample(schema: Schema): unknown {
  const { properties, required = [] } = schema;
  if (properties !== undefined)
    return Object.fromEntries(required.map((name) => [name, sample(properties[name] ?? {})]));
  const guesses = [...TEXTS, [], 1];
  return guesses.find((guess) => Value.Check(schema as TSchema, guess)) ?? validOrNull(schema);
}

function validOrNull(schema: Schema): unknown {
  try {
    return Value.Create(schema as TSchema);
  } catch {
    return null;
  }
}

function validBody({ method, body, takesFile }: Route): [body: unknown, type?: string] {
  return takesFile && method === "PATCH" ? ["", "application/offset+octet-stream"] : [body && sample(body)];
}

/** For each object that the schema declares, at any depth: a value with a misspelt member there, and its pointer. */
function misspellings(schema: Schema): readonly (readonly [pointer: string, value: unknown])[] {
  const { anyOf, items, properties } = schema;
  if (anyOf !== undefined) return anyOf.flatMap(misspellings);
  if (items !== undefined) return misspellings(items).map(([pointer, value]) => [`/0${pointer}`, [value]]);
  if (properties === undefined || schema.additionalProperties === true) return [];
  const valid = sample(schema) as object;
  const nested = Object.entries(properties).flatMap(([name, member]) =>
    misspellings(member).map(([pointer, value]) => [`/${name}${pointer}`, { ...valid, [name]: value }] as const),
  );
  return [["/misspelt", { ...valid, misspelt: true }], ...nested];
}

test("every route refuses an unknown parameter, except the one for OAI-PMH", async () => {
  expect(routes.size).toBeGreaterThan(250);
  for (const [name, route] of routes) {
    const { method, path } = route;
    const response = await send(method, `${path}?misspelt=true`, ...validBody(route));
    if (path.endsWith("/sites.xml")) expect.soft(response.status, name).not.toBe(400);
    else expect.soft(response, name).toMatchObject(method === "HEAD" ? { status: 400 } : refusalOf("/misspelt"));
  }
});

test.each(["/search.csv", "/search.warc.gz"])("%s refuses a misspelt restriction", async (path) => {
  const statusOf = async (query: string) => (await fetch(`${node.webUrl}${path}?q=fern&${query}`)).status;
  expect(await statusOf("scope=local&collection=default&from=2020&sort=newest&collapse=none")).toBe(200);
  expect([await statusOf("scpoe=local"), await statusOf("colection=default")]).toEqual([400, 400]);
});

test("every route refuses an unknown field of its body, at any depth", async () => {
  const withBody = [...routes].filter(([, { method, takesFile }]) => !["GET", "HEAD"].includes(method) && !takesFile);
  for (const [name, { method, path, body }] of withBody) {
    // `fetch` sends JSON as plain text unless it is given the type.
    expect.soft([400, 415], name).toContain((await send(method, path, { misspelt: true }, "text/plain")).status);
    // `curl -d` sends a form.
    const form = await send(method, path, "misspelt=true", "application/x-www-form-urlencoded");
    expect.soft([400, 415], name).toContain(form.status);
    expect.soft((await send(method, path, { misspelt: true })).status, name).toBe(400);
    for (const [pointer, value] of misspellings(body ?? {}))
      expect.soft(await send(method, path, value), name).toMatchObject(refusalOf(pointer));
  }
});

test("every operation refuses an unknown field at any depth, by its name and from a command", async () => {
  for (const [name, { input }] of Object.entries<AnyOperation>(OPERATIONS)) {
    for (const [pointer, value] of misspellings(input as Schema)) {
      expect.soft(await send("POST", `/api/v1/operations/${name}`, value), name).toMatchObject(refusalOf(pointer));
      const command = sendNodeCommand(node.dataDir, name as never, value as never);
      await expect.soft(command, name).rejects.toThrow(`${pointer}: is unknown`);
    }
  }
});

test("the only object that a schema leaves open, the location of a source, is checked too", async () => {
  const isOpen = ([, { input }]: [string, AnyOperation]) =>
    JSON.stringify(input).includes('"additionalProperties":true');
  expect(Object.entries<AnyOperation>(OPERATIONS).filter(isOpen)).toMatchObject([["source-add", {}]]);
  const source = { collection: "default", from: { folder: node.dataDir, misspelt: true } };
  expect(await send("PUT", "/api/v1/sources/one", source)).toMatchObject(refusalOf("/from/misspelt"));
});

test("a misspelt or misplaced selection exports nothing", async () => {
  expect(await send("GET", "/api/v1/collections/default/wacz?stie=example.org")).toMatchObject(refusalOf("/stie"));
  const period = { rows: "captures", collections: ["default"], from: "2020" };
  expect(await send("POST", "/api/v1/operations/export-start", period)).toMatchObject({ status: 400, field: "/from" });
});

test("a search in an empty list of collections is refused", async () => {
  const search = { q: "word", collection: [], limit: 10, offset: 0 };
  await expect(sendNodeCommand(node.dataDir, "search", search as never)).rejects.toThrow(/collection/);
  await expect(
    sendNodeCommand(node.dataDir, "search", { ...search, collection: ["default"] } as never),
  ).resolves.toBeDefined();
});

test.each([
  "/?misspelt=true",
  "/default/cdx?url=example.org&misspelt=true",
  "/cdx/search/cdx?url=example.org&misspelt=true",
  "/wayback/available?url=example.org&misspelt=true",
  "/api/v1/federation/collections?misspelt=true",
])("%s is outside of that API, and is answered", async (path) => {
  await using archive = new NodeArchive(node);
  expect((await archive.get(path)).status).toBe(200);
});

test("an export from an empty list of collections is refused", async () => {
  const start = (more: object) => send("POST", "/api/v1/operations/export-start", { rows: "captures", ...more });
  for (const search of [{ q: "word" }, {}])
    expect(await start({ ...search, collections: [] })).toMatchObject({ status: 400, field: "/collections" });
  await expect(sendNodeCommand(node.dataDir, "export-start", { rows: "captures", q: "word" })).resolves.toBeDefined();
});
