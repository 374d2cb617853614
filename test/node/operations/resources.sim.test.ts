/** What all resources of the API have in common, shown with watches. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import { type AnyOperation, bindingOf } from "../../../node/src/operations/operation.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

let node: TestNode;
beforeAll(async () => {
  node = await startTestNode({ web: true });
});
afterAll(() => node[Symbol.asyncDispose]());

async function call(method: string, path: string, body?: object, headers: Record<string, string> = {}) {
  const response = await fetch(`${node.webUrl}/api/v1/${path}`, {
    method,
    headers: { authorization: `Bearer ${node.token}`, ...(body && { "content-type": "application/json" }), ...headers },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  const json = (text === "" ? {} : JSON.parse(text)) as Record<string, unknown>;
  return { status: response.status, etag: response.headers.get("etag") ?? "", json };
}

test("PUT is idempotent, and If-Match prevents a lost update", async () => {
  const first = await call("PUT", "watches/ferns", { query: "ferns" }, { "if-none-match": "*" });
  expect(first).toMatchObject({ status: 200, json: { name: "ferns", query: "ferns", owner: "user" } });
  expect(await call("PUT", "watches/ferns", { query: "ferns" })).toMatchObject({ status: 200, etag: first.etag });
  expect((await call("PUT", "watches/ferns", { query: "moss" }, { "if-none-match": "*" })).status).toBe(412);
  const ifRead = { "if-match": (await call("GET", "watches/ferns")).etag };
  const racing = await Promise.all(["a", "b", "c"].map((query) => call("PUT", "watches/ferns", { query }, ifRead)));
  expect(racing.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([200, 412, 412]);
  expect((await call("DELETE", "watches/ferns", undefined, ifRead)).json).toMatchObject({ code: "changed-meanwhile" });
  expect((await call("DELETE", "watches/ferns")).status).toBe(204);
  expect((await call("GET", "watches/ferns")).status).toBe(404);
});

test("changes of a peer take turns, whatever name they give it", async () => {
  const [path, addresses] = [`peers/${"d".repeat(64)}`, ["none"]];
  const ifRead = { "if-match": (await call("PUT", path, { addresses })).etag };
  const racing = await Promise.all(["a", "b", "c"].map((name) => call("PUT", path, { name, addresses }, ifRead)));
  expect(racing.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([200, 412, 412]);
  expect(racing.find(({ status }) => status === 200)?.etag).toBe((await call("GET", path)).etag);
});

test("a list has pages, which skip nothing when an entry is removed in between", async () => {
  for (const name of ["c", "a", "b"]) await sendNodeCommand(node.dataDir, "watch-save", { name, query: name });
  const { json } = await call("GET", "watches?limit=2");
  expect(json).toMatchObject({ watches: [{ name: "a" }, { name: "b" }], next: "b" });
  await call("DELETE", "watches/b");
  expect((await call("GET", "watches?limit=2&after=b")).json).toEqual({
    watches: [expect.objectContaining({ name: "c" })],
  });
});

test("collections are listed whole, or in pages", async () => {
  await call("PUT", "collections/atlas", { access: "Private" });
  const [atlas, first] = [
    { name: "atlas", access: "Private" },
    { name: "default", access: "Public" },
  ];
  expect((await call("GET", "collections")).json).toEqual({ collections: [first, atlas] });
  expect((await call("GET", "collections?limit=1")).json).toEqual({ collections: [atlas], next: "atlas" });
  expect((await call("GET", "collections?after=atlas")).json).toEqual({ collections: [first] });
});

const WHOLE_LISTS = Object.values<AnyOperation>(OPERATIONS).flatMap((operation) => {
  const { route = "", list } = bindingOf(operation) ?? {};
  return list?.isWholeByDefault ? route.replace("GET /api/v1/", "").replace(/:\w+/, "default") : [];
});

test.each(["collections", ...WHOLE_LISTS])("%s, which is whole by default, ignores an invalid limit", async (path) => {
  for (const limit of ["0", "-1", "5000", "all", ""])
    expect(await call("GET", `${path}?limit=${limit}`)).toEqual({ ...(await call("GET", path)), status: 200 });
});

test.each([
  ["GET", "audit-log?after=zzz", undefined, "/after"],
  ["GET", "watches?limit=true", undefined, "/limit"],
  ["GET", "watches?limit=1.5", undefined, "/limit"],
  ["PUT", "watches/x", { query: "x", pauseMinutes: -1 }, "/pauseMinutes"],
  ["PUT", "watches/x", { query: "x", pauseMinutes: null }, "/pauseMinutes"],
  ["PUT", "watches/x", { query: "x", colections: ["a"] }, "/colections"],
  ["PUT", "watches/x", { url: "ftp://example.org/" }, "/url"],
  ["PUT", "mirrors/x", { peer: "a".repeat(64), collection: "x", rules: { acces: "Private" } }, "/rules/acces"],
  ["POST", "crawls", { seed: "http://127.0.0.1:1/", limits: { page: 5 } }, "/limits/page"],
  ["POST", "operations/collection-set", { name: "default", fields: { holder: [] } }, "/fields/holder"],
  ["POST", "operations/watch-save?validate=true", { name: "x", query: "x" }, "/validate"],
  ["DELETE", "collections/x", { trash: true }, "/trash"],
  ["POST", "operations/file-list", { collection: "default", after: "0".repeat(64) }, "/after"],
  ["POST", "operations/watch-save", { query: "x" }, "/name"],
  ["POST", "operations/watch-save", { name: "x", query: "x", dryRun: true }, "/dryRun"],
])("%s %s with %j names the invalid field", async (method, path, body, field) => {
  expect(await call(method, path, body)).toMatchObject({ status: 400, json: { field } });
  expect((await call("GET", "watches/x")).status).toBe(404);
});

test("an invalid choice is refused with the valid ones", async () => {
  const { json } = await call("PUT", "collections/x", { access: "private" });
  expect(json["detail"]).toBe('/access: must be one of "Public", "Federation", "Private"');
});

test("an operation runs by its name, and only with a token", async () => {
  const watch = { name: "named", query: "ferns" };
  expect(await call("POST", "operations/watch-add", watch)).toMatchObject({ status: 200, json: { result: watch } });
  expect((await call("POST", "operations/watch-add", watch)).status).toBe(200);
  expect((await call("POST", "operations/watch-add", { ...watch, query: "moss" })).status).toBe(400);
  expect((await call("POST", "operations/constructor", {})).status).toBe(404);
  expect((await call("POST", "operations/watch-list", {}, { authorization: "Bearer wrong" })).status).toBe(401);
});
