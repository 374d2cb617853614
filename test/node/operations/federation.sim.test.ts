/** Two archives connect, copy and mirror through the API alone. The tests build on each other. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 20_000 };
const STRANGER = "d".repeat(64);
const nodes = new AsyncDisposableStack();
let here: TestNode;
let there: TestNode;
let person: Awaited<ReturnType<typeof logIn>>;
beforeAll(async () => {
  here = nodes.use(await startTestNode({ web: true }));
  there = nodes.use(await startTestNode({ web: true }));
  person = await logIn(here);
});
afterAll(() => nodes.disposeAsync());

async function callAt(node: TestNode, method: string, path: string, body?: object, headers: object = {}) {
  const response = await fetch(`${node.webUrl}/api/v1/${path}`, {
    method,
    headers: { authorization: `Bearer ${node.token}`, ...(body && { "content-type": "application/json" }), ...headers },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  const json = (text === "" ? {} : JSON.parse(text)) as Record<string, unknown>;
  return { status: response.status, etag: response.headers.get("etag") ?? "", json };
}
const call = (method: string, path: string, body?: object, headers?: object) =>
  callAt(here, method, path, body, headers);

/** Waits for a line of the audit log that has all these texts. */
async function logged(...texts: readonly string[]): Promise<void> {
  const isLogged = async () =>
    (await person.get("/changes.csv")).text.split("\n").some((line) => texts.every((text) => line.includes(text)));
  await waitUntil(`the entry ${texts.join(" ")}`, isLogged, SOON);
}

test("a peer is saved, replaced, blocked and removed", async () => {
  const path = `peers/${STRANGER}`;
  const peer = { name: "Town", addresses: ["none"], region: "north", weight: 7 };
  const first = await call("PUT", path, peer);
  expect(first).toMatchObject({ status: 200, json: { ...peer, admission: "approved", owner: "user" } });
  expect(await call("PUT", path, peer)).toMatchObject({ status: 200, etag: first.etag });
  const ifRead = { "if-match": (await call("GET", path)).etag };
  expect((await call("PUT", path, { name: "Town", addresses: ["none"] }, ifRead)).json).not.toHaveProperty("weight");
  expect((await call("PUT", path, peer, ifRead)).status).toBe(412);
  expect(await call("PUT", path, { addresses: ["town"] })).toMatchObject({ json: { field: "/addresses/0" } });
  expect((await call("PUT", `peers/${here.nodeId}`, peer)).status).toBe(409);

  for (const method of ["PUT", "PUT", "DELETE", "PUT"]) expect((await call(method, `${path}/block`)).status).toBe(204);
  expect((await call("GET", "peers")).json).toMatchObject({ peers: [{ node_id: STRANGER, admission: "blocked" }] });
  expect((await call("PUT", path, peer)).json).toMatchObject({ code: "operation-refused" });
  expect((await call("POST", `${path}/approval`)).status).toBe(204);
  await sendNodeCommand(here.dataDir, "peer-remove", { nodeId: STRANGER });
  for (const [method, rest] of [
    ["GET", ""],
    ["DELETE", ""],
    ["POST", "/check"],
    ["GET", "/offers"],
  ] as const)
    expect((await call(method, `${path}${rest}`)).status).toBe(404);
  await logged("trust-peer", `“Town” ${STRANGER} at none`);
  await logged("remove-peer", `“Town” ${STRANGER}`);
});

test("an invitation connects the archives", async () => {
  const { status, json: issued } = await callAt(there, "POST", "invitations", {});
  expect(status).toBe(201);
  expect((await call("POST", "invitations/accept", { text: issued["text"] })).json).toMatchObject({ connected: true });
  const { json: listed } = await callAt(there, "GET", "invitations");
  expect(listed).toMatchObject({ invitations: [{ id: issued["id"], state: "used" }] });
  expect(JSON.stringify(listed)).not.toContain(issued["text"]);
  expect((await call("POST", `peers/${there.nodeId}/check`)).json).toMatchObject({ ok: true });
  expect((await call("GET", "peers/self")).json).toMatchObject({ node_id: here.nodeId });
});

test("a policy is saved, replaced and removed, and keeps its age", async () => {
  const first = await call("PUT", "policies/all", { intervalSeconds: 600, priority: 3 });
  expect(await call("PUT", "policies/all", { intervalSeconds: 600, priority: 3 })).toEqual(first);
  const { createdMs } = first.json["policy"] as { readonly createdMs: number };
  await call("PUT", "policies/all", { intervalSeconds: 900, createdMs: 1 });
  const policy = { name: "all", intervalSeconds: 900, createdMs };
  expect((await call("GET", "policies")).json).toEqual({ policies: [{ policy, owner: "user" }] });
  expect((await call("GET", "policy-progress")).json).toMatchObject({ progress: [{ name: "all" }] });
  expect(await call("PUT", "policies/all", { schedule: "often" })).toMatchObject({ json: { field: "/schedule" } });
  const ofOperator = await call("POST", "operations/policy-add", { name: "other", intervalSeconds: 600, uid: "1" });
  expect(ofOperator.json).toMatchObject({ code: "local-only" });
  expect((await call("DELETE", "policies/all")).status).toBe(204);
  expect((await call("GET", "policies/all")).status).toBe(404);
  await logged("remove-policy", "all");
});

test("a policy can take copies, but cannot take files as this archive's own", async () => {
  const saved = await call("PUT", "policies/copies", { intervalSeconds: 600, includeCopies: true });
  expect(saved.json).toMatchObject({ policy: { includeCopies: true } });
  const restoring = { intervalSeconds: 600, restores: true };
  const refusal = { status: 400, json: { field: "/restores" } };
  expect(await call("PUT", "policies/copies", restoring)).toMatchObject(refusal);
  const local = sendNodeCommand(here.dataDir, "policy-add", { name: "other", ...restoring });
  await expect(local).rejects.toThrow(/restores/);
  expect((await call("DELETE", "policies/copies")).status).toBe(204);
});

test("a mirror of an offered collection is saved, changed and removed", async () => {
  const offers = () => call("GET", `peers/${there.nodeId}/offers`);
  await waitUntil("an offer", async () => JSON.stringify((await offers()).json).includes('"default"'), SOON);
  const mirror = { peer: there.nodeId, collection: "default" };
  const first = await call("PUT", "mirrors/theirs", mirror);
  expect(first).toMatchObject({ status: 200, json: { status: { name: "theirs" }, entry: { value: mirror } } });
  expect(await call("PUT", "mirrors/theirs", mirror)).toMatchObject({ status: 200, etag: first.etag });
  await call("PUT", "mirrors/theirs", { ...mirror, suspend: true });
  expect((await call("GET", "mirrors")).json).toMatchObject({ mirrors: [{ status: { suspended: true } }] });
  expect((await call("PUT", "mirrors/other", { ...mirror, collection: "absent" })).status).toBe(409);
  for (const decision of ["consent", "decline"])
    expect((await call("POST", `mirrors/theirs/${decision}`, { id: "outdated" })).status).toBe(409);
  expect((await call("POST", "mirrors/theirs/adoption")).status).toBe(409);
  expect((await call("DELETE", "mirrors/theirs", undefined, { "if-match": first.etag })).status).toBe(412);
  expect((await call("DELETE", "mirrors/theirs?files=delete")).status).toBe(204);
  expect((await call("POST", "mirrors/unknown/adoption")).status).toBe(404);
  await logged("add-mirror", "theirs");
});

test("the settings for relaying are replaced", async () => {
  const relay = { enabled: true, maxBytesPerSecond: 1024 ** 2 };
  expect((await call("PUT", "relay", relay)).json).toEqual({ ...relay, owner: "user" });
  await call("PUT", "relay", { enabled: false });
  expect((await call("GET", "relay")).json).toMatchObject({ enabled: false, maxBytesPerSecond: 10 * 1024 ** 2 });
  await logged("enable-relay", "1Mi/s");
});

test("a Memento archive is saved, copied from and removed", async () => {
  const entry = { protocol: "memento", url: `${there.webUrl}/default/` };
  const first = await call("PUT", "other-archives/old", entry);
  expect(first).toMatchObject({ status: 200, json: { entry: { id: "old", ...entry } } });
  expect((await call("PUT", "other-archives/old", entry)).etag).toBe(first.etag);
  expect((await call("POST", "other-archives/old/check")).json).toMatchObject({ state: "reachable" });

  const copy = { archive: "old", url: "http://example.org/", collection: "default" };
  const reader = await sendNodeCommand(here.dataDir, "token-create", { name: "reader", role: "reader", days: 1 });
  expect((await call("POST", "operations/copy-start", copy, { authorization: `Bearer ${reader}` })).status).toBe(403);
  const lost = { ...copy, collection: "nowhere" };
  expect((await call("POST", "archive-copies", lost)).json).toMatchObject({ code: "collection-unknown" });
  await expect(sendNodeCommand(here.dataDir, "copy-start", lost)).rejects.toThrow("does not exist");
  const { status, json } = await call("POST", "archive-copies", copy);
  expect(status).toBe(202);
  expect((await call("POST", `archive-copies/${String(json["id"])}/cancel`)).json).toMatchObject(copy);
  expect((await call("GET", "archive-copies")).json).toMatchObject({ copies: [copy], archives: [{ id: "old" }] });

  expect((await call("DELETE", "other-archives/old")).status).toBe(204);
  expect((await call("GET", "other-archives")).json).toEqual({ archives: [] });
  await logged("start-copy", "http://example.org/");
  await logged("remove-other-archive", `old at ${entry.url}`);
});
