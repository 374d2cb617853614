/** No personal token ends without a word. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const cleanUp = new AsyncDisposableStack();
const received: string[] = [];
let node: TestNode;
let folder: string;

beforeAll(async () => {
  const webhook = createServer((request, response) => {
    void text(request).then((body) => response.end(String(received.push(body))));
  }).listen(0, "127.0.0.1");
  await once(cleanUp.use(webhook), "listening");
  folder = cleanUp.use(await tempDir("tokens")).path;
  const webhookFile = join(folder, "webhook");
  await writeFile(webhookFile, `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`);
  const collections = [{ name: "default", access: "Public" }];
  node = cleanUp.use(await startWithConfig({ collections, notifications: { webhookFile } }, { web: true }));
});
afterAll(() => cleanUp.disposeAsync());

const idOf = (token: string) => token.split("_")[1] ?? "";
const create = (name: string, days: number) =>
  sendNodeCommand(node.dataDir, "token-create", { name, role: "administrator", days });

async function runAs(token: string, line: string) {
  const file = join(folder, "token");
  await writeFile(file, token);
  return runCommandInProcess(...line.split(" "), "--server", node.webUrl ?? "", "--token-file", file);
}

test("commands and the audit log say which tokens end with their issuer", async () => {
  const first = await create("first", 2);
  const second = await runAs(first, "token create second --role administrator --days 365");
  expect(second.stderr).toMatch(/expires at 2027-01-06.*earlier than asked/);
  const third = await runAs(second.stdout, "token create third --role reader --days 1");
  expect(third.stderr).not.toContain("earlier");
  for (const option of [" --dry-run", ""]) {
    const { stdout } = await runAs(node.token, `token revoke ${idOf(first)}${option}`);
    expect(stdout.match(/second|third/g)?.sort()).toEqual(["second", "third"]);
  }
  const { changes } = await sendNodeCommand(node.dataDir, "audit-list", { limit: 10 });
  expect(changes.map(({ subject }) => subject)).toEqual(
    expect.arrayContaining(["second (administrator, 2 days)", "first, and 2 created with it"]),
  );
});

test("a mistyped collection is refused", async () => {
  const { exitCode, stderr } = await runAs(node.token, "token create typo --role reader --collection defualt");
  expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining("defualt")]);
  expect(await sendNodeCommand(node.dataDir, "token-list", {})).toEqual([]);
});

test("the end of a token is announced once, and shown until it is revoked", async () => {
  const warnings = async () =>
    (await sendNodeCommand(node.dataDir, "status", {})).problems.filter(({ code }) => code === "token-expiring");
  const token = await create("nightly", 30);
  await create("brief", 1);
  await world.skip("23h");
  expect(await warnings()).toEqual([]);
  await world.skip("23d");
  expect(await warnings()).toMatchObject([{ subject: "Access tokens: nightly" }]);
  await world.pass("17m");
  expect(received.filter((body) => body.includes("token expires on 2027-02-03"))).toHaveLength(1);
  expect(received.join()).not.toContain("nightly");
  const { headers } = await fetch(`${node.webUrl}/login`, {
    method: "POST",
    body: new URLSearchParams({ token }),
    headers: { "sec-fetch-site": "same-origin" },
    redirect: "manual",
  });
  const cookie = headers.get("set-cookie")?.split(";")[0] ?? "";
  const page = await fetch(`${node.webUrl}/manage`, { headers: { cookie, "sec-fetch-site": "same-origin" } });
  expect(await page.text()).toMatch(/logged in with expires on 3.February.2027/);
  await sendNodeCommand(node.dataDir, "token-revoke", { id: idOf(token) });
  expect(await warnings()).toEqual([]);
});
