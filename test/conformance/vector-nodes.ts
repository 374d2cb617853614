/** Two real nodes that are peers and have the keys A and B of the vectors. B holds one small file. */
import { createPublicKey, type KeyObject } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { signDelegation } from "../../node/src/contract/identity/delegation.ts";
import { nodeIdOf } from "../../node/src/contract/identity/node-id.ts";
import { selfSigned } from "../../node/src/federation/identity/certificate.ts";
import { type NodeClient, nodeClient } from "../testkit/clients/node-client.ts";
import { runNodeCommand } from "../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { keyOf } from "./vectors.ts";

const DAY_MS = 24 * 3_600_000;
const SEARCHABLE = { deadlineMs: 60_000, everyMs: 200 };

export interface VectorKeys {
  readonly nodeId: string;
  readonly identityKey: KeyObject;
  readonly serviceKey: KeyObject;
}

function keysOf(name: "A" | "B"): VectorKeys {
  const identityKey = keyOf(`identity ${name}`);
  return { nodeId: nodeIdOf(createPublicKey(identityKey)), identityKey, serviceKey: keyOf(`service ${name}`) };
}

export const A = keysOf("A");
export const B = keysOf("B");

export const PAGE_URL = "https://example.org/archives";
const RECORDED =
  "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n\r\n" +
  "<title>Web archives</title>\r\n<p>A web archive keeps pages as they were.</p>\r\n";

/** The file that B holds. */
export const FILE = Buffer.from(
  [
    "WARC/1.0",
    "WARC-Type: response",
    `WARC-Target-URI: ${PAGE_URL}`,
    "WARC-Date: 2026-01-02T03:04:05Z",
    "WARC-Record-ID: <urn:uuid:6ba7b810-9dad-11d1-80b4-00c04fd430c8>",
    "Content-Type: application/http; msgtype=response",
    `Content-Length: ${RECORDED.length}`,
    "",
    `${RECORDED}\r\n\r\n`,
  ].join("\r\n"),
);

export interface VectorNodes extends AsyncDisposable {
  readonly a: ArchiveNodeProcess;
  readonly b: ArchiveNodeProcess;
  readonly client: NodeClient;
}

/** @param ports - on which they listen */
export async function startVectorNodes(ports: { readonly a: number; readonly b: number }): Promise<VectorNodes> {
  await using started = new AsyncDisposableStack();
  const start = async (keys: VectorKeys, port: number): Promise<ArchiveNodeProcess> => {
    const folder = started.use(await tempDir("vectors"));
    await writeKeys(join(folder.path, "keys"), keys);
    const args = ["--advertise", `https://localhost:${port}`];
    return started.use(await startArchiveNode({ dataDir: folder.path, port, args }));
  };
  const a = await start(A, ports.a);
  const b = await start(B, ports.b);
  await run("peer", "set", "self", "--name", "Archive A", "--data", a.dataDir);
  await run("peer", "set", "self", "--name", "Archive B", "--data", b.dataDir);
  await run("peer", "add", b.url, "--node-id", B.nodeId, "--data", a.dataDir);
  await run("peer", "add", a.url, "--node-id", A.nodeId, "--data", b.dataDir);
  await run("policy", "add", "copies", "--peer", A.nodeId, "--collection", "default", "--data", b.dataDir);
  const client = started.use(nodeClient(b.url, { ca: b.caPem }));
  await store(b, client);
  // A node signs a new record when it next needs one.
  const hasName = async () => (await readFile(join(a.dataDir, "peer-record.json"), "utf8")).includes("Archive A");
  await waitUntil("the record of A to have its name", hasName, SEARCHABLE);
  const all = started.move();
  return { a, b, client, [Symbol.asyncDispose]: () => all.disposeAsync() };
}

/** Writes keys in the layout that a node generates. */
async function writeKeys(folder: string, { nodeId, identityKey, serviceKey }: VectorKeys): Promise<void> {
  const period = { notBefore: Date.now() - 60_000, notAfter: Date.now() + 90 * DAY_MS };
  const { key, certificate } = await selfSigned({
    commonName: nodeId,
    dnsNames: ["localhost"],
    ipAddresses: ["127.0.0.1"],
    notBefore: new Date(period.notBefore),
    notAfter: new Date(period.notAfter),
  });
  const pem = (secret: KeyObject): string => secret.export({ type: "pkcs8", format: "pem" }).toString();
  const files = {
    "identity.key": pem(identityKey),
    "service.key": pem(serviceKey),
    "delegation.json": JSON.stringify(signDelegation(identityKey, createPublicKey(serviceKey), period)),
    "tls.key": key,
    "tls.crt": certificate,
  };
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
}

async function run(...command: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await runNodeCommand(...command);
  if (exitCode !== 0) throw new Error(`archive-node ${command.join(" ")}: ${stderr}`);
}

async function store(node: ArchiveNodeProcess, client: NodeClient): Promise<void> {
  const headers = { authorization: `Bearer ${node.token}`, "content-type": "application/warc" };
  const path = "/api/v1/collections/default/warcs?filename=archives.warc";
  const { status, text } = await client.call(path, { method: "POST", headers, body: FILE });
  if (status !== 201) throw new Error(text);
  const isFound = async (): Promise<boolean> => {
    const { json } = await client.call("/api/v1/search?q=archive&scope=local");
    return (json as { readonly total: number }).total > 0;
  };
  await waitUntil("the page to be searchable", isFound, SEARCHABLE);
}
