/**
 * Nodes keep files and backups in Azure Blob Storage and import from it, with each kind of credentials.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { inspect } from "node:util";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { FULL_ACCESS } from "../../../node/src/archive/bucket/access.ts";
import { openBucket, openBucketOfSecret } from "../../../node/src/archive/bucket/open-bucket.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers, withoutReplicas } from "../../testkit/nodes/archive-members.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import {
  archiveWithBucket,
  BUCKET_WAIT,
  expectServedIntact,
  offloaded,
} from "../../testkit/nodes/archive-with-bucket.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { type Azurite, FEDERATED_TOKEN, startAzurite } from "../../testkit/servers/azurite.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const signal = new AbortController().signal;
let azure: Azurite;

beforeAll(async () => {
  azure = await startAzurite();
});
afterAll(() => azure[Symbol.asyncDispose]());
afterEach(() => void vi.unstubAllEnvs());

test("a node imports from a container, keeps its files in another, and is restored from a backup in a third", async () => {
  const [crawls, files, backups] = [await azure.container(), await azure.container(), await azure.container()];
  const imported = sampleFile({ name: "imported", pages: 2, padding: randomBytes(300_000) });
  // Large enough for several blocks.
  const large = sampleFile({ name: "large", pages: 2, padding: randomBytes(9 * 1024 ** 2) });
  await using source = await openBucketOfSecret(crawls.secrets.all, FULL_ACCESS);
  await source.write("2026/a b.warc.gz", Readable.from([imported.bytes]), signal);
  const from = { azure: crawls.endpoint, bucket: crawls.name, prefix: "2026/", credentials: crawls.secrets.reading };
  const place = { provider: "Azure", endpoint: files.endpoint, bucket: files.name } as const;
  await using first = await archiveWithBucket(
    { objectStore: { ...place, credentials: files.secrets.all, freePercent: 100 } },
    { sources: [{ name: "crawls", collection: "default", from }], backup: { destination: backups.secrets.all } },
  );
  await using node = await first.start();
  expect((await node.archive.upload(large.bytes)).status).toBe(201);
  await waitUntil("the import", async () => (await node.archive.state(imported.sha256)) !== undefined, BUCKET_WAIT);
  for (const file of [imported, large]) {
    await first.offloaded(file);
    await expectServedIntact(node, file);
  }
  expect(await runNodeCommand("backup", "--data", first.dataDir)).toMatchObject({ exitCode: 0, stderr: "" });

  await using data = await tempDir("restored");
  await using restoring = await configuredNode({ dataDir: data.path, restoreFrom: backups.secrets.reading });
  await using second = await startArchiveNode({ dataDir: data.path, args: ["--config", restoring.configFile] });
  await using restored = new NodeArchive(second);
  for (const [url] of [imported.urls, large.urls]) {
    expect((await restored.get(`/default/2026id_/${url}`)).text).toContain(`on ${url}</p>`);
  }

  expect((await node.archive.withdraw(large.sha256)).status).toBe(204);
  await using stored = await openBucketOfSecret(files.secrets.all, FULL_ACCESS);
  const hashes = () =>
    Readable.from(stored.list("warcs/", signal))
      .filter(({ key }: { key: string }) => !key.includes("/snapshots/"))
      .map(({ key }: { key: string }) => key.slice(-64))
      .toArray();
  await expect.poll(hashes, { timeout: BUCKET_WAIT.deadlineMs }).toEqual([imported.sha256]);
});

test("with a workload identity, the primary offloads files and a reader starts from its snapshot", async () => {
  const { endpoint, name, secret } = await azure.container();
  const objectStore = { provider: "Azure", endpoint, bucket: name, credentials: await secret({}), freePercent: 100 };
  await using members = await archiveMembers(2);
  const config = JSON.parse(await readFile(members.configFile, "utf8")) as NodeConfig;
  const urls = [config.primary?.url, ...(config.primary?.replicas ?? [])];
  const dataDirOf = (number: number) => members.places[number]?.dataDir ?? "";
  const start = async (number: number) => {
    const file = `${members.configFile}.${number}.json`;
    await writeFile(file, JSON.stringify({ ...(number === 0 ? withoutReplicas(config) : config), objectStore }));
    const env = { ...(await azure.identity()), ARCHIVE_MEMBER: `library-${number}` };
    const port = Number(new URL(urls[number] ?? "").port);
    return startArchiveNode({ dataDir: dataDirOf(number), port, args: ["--config", file], env });
  };
  await using primary = await start(0);
  await using writing = new NodeArchive(primary);
  const file = sampleFile({ name: "first", pages: 1, padding: randomBytes(300_000) });
  expect((await writing.upload(file.bytes)).status).toBe(201);
  await offloaded(dataDirOf(0), file);
  await using reader = await start(1);
  await using reading = new NodeArchive(reader);
  const [url] = file.urls;
  const page = async () => (await reading.get(`/default/2026id_/${url}`)).text;
  await expect.poll(page, { timeout: BUCKET_WAIT.deadlineMs }).toContain(`on ${url}</p>`);
  expect(isOnVolume(dataDirOf(1), file)).toBe(false);
});

test("a workload identity is used once its token is accepted, and only where it is allowed", async () => {
  const { endpoint, name, secret } = await azure.container();
  const env = await azure.identity("of another cluster");
  for (const [variable, value] of Object.entries(env)) vi.stubEnv(variable, value);
  const settings = { provider: "Azure", endpoint, bucket: name, credentials: await secret({}) } as const;
  await using bucket = await openBucket(settings, FULL_ACCESS);
  await expect(bucket.find("one", signal)).rejects.toThrow(
    `workload identity ${env.AZURE_CLIENT_ID} (AADSTS700213: No matching federated identity record found.): check`,
  );
  await writeFile(env.AZURE_FEDERATED_TOKEN_FILE, FEDERATED_TOKEN);
  expect(await bucket.find("one", signal)).toBeUndefined();
  // The access token is kept.
  await rm(env.AZURE_FEDERATED_TOKEN_FILE);
  expect(await bucket.find("one", signal)).toBeUndefined();
  await using anonymous = await openBucket({ ...settings, usesRole: false }, FULL_ACCESS);
  await expect(anonymous.find("one", signal)).rejects.toThrow("name a Secret with account-key or sas-token");
  await using plain = await openBucket({ ...settings, endpoint: endpoint.replace("https", "http") }, FULL_ACCESS);
  await expect(plain.find("one", signal)).rejects.toThrow("must begin with https");
});

test("an expired SAS token is reported, and replaced without opening the bucket again", async () => {
  const { secret, sas } = await azure.container();
  const folder = await secret({ "sas-token": sas("rl", new Date(Date.now() - 1_000)) });
  await using bucket = await openBucketOfSecret(folder, FULL_ACCESS);
  await expect(bucket.find("one", signal)).rejects.toThrow("have expired: write a new sas-token");
  await writeFile(join(folder, "sas-token"), sas("rl"));
  expect(await bucket.find("one", signal)).toBeUndefined();
});

test("a SAS token goes only to the host that its Secret names, and appears in no error", async () => {
  const { name, secret, sas } = await azure.container();
  const credentials = await secret({ "sas-token": sas("rl"), host: "other.example" });
  let requests = 0;
  await using server = createServer((request, response) => {
    requests += 1;
    if (requests > 1) request.destroy();
    else response.setHeader("content-type", "text/html").end("<html><title>Console</title></html>");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}/account`;
  await using bucket = await openBucket({ provider: "Azure", endpoint, bucket: name, credentials }, FULL_ACCESS);
  await expect(bucket.find("one", signal)).rejects.toMatchObject({ code: "HOST_NOT_NAMED" });
  expect(requests).toBe(0);
  await writeFile(join(credentials, "host"), "127.0.0.1");
  // A page is not mistaken for an empty container.
  await expect(bucket.find("one", signal)).rejects.toMatchObject({ code: "REFUSED" });
  const error: unknown = await bucket.find("one", signal, true).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: "UNREACHABLE" });
  expect(requests).toBe(3);
  expect(inspect(error, { depth: 10 })).not.toContain("sig=");
});
