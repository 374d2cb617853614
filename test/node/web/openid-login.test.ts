/**
 * Logging in with an account of an OpenID provider, and which role its groups give.
 *
 * @module-tag system
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { CLIENT, type OpenIdProvider, openIdProvider } from "../../testkit/servers/openid-provider.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const WAIT_MS = 60_000;
const OPEN = { embargoSeconds: 0, exclude: [] };

let dir: TempDir;
let provider: OpenIdProvider;
let node: ArchiveNodeProcess;

beforeAll(async () => {
  dir = await tempDir("openid");
  provider = await openIdProvider({ ada: ["staff", "archivists"], bob: ["staff"], eve: [] });
  const credentials = join(dir.path, "login");
  await mkdir(credentials);
  await writeFile(join(credentials, "client-secret"), `${CLIENT.secret}\n`);
  const config: NodeConfig = {
    schemaVersion: 1,
    name: "archive",
    dataDir: join(dir.path, "data"),
    capabilities: ["store", "search", "index"],
    collections: [
      { name: "default", access: "Public", ...OPEN },
      { name: "hidden", access: "Private", ...OPEN },
      { name: "secret", access: "Private", ...OPEN },
    ],
    login: {
      issuer: provider.issuer,
      clientId: CLIENT.id,
      credentials,
      label: "the library",
      roles: [
        { group: "archivists", role: "administrator" },
        { group: "staff", role: "contributor", collection: "hidden" },
        // Grants nothing.
        { role: "administrator" },
      ],
    },
    listen: { federation: "127.0.0.1:0" },
    limits: DEFAULT_LIMITS,
    logLevel: "info",
  };
  await writeFile(join(dir.path, "config.json"), JSON.stringify(config));
  node = await startArchiveNode({ args: ["--config", join(dir.path, "config.json")] });
}, WAIT_MS);
afterAll(async () => {
  await node.stop();
  await provider[Symbol.asyncDispose]();
  await dir.remove();
});

describe.skipIf(!hasBrowser())("in Chromium", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  async function logIn(name: string): Promise<Page> {
    const page = await (await browser.newContext()).newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(`${node.webUrl}/login?next=/manage`);
    await page.getByRole("link", { name: "Log in with the library" }).click();
    await page.locator("[name=login]").fill(name);
    await page.locator("[name=password]").fill("any");
    await page.locator("[type=submit]").click();
    await page.getByRole("button", { name: "Continue" }).click();
    return page;
  }

  test("while the provider is down, the login page reports it, and tokens keep working", async () => {
    const page = await browser.newPage();
    await page.goto(`${node.webUrl}/login/openid?next=/manage`);
    await page.getByText("The login with your account failed").waitFor();
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in", exact: true }).click();
    await page.waitForURL(`${node.webUrl}/manage`);
    await provider.open(String(node.webUrl));
  });

  test.each(["kept", "missing"])(
    "groups give the role, and a logout ends the provider's session (ID token %s)",
    async (token) => {
      const page = await logIn("ada");
      await page.getByText("You are logged in as ada").waitFor();
      expect((await page.goto(`${node.webUrl}/changes`))?.status()).toBe(200);
      await page.goto(`${node.webUrl}/manage`);
      await page.getByRole("button", { name: "Log out", exact: true }).click();
      if (token === "missing") await page.context().clearCookies({ name: /archive-logout/ });
      await page.getByRole("link", { name: "Log out there, too" }).click();
      await page.waitForURL(/id_token_hint=ey/);
      await page.getByRole("button", { name: "Yes, sign me out" }).click();
      await page.waitForURL(`${node.webUrl}/`);
      expect((await page.goto(`${node.webUrl}/hidden/`))?.status()).toBe(401);
      await page.goto(`${node.webUrl}/login`);
      await page.getByRole("link", { name: "Log in with the library" }).click();
      await page.locator("[name=password]").waitFor();
    },
  );

  test("a role in one collection grants no access to another", async () => {
    const page = await logIn("bob");
    await page.getByText("You are logged in as bob").waitFor();
    const statusOf = async (path: string) => (await page.goto(`${node.webUrl}${path}`))?.status();
    expect(await statusOf("/hidden/")).toBe(200);
    expect(await statusOf("/secret/")).toBe(403);
    expect(await statusOf("/changes")).toBe(403);
  });

  test("a rule that is added and removed in the browser applies to a user who is logged in", {
    tags: "full",
  }, async () => {
    const [ada, bob] = [await logIn("ada"), await logIn("bob")];
    for (const page of [ada, bob]) await page.getByText("You are logged in as").waitFor();
    await ada.getByRole("link", { name: "Login roles" }).click();
    await ada.getByLabel("Group", { exact: true }).fill("staff");
    await ada.getByRole("button", { name: "Add a rule" }).click();
    const remove = ada.getByRole("button", { name: "Remove: staff" });
    await remove.waitFor();
    expect((await bob.goto(`${node.webUrl}/secret/`))?.status()).toBe(200);
    await remove.click();
    await ada.getByRole("button", { name: "Confirm" }).click();
    await ada.getByRole("button", { name: "Add a rule" }).waitFor();
    expect((await bob.goto(`${node.webUrl}/secret/`))?.status()).toBe(403);
  });

  test("an account without a role is rejected, as is a callback that this browser did not initiate", async () => {
    const page = await logIn("eve");
    await page.getByText("Your account has no role in this archive").waitFor();
    expect((await page.goto(`${node.webUrl}/manage`))?.url()).toContain("/login");
    await page.goto(`${node.webUrl}/login/callback?code=stolen&state=foreign`);
    await page.getByText("was started in another browser").waitFor();
  });
});
