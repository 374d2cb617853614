/** Logout on a read replica, which forwards it to the primary, and at an OpenID provider. */
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createApp } from "../../../web/app.ts";
import type { Logins } from "../../../web/login/logins.ts";
import type { OpenIdLogin } from "../../../web/login/openid-login.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { addPrimaryForwarding, type PrimaryForwarding } from "../../../web/requests/primary-forwarding.ts";
import { loginRoutes } from "./routes.ts";

type Send = PrimaryForwarding["send"];

async function logOut(send: Send, site = "same-origin") {
  const metrics = createHttpMetrics(new Registry());
  const logger = createLogger("error", "test");
  await using replica = createApp({ logger, metrics, listener: "web" });
  addPrimaryForwarding(replica, { isUnreachable: () => false, queryTimeoutMs: () => 50, send });
  const logins: Pick<Logins, "sessionOf"> = { sessionOf: () => ({ name: "Ada", formToken: "token" }) };
  await replica.register(loginRoutes, { logins: logins as Logins, logger });
  const headers = { host: "localhost", "sec-fetch-site": site, "content-type": "application/x-www-form-urlencoded" };
  return await replica.inject({ method: "POST", url: "/logout", headers, payload: "form=token" });
}

const emptyBody = () => Object.assign(Readable.from([]), { dump: async () => {} });
const unreachable: Send = () => Promise.reject(new Error("connection refused"));
const silent: Send = (_request, signal) =>
  new Promise((_resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
const failing: Send = async () => ({ status: 507, headers: {}, body: emptyBody() });

test.each([
  ["is unreachable", unreachable],
  ["does not respond", silent],
  ["cannot write", failing],
])("if the primary %s, the replica deletes the cookie and says that copies stay valid", async (_, send) => {
  const response = await logOut(send);
  expect(response.statusCode).toBe(200);
  expect(response.cookies).toMatchObject([
    { name: "__Host-archive-session", value: "", maxAge: 0 },
    { name: "archive-session", value: "", maxAge: 0 },
  ]);
  expect(response.body).toContain("The logout applies to this browser only");
});

test("another website cannot log the user out while the primary is unreachable", async () => {
  const response = await logOut(unreachable, "cross-site");
  expect([response.statusCode, response.cookies]).toEqual([403, []]);
});

test("an available primary gets the form, so that it revokes the session", async () => {
  let form = "";
  const response = await logOut(async ({ body }) => {
    form = body === undefined ? "" : await text(body);
    return { status: 303, headers: { location: "/" }, body: emptyBody() };
  });
  expect([response.statusCode, form]).toEqual([303, "form=token"]);
});

test.each([
  ["has no logout", async () => undefined],
  ["is unreachable", () => Promise.reject(new Error("connection refused"))],
])("if the provider %s, the page says that the login there may continue", async (_, logoutUrl) => {
  const logger = createLogger("error", "test");
  await using app = createApp({ logger, metrics: createHttpMetrics(new Registry()), listener: "web" });
  const logins = { logoutHints: { idTokenOf: () => undefined } } as unknown as Logins;
  const openId: Pick<OpenIdLogin, "label" | "logoutUrl"> = { label: "Google", logoutUrl };
  await app.register(loginRoutes, { logins, logger, openId: openId as OpenIdLogin });
  expect((await app.inject("/logout/account")).body).toContain("You may still be logged in at Google");
});

test.each([
  ["on this machine keeps it", { headers: { host: "localhost:8080" } }, false],
  ["from another machine spends it", { headers: { host: "localhost:8080" }, remoteAddress: "192.0.2.1" }, true],
  ["through a proxy spends it", { headers: { host: "localhost:8080", "x-forwarded-for": "192.0.2.1" } }, true],
  ["by another name spends it", { headers: { host: "archive.example" } }, true],
])("opening a login link over plain HTTP without a browser %s", async (_, request, isSpent) => {
  const logger = createLogger("error", "test");
  await using app = createApp({ logger, metrics: createHttpMetrics(new Registry()), listener: "web" });
  const codes = new Set(["once"]);
  const logins: Pick<Logins, "useCode"> = { useCode: (code) => codes.delete(code) };
  await app.register(loginRoutes, { logins: logins as Logins, logger });
  const { statusCode, cookies } = await app.inject({ url: "/login?code=once", ...request });
  expect([statusCode, cookies, codes.size === 0]).toEqual([200, [], isSpent]);
});
