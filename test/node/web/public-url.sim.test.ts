/** An archive behind a proxy that hides the protocol and the host, with providers that differ from the standard. */
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { type NodeClient, type NodeResponse, nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const PUBLIC = "https://archive.example.org";
const CLIENT_ID = "12-ab.apps.googleusercontent.com";
const SECRET = "a-b_c.d";
const BROWSER = { "sec-fetch-site": "same-origin" };

const open = new AsyncDisposableStack();
let node: TestNode;
let client: NodeClient;
let config: NodeConfig;
let folder: string;
let issuer: string;
/** How the provider behaves in a test. */
let provider: { method: "basic" | "post"; secret: string; claims: object; idToken?: string; prefix?: string };

/** The authorization code is the nonce. Like Google, the provider does not decode the header `Authorization`. */
async function providerResponse(request: IncomingMessage): Promise<readonly [number, object]> {
  if (request.url !== "/token") {
    const endpoints = { authorization_endpoint: `${issuer}/login`, end_session_endpoint: `${issuer}/logout` };
    const methods = { token_endpoint_auth_methods_supported: ["client_secret_post", "client_secret_basic"] };
    return [200, { issuer, token_endpoint: `${issuer}/token`, ...endpoints, ...methods }];
  }
  const form = new URLSearchParams(await text(request));
  const isClient =
    provider.method === "basic"
      ? request.headers.authorization === `Basic ${btoa(`${CLIENT_ID}:${provider.secret}`)}`
      : form.get("client_secret") === provider.secret;
  if (!isClient) return [401, { error: "invalid_client", error_description: "The OAuth client was not found." }];
  if (form.get("redirect_uri") !== `${PUBLIC}${provider.prefix ?? ""}/login/callback`)
    return [400, { error: "redirect_uri_mismatch" }];
  const iat = Math.floor(Date.now() / 1000);
  const claims = { iss: issuer, aud: CLIENT_ID, sub: "ada", iat, exp: iat + 600, nonce: form.get("code") };
  const parts = [{ alg: "RS256" }, { ...claims, ...provider.claims }, "signature"];
  provider.idToken = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return [200, { access_token: "access", token_type: "bearer", id_token: provider.idToken }];
}

beforeAll(async () => {
  folder = open.adopt(await tempDir("public-url"), (dir) => dir.remove()).path;
  const server = createServer((request, response) => {
    void providerResponse(request).then(([status, body]) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body)),
    );
  });
  await once(open.use(server).listen(0, "127.0.0.1"), "listening");
  issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = join(folder, "login");
  await mkdir(credentials);
  config = {
    schemaVersion: 1,
    name: "archive",
    dataDir: join(folder, "data"),
    capabilities: ["store", "search", "index"],
    collections: [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }],
    login: { issuer, clientId: CLIENT_ID, credentials, roles: [{ group: "archivists", role: "administrator" }] },
    listen: { federation: "127.0.0.1:0" },
    limits: DEFAULT_LIMITS,
    logLevel: "info",
  };
  await writeFile(join(folder, "config.json"), JSON.stringify(config));
  node = open.use(await startTestNode({ args: ["--config", join(folder, "config.json"), "--public-url", PUBLIC] }));
  client = open.use(nodeClient(node.webUrl ?? ""));
}, SOON.deadlineMs);
afterAll(() => open.disposeAsync());

const setSecret = (secret: string) => writeFile(join(folder, "login", "client-secret"), secret);

beforeEach(async () => {
  provider = { method: "basic", secret: SECRET, claims: { groups: ["/archivists"] } };
  await setSecret(SECRET);
});

const setCookies = ({ headers }: NodeResponse) => [headers["set-cookie"] ?? []].flat();
const withCookiesOf = (response: NodeResponse) => {
  const pairs = setCookies(response).map((cookie) => cookie.split(";", 1)[0]);
  return { headers: { ...BROWSER, cookie: pairs.join("; ") } };
};
const targetOf = ({ headers }: NodeResponse) => Object.fromEntries(new URL(String(headers["location"])).searchParams);
const logged = (part: string) => waitUntil(`"${part}" in the log`, async () => node.log().includes(part), SOON);

async function logIn(): Promise<NodeResponse> {
  const begun = await client.call("/login/openid?next=/manage", { headers: BROWSER });
  const { state, nonce, redirect_uri: redirectUri } = targetOf(begun);
  expect(redirectUri).toBe(`${PUBLIC}/login/callback`);
  return client.call(`/login/callback?state=${state}&code=${nonce}`, withCookiesOf(begun));
}

test("absolute links use the public address, whose host the default listener accepts", async () => {
  await using archive = new NodeArchive(node);
  await archive.upload(gzipEach([pageRecord("http://town.example/")]));
  for (const headers of [{}, { host: "archive.example.org" }]) {
    const timeMap = await client.call("/default/timemap/link/http://town.example/", { headers });
    expect(timeMap.text).toContain(`<${PUBLIC}/default/timemap/link/`);
  }
  expect((await client.call("/", { headers: { host: "other.example.org" } })).status).toBe(400);
  expect(node.loginLink).toContain(`${PUBLIC}/login?code=`);
  expect((await client.call("/login", { headers: BROWSER })).text).toContain(`href="${PUBLIC}/login/openid?`);
});

test("a login sets secure cookies, and the logout sends its ID token to the provider", async () => {
  const login = await logIn();
  expect(login.headers["location"]).toBe("/manage");
  expect(setCookies(login)).toContainEqual(expect.stringMatching(/^__Host-archive-session.*; Secure$/));
  expect(targetOf(await client.call("/logout/account", withCookiesOf(login)))).toMatchObject({
    id_token_hint: provider.idToken,
    post_logout_redirect_uri: `${PUBLIC}/`,
  });
});

/** Asks for the logout at the provider without an ID token. @returns the response after the provider has answered */
async function logOutThere(answer: (nonce: string) => string): Promise<NodeResponse> {
  const begun = await client.call("/logout/account", { headers: BROWSER });
  const { state, nonce = "", ...others } = targetOf(begun);
  expect(others).toMatchObject({ prompt: "none", scope: "openid", redirect_uri: `${PUBLIC}/login/callback` });
  const returned = await client.call(`/login/callback?state=${state}&${answer(nonce)}`, withCookiesOf(begun));
  expect(setCookies(returned).join()).not.toContain("archive-session");
  return returned;
}

test("with 200 groups in the ID token, login and logout stay within the header limit of nginx", async () => {
  provider.claims = { groups: ["archivists", ...Array.from({ length: 199 }, () => crypto.randomUUID())] };
  const login = await logIn();
  expect(login.headers["location"]).toBe("/manage");
  expect(JSON.stringify(login.headers).length).toBeLessThan(4_096);
  expect(targetOf(await client.call("/logout/account", withCookiesOf(login)))).toMatchObject({ prompt: "none" });
  const logout = await logOutThere((nonce) => `code=${nonce}`);
  expect(JSON.stringify(logout.headers).length).toBeLessThan(4_096);
  expect(logout.text).toContain(`id_token_hint=${provider.idToken}`);
});

test("if the provider gives no new ID token, the page says that the login there may continue", async () => {
  const { text } = await logOutThere(() => "error=login_required");
  expect(text).toContain("This archive could not end your login there");
  expect(text).toContain(`href="${issuer}/logout?`);
});

test("a link of another website gets no new ID token", async () => {
  const response = await client.call("/logout/account", { headers: { "sec-fetch-site": "cross-site" } });
  expect(targetOf(response)).toEqual({ client_id: CLIENT_ID, post_logout_redirect_uri: `${PUBLIC}/` });
});

test("the logout page does not tell a user with a session that it has ended", async () => {
  expect((await client.call("/logout", withCookiesOf(await logIn()))).headers["location"]).toBe("/manage");
});

test("a client that is registered for client_secret_post logs in", async () => {
  provider.method = "post";
  expect((await logIn()).status).toBe(303);
});

test("a rejected secret is logged, and a new one works without a restart", async () => {
  provider.secret = "renewed";
  expect((await logIn()).status).toBe(403);
  await logged("invalid_client: The OAuth client was not found.");
  expect(node.log()).not.toContain(SECRET);
  await setSecret("renewed");
  expect((await logIn()).status).toBe(303);
});

test("the log says why a login got no role", async () => {
  provider.claims = { groups: ["/guests"] };
  expect((await logIn()).text).toContain("Your account has no role");
  await logged('"groups":["/guests"],"groupsWithRoles":["archivists"]');
  provider.claims = { _claim_names: { groups: "src1" } };
  expect((await logIn()).text).toContain("so many groups");
  await logged("assign app roles");
});

test("under a path prefix from the configuration file, the login and the logout return below it", async () => {
  provider.prefix = "/archive";
  const file = join(folder, "prefix.json");
  await writeFile(file, JSON.stringify({ ...config, publicUrl: `${PUBLIC}/archive/` }));
  await using prefixed = await startTestNode({ args: ["--config", file] });
  await using proxy = nodeClient(prefixed.webUrl ?? "");
  const begun = await proxy.call("/archive/login/openid?next=/manage", { headers: BROWSER });
  const { state, nonce, redirect_uri: redirectUri } = targetOf(begun);
  expect(redirectUri).toBe(`${PUBLIC}/archive/login/callback`);
  const login = await proxy.call(`/archive/login/callback?state=${state}&code=${nonce}`, withCookiesOf(begun));
  expect(login.headers["location"]).toBe("/archive/manage");
  expect(setCookies(login)).toContainEqual(expect.stringMatching(/^__Secure-archive-session.*; Path=\/archive;/));
  expect(targetOf(await proxy.call("/archive/logout/account", withCookiesOf(login)))).toMatchObject({
    post_logout_redirect_uri: `${PUBLIC}/archive/`,
  });
});
