/**
 * Nodes with CA certificates behind a real proxy, with TLS passthrough and with re-encryption.
 *
 * @module-tag system
 */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { type IssuedPair, testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { haproxy, hasHaproxy } from "../../testkit/servers/haproxy.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MEET = { deadlineMs: 90_000 };
const HOST = "localhost";
const open: AsyncDisposable[] = [];
afterEach(async () => {
  for (const one of open.splice(0).reverse()) await one[Symbol.asyncDispose]();
});

interface Behind {
  readonly node: TestNode;
  /** At the proxy. */
  readonly url: string;
  readonly file: SampleFile;
}

/** A private node with one page, reachable only through the proxy. */
async function nodeBehind(
  name: string,
  at: { readonly port: number; readonly nodePort: number },
  ca: string,
  pair: IssuedPair,
) {
  const folder = await tempDir(name);
  open.push({ [Symbol.asyncDispose]: () => folder.remove() });
  const keys = join(folder.path, "keys");
  await ensureLocalIdentity({ keys, accessTokenFile: join(folder.path, "access-token") }, new Date());
  await writeFile(join(keys, "tls.key"), pair.key);
  await writeFile(join(keys, "tls.crt"), pair.cert);
  const { files: _own, ...config } = embeddedConfig(folder.path);
  const configFile = join(folder.path, "config.json");
  const tlsEndsAt = name === "terminated" ? "proxy" : "node";
  await writeFile(configFile, JSON.stringify({ ...config, tlsEndsAt }));
  const url = `https://${HOST}:${at.port}`;
  const args = ["--config", configFile, "--trust", "Private", "--advertise", url];
  const node = await startTestNode({ dataDir: folder.path, port: at.nodePort, args });
  open.push(node);
  const file = sampleFile({ name, pages: 1 });
  await using archive = new NodeArchive({ ...node, caPem: ca });
  expect((await archive.upload(file.bytes)).status).toBe(201);
  return { node, url, file };
}

const add = (one: Behind, { node, url }: Behind) => addPeer(one.node, { url, nodeId: node.nodeId });

/** A request as from a browser: by host name, trusting only the CA certificate. */
function finds(one: Behind, { file }: Behind, ca: string): Promise<unknown> {
  const look = async () => {
    await using client = nodeClient(one.url, { ca });
    const { json } = await client.call(`/api/v1/search?q=${file.word}&timeout_ms=5000`);
    return (json as FederatedResponse).hits.length === 1;
  };
  return waitUntil("the peer's page", look, MEET);
}

test.skipIf(!hasHaproxy())("a federation works behind TLS passthrough and TLS termination", async () => {
  const authority = await testAuthority();
  const issue = () => authority.issue({ commonName: HOST, usage: "serverAuth" });
  const place = async () => ({ port: await freePort(), nodePort: await freePort() });
  const first = await place();
  const second = await place();
  const impostor = await place();
  const pair = await issue();
  const other = await issue();
  const pem = ({ cert, key }: IssuedPair) => `${cert}\n${key}`;
  open.push(
    await haproxy([
      first,
      { ...second, certificate: pem(pair) },
      { port: impostor.port, nodePort: second.nodePort, certificate: pem(other), refusesTunnels: true },
    ]),
  );
  const passed = await nodeBehind("passed", first, authority.ca, await issue());
  const terminated = await nodeBehind("terminated", second, authority.ca, pair);
  await Promise.all([add(passed, terminated), add(terminated, passed)]);
  await Promise.all([finds(passed, terminated, authority.ca), finds(terminated, passed, authority.ca)]);
  // A server that terminates TLS with another certificate, and so sees the requests, is not authenticated.
  const impostorUrl = `https://${HOST}:${impostor.port}`;
  const refused = await runNodeCommand("peer", "add", impostorUrl, "--data", passed.node.dataDir);
  expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("without proof") as string });
});
