/**
 * What a login gives access to and what it protects, on the listener for local readers.
 *
 * @module-tag linux
 */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type NodeClient, type NodeResponse, nodeClient } from "../../../../test/testkit/clients/node-client.ts";
import { sha256Of } from "../../../../test/testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../../test/testkit/components/archive-in-process.ts";
import { gzipEach, pageRecord } from "../../../../test/testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../../../test/testkit/temp-dir.ts";
import { grantsOf, type Role } from "../../archive/caller.ts";
import { Logins } from "./logins.ts";
import type { Person } from "./person.ts";
import { PersonalTokens } from "./personal-tokens.ts";

const STOP_MS = 60_000;
const OPEN = { embargoSeconds: 0, exclude: [] };
const TOKEN = CALLERS.token.authorization.replace("Bearer ", "");
const SECRET_PAGE = "http://secret.example.org/";
const PUBLIC_PAGE = "http://public.example.org/";
/** A machine in a reading room. */
const ROOM = "127.0.0.2";
const OWN_PAGE = { "sec-fetch-site": "same-origin" };

let dir: TempDir;
let archive: Awaited<ReturnType<typeof startedArchive>>;
let app: Awaited<ReturnType<typeof localWebApp>>;
let at: string;
let client: NodeClient;
/** As a browser sends it. */
let cookie: string;

beforeAll(async () => {
  dir = await tempDir("login");
  const config = configOf(dir.path, [
    { name: "default", access: "Public", ...OPEN },
    { name: "hidden", access: "Private", ...OPEN },
    { name: "other", access: "Private", ...OPEN },
    { name: "room", access: "Private", ...OPEN, networks: [`${ROOM}/32`] },
    { name: "elsewhere", access: "Private", ...OPEN, networks: ["192.0.2.0/24"] },
  ]);
  archive = await startedArchive(config);
  app = await localWebApp(archive, config);
  at = await app.listen({ host: "127.0.0.1", port: 0 });
  client = nodeClient(at);
  await storeFile(archive, "default", gzipEach([pageRecord(PUBLIC_PAGE, "for everybody")]));
  await storeFile(archive, "hidden", gzipEach([pageRecord(SECRET_PAGE, "a secret")]));
  cookie = cookieIn(await logIn(OWN_PAGE));
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await app?.close();
  await archive?.stop(AbortSignal.timeout(STOP_MS));
  await dir?.remove();
});

function logIn(headers: Readonly<Record<string, string>>, token = TOKEN): Promise<NodeResponse> {
  const body = new URLSearchParams({ token, name: "Ada" }).toString();
  const type = { "content-type": "application/x-www-form-urlencoded" };
  return client.call("/login", { method: "POST", headers: { ...type, ...headers }, body });
}

function cookieIn({ headers }: NodeResponse): string {
  return String(headers["set-cookie"]).split(";", 1)[0] ?? "";
}

/** Taken from the page that frames an archived one. */
async function frameOf(path: string): Promise<{ readonly address: string; readonly sandbox: string }> {
  const first = await client.call(path, { headers: { cookie } });
  const page = await client.call(String(first.headers["location"]), { headers: { cookie } });
  const [, sandbox = "", address = ""] = /<iframe[^>]* sandbox="([^"]*)"[^>]* src="([^"]*)"/.exec(page.text) ?? [];
  return { address, sandbox };
}

test("a private page from the view of all archives can read its own collection, and cannot open windows", async () => {
  const { address, sandbox } = await frameOf(`/memento/2026/${SECRET_PAGE}`);
  expect(address).toMatch(/^\/~hidden\./);
  expect(sandbox).not.toContain("popups");
  expect((await client.call(address)).text).toContain("a secret");
});

test("a public page is the same for logged-in and anonymous readers", async () => {
  const { address, sandbox } = await frameOf(`/memento/2026/${PUBLIC_PAGE}`);
  expect(address).toMatch(/^\/memento\/\d{14}mp_\//);
  expect(sandbox).toContain("allow-popups");
});

test("archived pages never get access to all collections", async () => {
  const logins = new Logins({
    secret: () => Buffer.from(TOKEN),
    isAccessToken: () => false,
    edits: archive.services.edits,
    now: () => Date.now(),
  });
  const statusOf = async (collection: string) =>
    (await client.call(`/${logins.ticketFor(collection, {})}/2026mp_/${SECRET_PAGE}`)).status;
  expect([await statusOf("hidden"), await statusOf("memento"), await statusOf("web")]).toEqual([200, 401, 401]);
});

test("responses to a session are not cacheable", async () => {
  const cachingOf = async (path: string, headers = {}) =>
    (await client.call(path, { headers })).headers["cache-control"];
  for (const path of [
    `/hidden/2026id_/${SECRET_PAGE}`,
    `/hidden/cdx?url=${SECRET_PAGE}`,
    "/api/v1/search?q=secret",
    "/api/v1/collections/hidden/wacz",
    "/manage",
  ]) {
    expect([path, await cachingOf(path, { cookie })]).toEqual([path, "private, no-store"]);
  }
  const { address } = await frameOf(`/hidden/2026/${SECRET_PAGE}`);
  expect(await cachingOf(address)).toBe("private, no-store");
  expect(await cachingOf(`/default/2026id_/${PUBLIC_PAGE}`)).toBe(
    "public, max-age=60, must-revalidate, stale-if-error=0",
  );
});

test("a cookie of the same name that an archived page has set does not end the login", async () => {
  const [name] = cookie.split("=", 1);
  const answer = await client.call("/hidden/", { headers: { cookie: `${name}=x; ${cookie}` } });
  expect(answer.status).toBe(200);
});

test("forms of other websites do not use up the attempts to log in", async () => {
  const foreign = await Promise.all(Array.from({ length: 25 }, () => logIn({ "sec-fetch-site": "cross-site" })));
  expect(new Set(foreign.map(({ status }) => status))).toEqual(new Set([403]));
  expect((await logIn(OWN_PAGE)).status).toBe(303);
});

test("login is rejected over plain HTTP through a proxy that sets Host to localhost", async () => {
  const page = await client.call("/login");
  expect(page.text).toContain("over plain HTTP");
  expect(page.text).not.toContain('action="/login"');
  const answer = await logIn({ origin: at });
  expect([answer.status, answer.headers["set-cookie"]]).toEqual([200, undefined]);
});

test("a login over HTTPS through such a proxy gets a Secure cookie", async () => {
  const answer = await logIn({ ...OWN_PAGE, origin: "https://archive.example.org" });
  expect(answer.headers["set-cookie"]).toMatch(/^__Host-archive-session.*; Secure$/);
  expect((await client.call("/hidden/", { headers: { cookie: cookieIn(answer) } })).status).toBe(200);
});

/** A browser that logs in with a token. */
async function browserWith(token: string) {
  return loggedIn(cookieIn(await logIn(OWN_PAGE, token)));
}

/** A browser that is logged in with an OpenID account. */
function browserOf(person: Person) {
  const logins = new Logins({
    secret: () => Buffer.from(TOKEN),
    isAccessToken: () => false,
    edits: archive.services.edits,
    now: () => Date.now(),
  });
  const begun = logins.begin({ protocol: "http", headers: { host: new URL(at).host } }, person);
  return loggedIn(String(begun).split(";", 1)[0] ?? "");
}

/** Reads a page, or submits one of its forms. */
async function loggedIn(session: string) {
  const own = { cookie: session, ...OWN_PAGE };
  const get = (path: string) => client.call(path, { headers: { ...own, accept: "text/html" } });
  const formToken = /name="form" value="([^"]+)"/.exec((await get("/manage")).text)?.[1] ?? "";
  const post = (path: string, fields: Readonly<Record<string, string>>, headers = {}) =>
    client.call(path, {
      method: "POST",
      headers: { ...own, "content-type": "application/x-www-form-urlencoded", ...headers },
      body: new URLSearchParams({ form: formToken, ...fields }).toString(),
    });
  return { get, post };
}

describe("a personal token", () => {
  const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });
  const newToken = (role: Role, collection?: string) =>
    new PersonalTokens(archive.services.edits, () => Date.now()).create({
      name: "ci",
      grants: grantsOf(role, collection),
      author: "Ada",
      days: 1,
    });

  test("reads what its role allows, and changes nothing beyond it", async () => {
    const reader = await newToken("reader", "hidden");
    const statusOf = async (path: string, options = {}) =>
      (await client.call(path, { ...bearer(reader), ...options })).status;
    expect(await statusOf(`/hidden/2026id_/${SECRET_PAGE}`)).toBe(200);
    expect(await statusOf(`/other/2026id_/${SECRET_PAGE}`)).toBe(403);
    const file = { method: "POST", body: gzipEach([pageRecord("http://new.example.org/")]) };
    expect(await statusOf("/api/v1/collections/hidden/warcs", file)).toBe(403);
    const contributor = await newToken("contributor", "hidden");
    const sent = await client.call("/api/v1/collections/hidden/warcs", { ...file, ...bearer(contributor) });
    expect(sent.status).toBe(201);
    const path = `/api/v1/collections/hidden/warcs/${sha256Of(file.body)}?erase=true`;
    const remove = { method: "DELETE" };
    expect((await client.call(path, { ...remove, ...bearer(contributor) })).json).toMatchObject({
      code: "role-too-low",
    });
    expect((await client.call(path, { ...remove, ...bearer(await newToken("administrator")) })).status).toBe(204);
  });

  test("is shown once, allows logins, and ends them when it is revoked", async () => {
    const admin = await browserWith(TOKEN);
    const made = await admin.post("/tokens", { name: "for Bob", role: "contributor", collection: "hidden", days: "1" });
    const token = /archivenode_\w+/.exec(made.text)?.[0] ?? "";
    const list = (await admin.get("/tokens")).text;
    expect(list).toContain("for Bob");
    expect(list).not.toContain(token);
    const bob = await browserWith(token);
    const collections = [...(await bob.get("/upload")).text.matchAll(/<option[^>]*>([^<]+)</g)].map(([, name]) => name);
    expect(collections).toEqual(["hidden"]);
    const more = { name: "more", role: "administrator", collection: "", days: "1" };
    expect((await bob.post("/tokens", more)).status).toBe(403);
    const id = token.split("_")[1] ?? "";
    expect((await admin.post("/tokens/revoke", { id })).status).toBe(303);
    expect((await bob.get("/manage")).status).toBe(303);
    expect((await client.call("/hidden/", bearer(token))).status).toBe(401);
  });
});

describe("a login with a personal token", () => {
  const issue = async (issuer: string, fields: Readonly<Record<string, string>>) => {
    const wanted = { name: "guest", role: "administrator", collection: "", days: "3650", ...fields };
    const { text } = await (await browserWith(issuer)).post("/tokens", wanted);
    return { text, token: /archivenode_\w+/.exec(text)?.[0] ?? "" };
  };
  const idOf = (token: string) => token.split("_")[1] ?? "";

  test("of an administrator shares and invites, until its own token ends", async () => {
    const { token: first } = await issue(TOKEN, { days: "2" });
    const { token: invited } = await issue(first, {});
    const link = await issue(invited, { role: "reader", collection: "hidden" });
    expect(link.text).toContain(`/shared/${link.token}`);
    expect(link.text).toContain("expires earlier than you asked");
    const review = await (await browserWith(TOKEN)).post("/tokens/revoke/review", { id: idOf(first) });
    expect(review.text.match(/also revokes the token guest/g)).toHaveLength(2);
    const { edits } = archive.services;
    const tokens = new PersonalTokens(edits, () => Date.now());
    expect(tokens.find(link.token)?.expiresAt).toBe(tokens.valid(idOf(first))?.expiresAt);
    expect(new PersonalTokens(edits, () => Date.now() + 3 * 24 * 3_600_000).find(link.token)).toBeUndefined();
    // As when a promotion brings back the revocation of the issuer only.
    await edits.write({ kind: "token", key: idOf(invited), value: null, author: "" });
    expect(tokens.find(link.token)).toBeUndefined();
    const { token: other } = await issue(first, {});
    await tokens.revoke(idOf(first), "");
    expect(tokens.all().map(({ id }) => id)).not.toContain(idOf(other));
  });

  test("is offered only the forms that it may send", async () => {
    const of = async (grants: Person["grants"]) => {
      const token = await new PersonalTokens(archive.services.edits, () => Date.now()).create({
        name: "t",
        grants: grants ?? {},
        author: "",
        days: 1,
      });
      return browserOf({ name: "t", grants, tokenId: idOf(token) });
    };
    const wanted = { name: "typed", role: "reader", collection: "other", days: "1" };
    const contributor = await of({ archive: "reader", collections: { other: "contributor" } });
    expect((await contributor.get("/tokens")).text).not.toContain('name="days"');
    expect((await contributor.post("/tokens", wanted)).status).toBe(403);
    expect((await contributor.get(`/tags?collection=hidden&url=${SECRET_PAGE}`)).status).toBe(403);
    const curator = await of({ archive: "reader", collections: { hidden: "administrator" } });
    expect((await curator.get("/tokens")).text).not.toContain('value="other"');
    const refused = await curator.post("/tokens", wanted);
    expect([refused.status, refused.text.includes('value="typed"')]).toEqual([403, true]);
    expect((await curator.post("/tokens", { ...wanted, collection: "hidden" })).status).toBe(200);
  });
});

test("a token that is sent with a session's form cannot create another token", async () => {
  const reader = await browserOf({ name: "Bob", grants: grantsOf("reader", undefined) });
  const wanted = { name: "for long", role: "administrator", collection: "", days: "3650" };
  expect((await reader.post("/tokens", wanted)).status).toBe(403);
  expect((await reader.post("/tokens", wanted, CALLERS.token)).status).toBe(403);
  expect((await reader.post("/tokens", { ...wanted, role: "reader" })).status).toBe(200);
});

test("a logout invalidates copies of the cookie, and all logins of a person can be ended", async () => {
  const first = await browserWith(TOKEN);
  const second = await browserWith(TOKEN);
  await first.post("/logout", {});
  expect((await first.get("/manage")).status).toBe(303);
  expect((await second.get("/manage")).status).toBe(200);
  await second.post("/logins/end", { name: "Ada" });
  expect((await second.get("/manage")).status).toBe(303);
  expect((await (await browserWith(TOKEN)).get("/manage")).status).toBe(200);
});

test("people who share a token cannot log each other out", async () => {
  const owner = await browserWith(TOKEN);
  const made = await owner.post("/tokens", { name: "guests", role: "reader", collection: "hidden", days: "7" });
  const token = /archivenode_\w+/.exec(made.text)?.[0] ?? "";
  const first = await browserWith(token);
  const second = await browserWith(token);
  expect((await first.get("/manage")).text).not.toContain("/logins/end");
  expect((await first.post("/logins/end", { name: "Ada (guests)" })).status).toBe(403);
  expect((await second.get("/manage")).status).toBe(200);
});

test("users with the same name share neither tokens nor logins", async () => {
  const person = (subject: string) =>
    browserOf({ name: "ada", identity: `https://login.example ${subject}`, grants: grantsOf("reader", undefined) });
  const ada = await person("1");
  const other = await person("2");
  const made = await ada.post("/tokens", { name: "for a script", role: "reader", collection: "", days: "1" });
  const token = /archivenode_\w+/.exec(made.text)?.[0] ?? "";
  expect((await ada.get("/tokens")).text).toContain("for a script");
  expect((await other.get("/tokens")).text).not.toContain("for a script");
  const revoke = { id: token.split("_")[1] ?? "" };
  expect((await other.post("/tokens/revoke", revoke)).status).toBe(403);
  expect((await other.post("/logins/end", { name: "ada" })).status).toBe(303);
  expect((await other.get("/manage")).status).toBe(303);
  expect((await ada.get("/manage")).status).toBe(200);
  expect((await ada.post("/tokens/revoke", revoke)).status).toBe(303);
  expect((await ada.get("/tokens")).text).not.toContain("for a script");
});

/** As sent by a machine of the reading room. */
async function fromRoom(path: string, headers: Readonly<Record<string, string>> = {}, method = "GET") {
  const asked = request(new URL(path, at), { localAddress: ROOM, headers, method }).end();
  const [answer] = (await once(asked, "response")) as [IncomingMessage];
  answer.resume();
  return { status: answer.statusCode, caching: answer.headers["cache-control"] };
}

test("a reading room can read its collection, but other websites and caches there cannot", async () => {
  const list = "/room/cdx?url=example.org";
  expect(await fromRoom(list)).toEqual({ status: 200, caching: "private, no-store" });
  expect((await client.call(list)).status).toBe(401);
  expect((await fromRoom("/elsewhere/cdx?url=example.org")).status).toBe(401);
  for (const foreign of [
    { origin: "http://evil.example.org" },
    { origin: "null" },
    { "sec-fetch-site": "cross-site", "sec-fetch-dest": "image" },
  ]) {
    expect((await fromRoom(list, foreign)).status).toBe(401);
  }
  expect((await fromRoom("/api/v1/collections/room/warcs", {}, "POST")).status).toBe(401);
});

test("a shared link opens one collection until it is revoked, and does not replace an existing login", async () => {
  const admin = await browserWith(TOKEN);
  const made = await admin.post("/tokens", { name: "for readers", role: "reader", collection: "hidden", days: "1" });
  const path = /http[^<]*(\/shared\/\w+)/.exec(made.text)?.[1] ?? "";
  const opened = await client.call(path, { headers: OWN_PAGE });
  expect([opened.status, opened.headers["location"]]).toEqual([303, "/hidden/"]);
  const reader = { cookie: cookieIn(opened), ...OWN_PAGE };
  const statusOf = async (address: string) => (await client.call(address, { headers: reader })).status;
  expect([await statusOf("/hidden/"), await statusOf("/other/"), await statusOf("/upload")]).toEqual([200, 403, 403]);
  expect((await admin.get(path)).headers["set-cookie"]).toBeUndefined();
  await admin.post("/tokens/revoke", { id: path.split("_")[1] ?? "" });
  expect(await statusOf("/hidden/")).toBe(401);
  expect((await client.call(path, { headers: OWN_PAGE })).status).toBe(403);
});
