/** A script with only an address and a token manages an archive, by commands and by the client, through a read replica. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createClient } from "../../../node/src/client/index.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const ACTIONS = ["make-collection", "upload", "start-crawl", "trust-peer", "add-mirror", "withdraw"];
const cleanUp = new AsyncDisposableStack();
let primary: TestNode;
let replica: TestNode;
let site: Website;
let folder: string;

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("remote")).path;
  site = cleanUp.use(await startWebsite({ "/": "<p>minutes of the council</p>" }));
  const members = cleanUp.use(await archiveMembers(2, {}, { isInProcess: true }));
  primary = await members.startNewPrimary();
  replica = await (members.places[1] as SyncNode).start({ web: true });
});
afterAll(() => cleanUp.disposeAsync());

/** An archive with one public file, which trusts the primary. */
async function startPartner(name: string) {
  const partner = cleanUp.use(await startTestNode({ web: true }));
  const file = sampleFile({ name: `partner-${name}`, pages: 1 });
  await createClient({ server: partner.webUrl ?? "", token: partner.token }).upload(
    "default",
    new Blob([Buffer.from(file.bytes)]),
  );
  await sendNodeCommand(partner.dataDir, "peer-add", { endpoint: primary.url, nodeId: primary.nodeId });
  return { ...partner, page: file.urls[0] ?? "" };
}

async function tokenNamed(name: string): Promise<string> {
  return sendNodeCommand(primary.dataDir, "token-create", { name, role: "administrator", days: 1 });
}

async function statusOf(collection: string, url: string, token?: string): Promise<number> {
  await using client = nodeClient(primary.url, { ca: primary.caPem });
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return (await client.call(`/${collection}/2030id_/${url}`, { headers })).status;
}

async function expectResults(name: string, urls: readonly string[], mirrored: string): Promise<void> {
  const [withdrawn = "", kept = ""] = urls;
  const forStaff = await Promise.all(
    [kept, `${site.url}/`, withdrawn].map((url) => statusOf(name, url, primary.token)),
  );
  expect(forStaff).toEqual([200, 200, 404]);
  expect(await statusOf(name, kept)).not.toBe(200);
  await waitUntil("the mirrored page", async () => (await statusOf(`${name}-mirror`, mirrored)) === 200, SOON);
}

test("by commands", async () => {
  const [name, partner] = ["commands", await startPartner("commands")];
  const { bytes, urls } = sampleFile({ name, pages: 2 });
  const [file, tokenFile] = [join(folder, "minutes.warc.gz"), join(folder, "token")];
  await writeFile(file, bytes);
  await writeFile(tokenFile, await tokenNamed(name));
  const server = ["--server", replica.url, "--ca-file", replica.caFile, "--token-file", tokenFile];
  const run = async (...args: readonly string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await runCommandInProcess(...args, ...server);
    expect(exitCode, `${args.join(" ")}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  await run("collection", "add", name, "--access", "Public");
  await run("collection", "set", name, "--access", "Private");
  await run("upload", file, "--collection", name);
  await run("crawl", `${site.url}/`, "--collection", name, "--private-networks");
  await run("peer", "add", partner.url, "--node-id", partner.nodeId);
  await run("mirror", "add", `${name}-mirror`, "--peer", partner.nodeId, "--collection", "default");
  const dryRun = await run("withdraw-page", urls[1] ?? "", "--collection", name, "--reason", "test", "--dry-run");
  expect(dryRun).toContain("This hides 1 capture.");
  await run("withdraw-page", urls[0] ?? "", "--collection", name, "--reason", "asked for");

  await expectResults(name, urls, partner.page);
  expect(await run("crawl", "list")).toContain(site.url);
  // The replica was added to the configuration after the primary's start.
  const status = await waitUntil(
    "the problem",
    async () => {
      const result = await runCommandInProcess("status", "--json", ...server);
      return result.stdout.includes("restart the node to apply primary") && result;
    },
    SOON,
  );
  expect([status.exitCode, JSON.parse(status.stdout)]).toMatchObject([1, { nodeId: primary.nodeId }]);
  const { changes } = JSON.parse(await run("audit", "--json")) as { changes: { author: string; action: string }[] };
  expect(changes.flatMap(({ author, action }) => (author === `token (${name})` ? action : []))).toEqual(
    expect.arrayContaining(ACTIONS),
  );
});

test("by the client", async () => {
  const [name, partner] = ["client", await startPartner("client")];
  const { bytes, urls } = sampleFile({ name, pages: 2 });
  const { call, upload } = createClient({ server: replica.webUrl ?? "", token: await tokenNamed(name) });
  await call("collection-save", { name, access: "Private" });
  await upload(name, new Blob([Buffer.from(bytes)]), { filename: "minutes.warc.gz" });
  const { id } = await call("crawl-create", { seed: `${site.url}/`, collection: name, networks: "private" });
  await waitUntil("the crawl", async () => (await call("crawl-status", { id })).isOver, SOON);
  await call("peer-save", { nodeId: partner.nodeId, addresses: [partner.url] });
  await call("mirror-save", { name: `${name}-mirror`, peer: partner.nodeId, collection: "default" });
  await call("withdraw-page", { collection: name, address: urls[0] ?? "", reason: "asked for" });

  await expectResults(name, urls, partner.page);
  const { changes } = await call("audit-list", {});
  expect(changes.flatMap(({ author, action }) => (author === `token (${name})` ? action : []))).toEqual(
    expect.arrayContaining(ACTIONS),
  );
});

test("a dry run that is not a preview is refused on every way, and changes nothing", async () => {
  const client = createClient({ server: replica.webUrl ?? "", token: primary.token });
  const { bytes, urls, sha256: hash } = sampleFile({ name: "kept", pages: 1 });
  await client.upload("default", new Blob([Buffer.from(bytes)]));
  const { id } = await client.call("peer-invite", {});
  const before = await client.call("audit-list", {});
  const file = { collection: "default", hash };
  const page = { address: urls[0], reason: "asked for" };
  const requests = [
    ["DELETE", `collections/default/warcs/${hash}?dryRun=true`],
    ["DELETE", `collections/default/warcs/${hash}?dry_run`],
    ["DELETE", `collections/default/warcs/${hash}`, { dryRun: true }],
    ["DELETE", `collections/default/warcs/${hash}`, { "dry-run": true }, "text/plain"],
    ["DELETE", `invitations/${id}?preview=1`],
    ["POST", "invitations", { dryRun: true }],
    ["POST", "collections/default/withdrawn-pages", { ...page, dryRun: true }],
    ["POST", "collections/default/warcs?dryRun=true", page, "application/warc"],
    ["POST", "operations/withdraw?dryRun=true", file],
    ["POST", "operations/withdraw", { ...file, dryRun: true }],
    ["PUT", "policies/all?dryRun=true", { intervalSeconds: 600 }],
  ] as const;
  for (const { webUrl } of [primary, replica].filter((member) => member.webUrl !== undefined))
    for (const [method, path, body, type = "application/json"] of requests) {
      const headers = { authorization: `Bearer ${primary.token}`, ...(body && { "content-type": type }) };
      const response = await fetch(`${webUrl}/api/v1/${path}`, { method, headers, body: JSON.stringify(body) });
      expect([response.status, await response.text()], path).toEqual([
        400,
        expect.stringMatching(/dry|preview|must be an object/),
      ]);
    }
  for (const { dataDir } of [primary, replica])
    await expect(sendNodeCommand(dataDir, "withdraw", { ...file, dryRun: true, erase: true } as never)).rejects.toThrow(
      "/dryRun",
    );
  await expect(client.call("withdraw", { ...file, erase: true }, { dryRun: true } as never)).rejects.toThrow(
    "use preview",
  );
  await expect(client.upload("default", new Blob([Buffer.from(bytes)]), { dryRun: true } as never)).rejects.toThrow(
    "use preview",
  );
  expect(await client.call("audit-list", {})).toEqual(before);

  const headers = { authorization: `Bearer ${primary.token}` };
  const url = `${replica.webUrl}/api/v1/collections/default/warcs/${hash}`;
  expect((await fetch(`${url}?erase=true&dryRun=false`, { method: "DELETE", headers })).status).toBe(400);
  expect((await fetch(`${url}?erase=true`, { method: "DELETE", headers })).ok).toBe(true);
});
