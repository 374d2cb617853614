/** A node imports archive files from a folder, from URLs, and from a WASAPI service with credentials. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdir, readdir, stat, utimes, writeFile } from "node:fs/promises";
import { createServer as createPlainServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { SourceConfig } from "../../../node/src/contract/settings/sources.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON_MS = 60_000;
const warc = (name: string) => gzipEach([pageRecord(`https://${name}.example/`)]);

test("files are imported once from each kind of source, and failures are reported", async () => {
  const folder = await tempDir("sources");
  const at = (name: string) => join(folder.path, name);
  const data = at("data");
  const volume = at("volume");
  const secret = at("secret");
  const foreign = at("foreign");
  for (const path of [data, join(volume, "2026"), secret, foreign]) await mkdir(path, { recursive: true });
  for (const path of [secret, foreign]) {
    await writeFile(join(path, "username"), "reader\n");
    await writeFile(join(path, "password"), "a:b\n");
  }
  await writeFile(join(secret, "host"), "localhost\n");
  const put = async (path: string, content: string | Buffer) => {
    await writeFile(join(volume, path), content);
    // Old enough to count as completely written.
    await utimes(join(volume, path), new Date(0), new Date(Date.now() - 3_600_000));
  };
  await put("2026/folder.warc.gz", warc("folder"));
  await put("crawl.wacz", await waczFile({ "archive/data.warc.gz": warc("browser") }));
  await put("broken.warc.gz", "no archive");
  await put("notes.txt", "no archive either");
  const service = await startService();
  const from: Readonly<Record<string, SourceConfig["from"]>> = {
    volume: { folder: volume },
    web: { urls: [`${service.url}/moved/web.warc.gz`] },
    institution: { wasapi: `${service.url}/webdata`, sourceCollection: "7", credentials: secret },
    // Credentials that are not bound to this service are not sent.
    unbound: { wasapi: `${service.url}/webdata`, credentials: foreign },
    gone: { urls: [`${service.url}/nothing.warc.gz`, `${service.url}/files/web.warc.gz`] },
  };
  const sources = Object.entries(from).map(([name, place]) => ({
    name,
    collection: "default",
    from: place,
    ...(name === "volume" ? { schedule: "0 22-4 * * *" } : {}),
  }));
  await using configured = await configuredNode({ dataDir: data, sources });
  const start = () =>
    startArchiveNode({
      dataDir: data,
      args: ["--config", configured.configFile],
      metrics: true,
      env: { NODE_EXTRA_CA_CERTS: service.caFile },
    });
  const first = await start();
  const metricsOf = async (node: typeof first) => (await fetch(`${node.metricsUrl}/metrics`)).text();
  await waitUntil(
    "all sources",
    async () => /source_up\{source="gone"\} 0/.test(await metricsOf(first)) && (await urls(first)).length === 4,
    {
      deadlineMs: SOON_MS,
    },
  );
  expect(await urls(first)).toEqual([
    "https://browser.example/",
    "https://folder.example/",
    "https://institution.example/",
    "https://web.example/",
  ]);
  expect(await metricsOf(first)).toContain('archivestream_source_files_total{source="volume",outcome="refused"} 1');
  expect((await configured.status()).message).toMatch(/source gone: .*nothing\.warc\.gz responded with status 404/);
  expect((await configured.status()).message).toMatch(/source unbound: .* are not for localhost/);
  // An unavailable file does not block the rest, and an invalid schedule does not stop the node.
  expect(await metricsOf(first)).toMatch(/source_files_total\{source="gone",outcome="(?:stored|held)"\} 1/);
  expect((await configured.status()).message).toContain('source volume: the schedule "0 22-4 * * *" cannot be read');
  expect(service.refused()).toBe(0);
  await first.stop();
  const before = service.sent();
  await using second = await start();
  await waitUntil("another look", async () => /source_up\{source="web"\} 1/.test(await metricsOf(second)), {
    deadlineMs: SOON_MS,
  });
  expect(service.sent()).toBe(before);
  await service.stop();
  await folder.remove();
});

test("a download from a URL resumes where a killed node stopped", async () => {
  await using data = await tempDir("half-a-file");
  const { bytes, sha256 } = sampleFile({ name: "half", pages: 1, padding: randomBytes(300_000) });
  const half = Math.floor(bytes.length / 2);
  const asked: unknown[] = [];
  // It stalls in the middle of a full download, and serves the rest to a range request for the same version.
  const server = createPlainServer(({ method, headers }, response) => {
    const { range, "if-range": of } = headers;
    if (method === "GET") asked.push([range, of]);
    const etag = '"same"';
    if (range === undefined || of !== etag) {
      response.writeHead(200, { etag, "content-length": bytes.length });
      if (method === "HEAD") response.end();
      else response.write(bytes.subarray(0, half));
      return;
    }
    const from = Number(/\d+/.exec(range)?.[0]);
    const told = `bytes ${from}-${bytes.length - 1}/${bytes.length}`;
    response.writeHead(206, { etag, "content-range": told }).end(bytes.subarray(from));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => {
    server.closeAllConnections();
    server.close();
  });
  const from = { urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}/half.warc.gz`] };
  const sources = [{ name: "web", collection: "default", from }];
  await using configured = await configuredNode({ dataDir: data.path, sources });
  const start = () => startArchiveNode({ dataDir: data.path, args: ["--config", configured.configFile] });
  const parts = join(data.path, "source-parts", "web");
  const come = async () => {
    const [name = "."] = await readdir(parts).catch(() => []);
    return name === "." ? 0 : (await stat(join(parts, name))).size;
  };
  const first = await start();
  await waitUntil("half of the file", async () => (await come()) === half, { deadlineMs: SOON_MS });
  await first.kill();
  await using second = await start();
  await using archive = new NodeArchive(second);
  await waitUntil("the file", async () => (await archive.state(sha256)) !== undefined, { deadlineMs: SOON_MS });
  expect(asked).toEqual([
    [undefined, undefined],
    [`bytes=${half}-`, '"same"'],
  ]);
  await waitUntil("nothing to be left of it", async () => (await readdir(parts)).length === 0, { deadlineMs: SOON_MS });
});

/** URLs of all captures. */
async function urls(node: { readonly url: string; readonly caPem: string }): Promise<readonly string[]> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const lines = await Promise.all(
    ["browser", "folder", "institution", "web"].map((name) =>
      client.call(`/default/cdx?url=https://${name}.example/&fl=url`),
    ),
  );
  return lines.flatMap(({ text }) => /https:[^"]+/.exec(text)?.[0] ?? []);
}

type Give = (request: IncomingMessage, response: ServerResponse) => unknown;
const FIRST_PAGE = { files: [], next: "/webdata?collection=7&page=2" };

/** Files, one of them behind a redirect, and a WASAPI list of two pages that asks for a password. */
async function startService() {
  const authority = await testAuthority();
  const folder = await tempDir("authority");
  const caFile = join(folder.path, "ca.pem");
  await writeFile(caFile, authority.ca);
  const { key, cert } = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  let sent = 0;
  let refused = 0;
  const file = (name: string, { method }: IncomingMessage, response: ServerResponse) => {
    if (method === "GET") sent += 1;
    response.writeHead(200, { etag: '"1"' }).end(method === "GET" ? warc(name) : undefined);
  };
  const withPassword =
    (give: Give): Give =>
    (request, response) => {
      if (request.headers.authorization === `Basic ${btoa("reader:a:b")}`) return give(request, response);
      refused += 1;
      return response.writeHead(401).end();
    };
  const places: Readonly<Record<string, Give>> = {
    "/moved/web.warc.gz": (_request, response) => response.writeHead(302, { location: "/files/web.warc.gz" }).end(),
    "/files/web.warc.gz": (request, response) => file("web", request, response),
    "/files/institution.warc.gz": withPassword((request, response) => file("institution", request, response)),
    "/webdata?collection=7": withPassword((_request, response) => response.end(JSON.stringify(FIRST_PAGE))),
    "/webdata?collection=7&page=2": withPassword((_request, response) => response.end(JSON.stringify(secondPage()))),
  };
  const server = createServer({ key, cert }, (request, response) => {
    const give = places[request.url ?? ""];
    if (give === undefined) response.writeHead(404).end();
    else give(request, response);
  });
  server.listen(0, "localhost");
  await once(server, "listening");
  const url = `https://localhost:${(server.address() as AddressInfo).port}`;
  const secondPage = () => {
    const size = warc("institution").length;
    const locations = [`${url}/files/institution.warc.gz`];
    return { files: [{ filename: "institution.warc.gz", size, locations }], next: null };
  };
  const stop = async () => {
    server.closeAllConnections();
    server.close();
    await once(server, "close");
    await folder.remove();
  };
  return { url, caFile, sent: () => sent, refused: () => refused, stop };
}
