/** Collections, their tags and their withdrawals as resources of the API. */
import { afterAll, beforeAll, expect, test } from "vitest";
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

async function as(role: "contributor" | "administrator", collection: string): Promise<Record<string, string>> {
  const name = `${role} of ${collection}`;
  const token = await sendNodeCommand(node.dataDir, "token-create", { name, role, collection, days: 1 });
  return { authorization: `Bearer ${token}` };
}

/** How often the audit log has a subject. */
async function logged(subject: string): Promise<number> {
  const { changes } = await sendNodeCommand(node.dataDir, "audit-list", { limit: 1_000 });
  return changes.filter((change) => change.subject.includes(subject)).length;
}

test("PUT creates a collection, can be repeated, and lifts no restriction by omission", async () => {
  const settings = { access: "Private", exclude: ["example.org/staff"], holders: [], description: { title: "Papers" } };
  const created = await call("PUT", "collections/papers", settings, { "if-none-match": "*" });
  expect(created).toMatchObject({ status: 200, json: { ...settings, name: "papers", owner: "user" } });
  expect(await call("PUT", "collections/papers", settings)).toEqual(created);
  expect(await call("GET", "collections/papers")).toEqual(created);
  expect(await logged("papers: Private, without example.org/staff")).toBe(1);

  const ifRead = { "if-match": created.etag };
  const changed = await call("PUT", "collections/papers", { embargoSeconds: 86_400 }, ifRead);
  expect(changed.json).toEqual({ ...created.json, embargoSeconds: 86_400 });
  expect((await call("PUT", "collections/papers", { access: "Public" }, ifRead)).status).toBe(412);
  const opened = await sendNodeCommand(node.dataDir, "collection-set", { name: "papers", access: "Federation" });
  expect(opened).toEqual({ ...changed.json, access: "Federation" });
  const lifted = { exclude: [], holders: "all" };
  expect((await call("PUT", "collections/papers", lifted)).json).toEqual({ ...opened, ...lifted });
});

test("DELETE can be repeated, and the name cannot be used again", async () => {
  const add = (access: "Public" | "Private") =>
    sendNodeCommand(node.dataDir, "collection-add", { name: "old", access });
  expect({ ...(await add("Private")), existed: true }).toEqual(await add("Private"));
  await expect(add("Public")).rejects.toThrow("exists already");
  for (const _ of [1, 2]) expect((await call("DELETE", "collections/old")).status).toBe(204);
  expect((await call("GET", "collections/old")).status).toBe(404);
  expect((await call("DELETE", "collections/never")).status).toBe(404);
  expect((await call("PUT", "collections/old", { access: "Public" })).json["detail"]).toContain("deleted collection");
});

test.each([
  ["search", { access: "Public" }, { status: 409, detail: expect.stringContaining("reserved") as string }],
  ["new", { access: "Private", custodians: ["a".repeat(64)] }, { status: 409, code: "operation-refused" }],
  ["new", { access: "Private", copies: { minCopies: 3, maxCopies: 1 } }, { status: 409, code: "operation-refused" }],
  ["new", {}, { status: 400, field: "/access" }],
  ["new", { access: "Public", exclude: ["two words"] }, { status: 400, field: "/exclude" }],
  ["new", { access: "Public", visibilityRules: ["hide *"] }, { status: 400, field: "/visibilityRules" }],
  ["new", { access: "Public", networks: ["1.2/8"] }, { status: 400, field: "/networks" }],
  ["new", { access: "Public", description: { isSilnt: true } }, { status: 400 }],
])("PUT of %s with %j creates nothing", async (name, body, problem) => {
  expect((await call("PUT", `collections/${name}`, body)).json).toMatchObject(problem);
  expect((await call("GET", `collections/${name}`)).status).toBe(404);
});

test("a token can do what its role can do in the browser", async () => {
  for (const name of ["own", "secret"]) await call("PUT", `collections/${name}`, { access: "Private" });
  const [contributor, administrator] = [await as("contributor", "own"), await as("administrator", "own")];
  const statuses = async (method: string, path: string, body?: object, headers = {}) => [
    (await call(method, `collections/${path}`, body, { ...contributor, ...headers })).status,
    (await call(method, `collections/${path}`, body, { ...administrator, ...headers })).status,
  ];
  expect(await statuses("GET", "own")).toEqual([403, 200]);
  expect(await statuses("PUT", "own", { access: "Federation" })).toEqual([403, 200]);
  expect(await statuses("PATCH", "own/description", { title: "Own" })).toEqual([200, 200]);
  expect(await statuses("PATCH", "own/description", { isSilent: true })).toEqual([403, 200]);
  expect(await statuses("PUT", "own", { access: "Public", description: { isFeatured: true } })).toEqual([403, 403]);
  expect(await statuses("DELETE", "own")).toEqual([403, 403]);
  // The response does not tell which names exist.
  for (const name of ["secret", "unused"])
    expect(await statuses("PUT", name, { access: "Public" }, { "if-none-match": "*" })).toEqual([403, 403]);
  const description = { title: "Own", isSilent: true };
  expect((await call("GET", "collections/own")).json).toMatchObject({ access: "Federation", description });

  const file = { collection: "own", hash: "a".repeat(64), erase: true, reason: "law", askPeers: true };
  expect((await call("POST", "operations/withdraw", file, administrator)).status).toBe(403);
  expect((await call("POST", "operations/withdraw", file)).json["code"]).toBe("blob-unknown");
  const unknown = await call("POST", "operations/withdraw", { ...file, collection: "unused" });
  expect(unknown.json["code"]).toBe("collection-unknown");
});

test("a withdrawn page has the same audit entry by command and by route", async () => {
  const page = { address: "http://example.org/ann", from: "2014", reason: "privacy" };
  const { id } = await sendNodeCommand(node.dataDir, "withdraw-page", { collection: "default", ...page });
  expect((await call("POST", "collections/default/withdrawn-pages", page)).json).toMatchObject({ id, captures: 0 });
  expect(await logged("http://example.org/ann from 2014: privacy")).toBe(2);
  const impossible = { collection: "default", ...page, from: "201435" };
  expect((await call("POST", "operations/withdraw-page", impossible)).status).toBe(400);
  const restore = () => call("DELETE", `collections/default/withdrawn-pages/${id}`);
  expect([(await restore()).status, (await restore()).json["code"]]).toEqual([204, "withdrawal-unknown"]);
});

test("tags, images and restores have routes", async () => {
  const url = "http://example.org/fern";
  const saved = await call("PUT", "collections/default/tags", { url, tags: [" plants", "plants", "by:Ann"] });
  expect(saved.json).toEqual({ tags: ["plants", "by: Ann"] });
  expect(await call("GET", `collections/default/tags?url=${url}`)).toEqual(saved);
  expect((await call("PUT", "collections/default/tags", { tags: [] })).json["field"]).toBe("/url");
  expect((await call("PUT", "collections/default/image", { image: btoa("<svg/>") })).json["field"]).toBe("/image");
  expect((await call("DELETE", "collections/default/image")).status).toBe(204);
  expect((await call("GET", "collection-restores")).json).toEqual({ restores: [] });
  expect((await call("POST", "collection-restores", { address: "not an address" })).status).toBe(409);
  expect((await call("DELETE", "collection-restores/default")).status).toBe(204);
  expect((await call("POST", "collections/default/reopen")).status).toBe(204);
  expect((await call("POST", "collections/never/reopen")).status).toBe(404);
});
