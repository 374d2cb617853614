/**
 * Every operation against every role, by its name and by its REST route. The cases are generated from the declarations.
 *
 * @module-tag system
 */
import type { TObject, TSchema } from "typebox";
import Value from "typebox/value";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ROLES, type Role } from "../../../node/src/archive/caller.ts";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import { type AnyOperation, bindingOf } from "../../../node/src/operations/operation.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

interface User {
  readonly role?: Role;
  readonly collection?: string;
  token?: string;
}

const [TARGET, OTHER] = ["target", "other"];
const USERS: readonly User[] = [
  {},
  ...ROLES.flatMap((role) => [{ role, collection: OTHER }, { role, collection: TARGET }, { role }]),
];
/** None of them names anything that exists. Nothing listens at port 1. */
const TEXTS = [
  "sample",
  "a".repeat(64),
  "a".repeat(16),
  "https://127.0.0.1:1/",
  "20200101000000",
  "sample.example",
  "fr",
];
/** The removal of the target comes last. */
const ALL = Object.entries<AnyOperation>(OPERATIONS).toSorted(
  ([a], [b]) => Number(a === "collection-remove") - Number(b === "collection-remove"),
);

let node: TestNode;
beforeAll(async () => {
  node = await startTestNode({ web: true });
  for (const name of [TARGET, OTHER])
    await sendNodeCommand(node.dataDir, "collection-add", { name, access: "Private" });
  for (const user of USERS) {
    const { role, collection } = user;
    if (role === undefined) continue;
    const wanted = { name: `${role} of ${collection}`, role, days: 1, ...(collection && { collection }) };
    user.token = await sendNodeCommand(node.dataDir, "token-create", wanted);
  }
});
afterAll(() => node[Symbol.asyncDispose]());

/** The smallest valid value. */
function sampleOf(schema: TSchema): unknown {
  const { type, anyOf, required = [], properties, items, minItems = 0 } = schema as Record<string, never>;
  if (anyOf !== undefined) return sampleOf(anyOf[0]);
  if (type === "object")
    return Object.fromEntries(required.map((name: string) => [name, sampleOf(properties?.[name] ?? {})]));
  if (type === "array") return Array.from({ length: minItems }, () => sampleOf(items ?? {}));
  return (type === "string" && TEXTS.find((text) => Value.Check(schema, text))) || Value.Create(schema);
}

function inputOf({ input, in: field }: AnyOperation): Record<string, unknown> {
  const named = field !== undefined && field !== "any-collection" && { [field]: TARGET };
  return { ...(sampleOf(input as TObject) as object), ...named };
}

async function send({ token }: User, method: string, path: string, body?: object) {
  const headers = {
    ...(token && { authorization: `Bearer ${token}` }),
    ...(body && { "content-type": "application/json" }),
  };
  const response = await fetch(`${node.webUrl}${path}`, {
    method,
    headers,
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return {
    status: response.status,
    ...((text === "" ? {} : JSON.parse(text)) as { code?: string; result?: unknown }),
    text,
  };
}

function byRoute(user: User, operation: AnyOperation) {
  const { route = "", params = {} } = bindingOf(operation) ?? {};
  const [method = "", pattern = ""] = route.split(" ");
  const input = inputOf(operation);
  const path = pattern.replaceAll(/:(\w+)/g, (_all, param: string) => {
    const field = params[param] ?? param;
    const value = (input[field] ?? sampleOf((operation.input as TObject).properties[field] ?? {})) as string;
    delete input[field];
    return encodeURIComponent(value);
  });
  if (method !== "GET" && method !== "DELETE") return send(user, method, path, input);
  return send(user, method, `${path}?${new URLSearchParams(input as Record<string, string>).toString()}`);
}

function mayRun({ role, collection }: User, operation: AnyOperation): boolean {
  if (role === undefined || operation.localOnly === true) return false;
  if (ROLES.indexOf(role) < ROLES.indexOf(operation.role)) return false;
  if (collection === undefined || operation.in === "any-collection") return true;
  return operation.in !== undefined && collection === TARGET;
}

const auditLog = async () => (await sendNodeCommand(node.dataDir, "audit-list", { limit: 1 })).changes;

test.each(ALL)("%s refuses everybody without its role, and changes nothing for them", async (name, operation) => {
  const before = await auditLog();
  for (const user of USERS.filter((one) => !mayRun(one, operation))) {
    const responses = [await send(user, "POST", `/api/v1/operations/${name}`, inputOf(operation))];
    if (operation.preview !== undefined)
      responses.push(await send(user, "POST", `/api/v1/operations/${name}.preview`, inputOf(operation)));
    if (operation.http !== undefined) responses.push(await byRoute(user, operation));
    // A private collection is unknown to those who may not read it.
    for (const { code, text } of responses)
      expect(code, `${user.role} of ${user.collection}: ${text}`).toMatch(
        /^(auth-required|role-too-low|local-only|collection-unknown)$/,
      );
  }
  expect(await auditLog()).toEqual(before);
});

test.each(ALL.filter(([, { localOnly }]) => localOnly !== true))(
  "%s admits an administrator, and responds as it declares",
  async (name, operation) => {
    const { status, result, text } = await send(
      { token: node.token },
      "POST",
      `/api/v1/operations/${name}`,
      inputOf(operation),
    );
    expect([401, 500], text).not.toContain(status);
    expect(text).not.toMatch(/"code":"(role-too-low|local-only)"/);
    expect(status === 200 ? Value.Errors(operation.output, result) : []).toEqual([]);
  },
);

test.each(
  ALL.flatMap(([name, operation]) =>
    Array.isArray(operation.localOnly) ? operation.localOnly.map((field: string) => ({ name, field, operation })) : [],
  ),
)("$name refuses $field over HTTP", async ({ name, field, operation }) => {
  const input = { ...inputOf(operation), [field]: sampleOf((operation.input as TObject).properties[field] ?? {}) };
  const { code, text } = await send({ token: node.token }, "POST", `/api/v1/operations/${name}`, input);
  expect(code, text).toBe("local-only");
});

test.each(
  // That import creates its collection.
  ALL.filter(
    ([name, { input, audit }]) =>
      name !== "unknown-files-import" && audit !== "read-only" && "collection" in (input as TObject).properties,
  ),
)("%s does not accept a mistyped collection", async (name, operation) => {
  const input = { ...inputOf(operation), collection: "mistyped" };
  const { status, text } = await send({ token: node.token }, "POST", `/api/v1/operations/${name}`, input);
  expect(Math.floor(status / 100), text).toBe(4);
});
