/** Tokens, login roles, notifications, sources, the appearance, backups, the audit log and the status in the API. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const cleanUp = new AsyncDisposableStack();
let node: TestNode;
let site: Awaited<ReturnType<typeof startWebsite>>;
let folder: string;

beforeAll(async () => {
  const { path } = cleanUp.use(await tempDir("upkeep"));
  site = cleanUp.use(await startWebsite((asked) => (asked.startsWith("/absent") ? undefined : "ok")));
  folder = join(path, "scans");
  await mkdir(folder);
  const config = {
    collections: [
      { name: "default", access: "Public" },
      { name: "staff", access: "Private" },
    ],
    allowInBrowser: { folders: [folder], hosts: [new URL(site.url).host] },
    login: { issuer: `${site.url}/`, clientId: "archive", roles: [{ group: "directors", role: "administrator" }] },
  };
  await writeFile(join(path, "config.json"), JSON.stringify(config));
  node = cleanUp.use(await startTestNode({ web: true, args: ["--config", join(path, "config.json")] }));
});
afterAll(() => cleanUp.disposeAsync());

async function call(method: string, path: string, body?: object, token = node.token) {
  const response = await fetch(`${node.webUrl}/api/v1/${path}`, {
    method,
    headers: { authorization: `Bearer ${token}`, ...(body && { "content-type": "application/json" }) },
    ...(body && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, text, json: (text === "" ? {} : JSON.parse(text)) as Record<string, unknown> };
}

async function issue(role: string, collection?: string, issuer?: string) {
  const { status, json } = await call("POST", "tokens", { name: role, role, collection, days: 1 }, issuer);
  return { status, id: String(json["id"]), token: String(json["token"]) };
}

/** The newest entries of the audit log, oldest first. */
async function logged(limit: number): Promise<readonly string[]> {
  const { changes } = await sendNodeCommand(node.dataDir, "audit-list", { limit });
  return changes.map(({ action, subject }) => `${action} ${subject}`).toReversed();
}

test("a token is shown once, and ends with the token that created it", async () => {
  const manager = await issue("administrator", "staff");
  const guest = await issue("reader", "staff", manager.token);
  expect([manager.status, guest.status]).toEqual([201, 201]);
  const own = await call("GET", "tokens", undefined, manager.token);
  expect(own.json).toMatchObject({ tokens: [{ id: guest.id, grants: { collections: { staff: "reader" } } }] });
  expect(own.text).not.toMatch(/archivenode_|hash|owner/);
  expect((await call("GET", "tokens", undefined, guest.token)).json).toEqual({ tokens: [] });
  expect((await call("DELETE", `tokens/${manager.id}`)).status).toBe(204);
  expect(await logged(1)).toEqual(["revoke-token administrator, and 1 created with it"]);
  expect((await call("GET", "tokens", undefined, guest.token)).status).toBe(401);
  expect((await call("GET", `tokens/${guest.id}`)).status).toBe(404);
});

test("a token can do only what its role can do in the browser", async () => {
  const [manager, contributor] = [await issue("administrator", "staff"), await issue("contributor")];
  const refused = [
    await issue("reader", undefined, manager.token),
    await issue("reader", "default", manager.token),
    await issue("reader", "staff", contributor.token),
    await call("GET", `tokens/${manager.id}`, undefined, contributor.token),
    await call("DELETE", `tokens/${contributor.id}`, undefined, manager.token),
    await call("POST", "logins/end", { name: "token (contributor)" }, contributor.token),
    await call("POST", "operations/copies-report", { collection: "default", format: "csv" }, manager.token),
    await call("POST", "operations/copies-report", { collection: "staff", format: "csv" }, contributor.token),
    await call(
      "POST",
      "operations/cite",
      { url: site.url, collection: "staff" },
      (await issue("reader", "default")).token,
    ),
  ];
  expect(refused.map(({ status }) => status)).toEqual(refused.map(() => 403));
  const { json } = await call("POST", "operations/copies-list", {}, manager.token);
  expect(json).toMatchObject({ result: [{ summary: { collection: "staff" } }] });
  let issuer = manager.token;
  for (let links = 1; links < 4; links += 1) issuer = (await issue("administrator", "staff", issuer)).token;
  expect((await issue("reader", "staff", issuer)).status).toBe(409);
});

test("a login role is added once, and removed by its id", async () => {
  const rule = { group: "staff/archivists", role: "contributor" };
  const { json } = await call("POST", "login-roles", rule);
  const path = `login-roles/${String(json["id"])}`;
  expect(json).toMatchObject({ ...rule, isNew: true });
  expect((await call("POST", "login-roles", rule)).json).toMatchObject({ id: json["id"], isNew: false });
  expect((await call("POST", "login-roles", { role: "reader" })).status).toBe(400);
  expect((await call("GET", path)).json).toMatchObject({ ...rule, owner: "user", isInEffect: true });
  expect((await call("GET", "login-roles")).json["rules"]).toHaveLength(2);
  expect([(await call("DELETE", path)).status, (await call("DELETE", path)).status]).toEqual([204, 404]);
  expect((await logged(2)).toSorted()).toEqual([
    "add-role staff/archivists: contributor",
    "remove-role staff/archivists: contributor",
  ]);
});

test("a destination keeps its secret, and no response shows it", async () => {
  const responses = [
    await call("PUT", "notifications/chat", { webhook: `${site.url}/hook/SESAME` }),
    await call("PUT", "notifications/chat", { webhookFormat: "slack" }),
    await call("POST", "notifications/chat/test"),
    await call("GET", "notifications"),
    await call("GET", "audit-log"),
  ];
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 200, 200, 200]);
  expect(responses[2]?.json).toMatchObject({ isSent: true, webhookFormat: "slack" });
  expect(site.asked).toContain("/hook/SESAME");
  expect(JSON.stringify(responses)).not.toContain("SESAME");
  expect((await call("PUT", "notifications/file", { webhookFile: folder })).json).toMatchObject({
    field: "/webhookFile",
  });
  expect((await call("DELETE", "notifications/chat")).status).toBe(204);
  expect((await call("POST", "notifications/chat/test")).status).toBe(404);
});

test("a source has the same audit entry from a command as from the API", async () => {
  const source = { collection: "default", inPlace: true, from: { folder } };
  expect((await call("PUT", "sources/scans", source)).json).toMatchObject({ name: "scans", location: folder });
  await sendNodeCommand(node.dataDir, "source-add", { name: "scans", ...source });
  expect(await logged(2)).toEqual([1, 2].map(() => `save-source scans: ${folder}, in place`));
  expect((await call("PUT", "sources/scans", { ...source, from: {} })).json).toMatchObject({ code: "bad-request" });
  expect((await call("DELETE", "sources/scans")).status).toBe(204);
  expect(await logged(1)).toEqual([`remove-source scans: ${folder}, in place`]);
  expect((await call("POST", "sources/scans/check")).status).toBe(404);
});

test("the appearance changes field by field", async () => {
  const change = (fields: object) => call("PATCH", "appearance", { fields });
  expect((await change({ name: "Town archive" })).json).toEqual(["name"]);
  expect((await change({ name: "Town archive" })).json).toEqual([]);
  for (const mistake of [{ nmae: "x" }, { accentColor: "red" }]) expect((await change(mistake)).status).toBe(400);
  expect((await call("GET", "appearance")).json["fields"]).toContainEqual({
    field: "name",
    value: "Town archive",
    owner: "user",
  });
  expect(await logged(1)).toEqual(["change-appearance name"]);
});

test("backups need a destination, and what can lose files stays local", async () => {
  expect([(await call("POST", "backups")).status, (await call("GET", "backups")).status]).toEqual([409, 409]);
  for (const [name, input] of Object.entries({
    "backup-start": { supersede: ["2030-01-01T00:00:00Z"] },
    "restore-start": {},
    "identity-export": {},
    free: { collection: "default", hash: "0".repeat(64) },
  }))
    expect((await call("POST", `operations/${name}`, input)).json, name).toMatchObject({ code: "local-only" });
});

test("the pages of the audit log have every change once", async () => {
  for (const name of ["a", "b", "c"]) await call("POST", "logins/end", { name });
  const whole = (await call("GET", "audit-log?limit=1000")).json;
  const paged: unknown[] = [];
  for (let after: unknown = ""; typeof after === "string";) {
    const { json } = await call("GET", `audit-log?limit=2${after && `&after=${after}`}`);
    paged.push(...(json["changes"] as unknown[]));
    after = json["next"];
  }
  expect(whole).toEqual({ changes: paged });
  expect(paged[0]).toMatchObject({ author: "", action: "end-logins" });
  expect((await call("GET", "audit-log?limit=1001")).status).toBe(400);
});

test("the status has the problems of the status page", async () => {
  const status = async () => (await call("GET", "status")).json;
  expect(await status()).toMatchObject({
    nodeId: node.nodeId,
    collections: 2,
    files: 0,
    peers: { total: 0, alive: 0 },
  });
  await call("PUT", "sources/lost", { collection: "default", from: { urls: [`${site.url}/absent.warc`] } });
  await waitUntil("the problem", async () => JSON.stringify((await status())["problems"]).includes("status 404"), {
    deadlineMs: 30_000,
  });
});
