/** The OpenAPI document still promises what that of the last release did. */
import { expect, test } from "vitest";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { breakingChanges, type OpenApiDocument, routesOf } from "./api-routes.ts";
import { readRecord } from "./records.ts";

/** Deliberate differences, as the test reports them. Give the reason for each. */
const CHANGED: readonly string[] = [
  // The release returned only hashes as cursors. Numbers were those of older ones.
  "GET /api/v1/collections/{name}/warcs query after: now has pattern:^[0-9a-f]{64}$",
  // The copies of such a holder no longer count at all. Its state is too-old.
  "GET /api/v1/collections/{collection}/copies 200 application/json holders[].state: lacks the value unverified",
];

test("has the routes of the release, and requires no new input", async () => {
  await using node = await startTestNode({ web: true });
  const response = await fetch(`${node.webUrl}/api/v1/openapi.json`);
  const changes = breakingChanges(readRecord("routes"), routesOf((await response.json()) as OpenApiDocument));
  expect(changes.filter((change) => !CHANGED.includes(change))).toEqual([]);
});

const TEXT = { type: "string" };
const object = (properties: object, required = Object.keys(properties)) => ({ type: "object", properties, required });
const BODY = object({ name: { ...TEXT, maxLength: 9 }, mode: { enum: ["a", "b"] } }, ["name"]);
const RESULT = object({ items: { type: "array", items: object({ id: TEXT }) } });

function routes({ body = BODY, result = RESULT, status = "200", path = "/a", parameters = [] as object[] }) {
  const content = (schema: object) => ({ content: { "application/json": { schema } } });
  const put = { parameters, requestBody: content(body), responses: { [status]: content(result) } };
  return routesOf({ paths: { [path]: { put } } } as OpenApiDocument);
}

const bodyWith = (members: object, required = ["name"]) => ({
  body: object({ ...BODY.properties, ...members }, required),
});
const itemOf = (items: object) => ({ result: object({ items: { type: "array", items } }) });

test.each([
  [{ path: "/b" }, "PUT /a: is missing"],
  [{ status: "201" }, "200: is missing"],
  [{ parameters: [{ name: "q", in: "query", required: true, schema: TEXT }] }, "query q: is new and required"],
  [bodyWith({ more: TEXT }, ["name", "more"]), "more: is new and required"],
  [bodyWith({}, ["name", "mode"]), "mode: is now required"],
  [bodyWith({ mode: { enum: ["a"] } }), "mode: lacks the value b"],
  [bodyWith({ name: { ...TEXT, maxLength: 8 } }), "name: now has maxLength:8"],
  [bodyWith({ name: { type: "integer" } }), "name: no longer takes string"],
  [itemOf(object({})), "items[].id: is missing"],
  [itemOf(object({ id: TEXT }, [])), "items[].id: is now optional"],
  [itemOf(object({ id: { anyOf: [TEXT, { type: "null" }] } })), "items[].id: can now be null"],
])("finds the breaking change %#", (change, expected) => {
  expect(breakingChanges(routes({}), routes(change))).toContainEqual(expect.stringContaining(expected));
});

test("allows optional input, wider limits and further members", () => {
  const wider = bodyWith({ name: TEXT, mode: { enum: ["a", "b", "c"] }, more: object({ id: TEXT }) });
  expect(breakingChanges(routes({}), routes({ ...wider, ...itemOf(object({ id: TEXT, more: TEXT })) }))).toEqual([]);
});
