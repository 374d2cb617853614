/**
 * Three archives in a real cluster, each with a book of its own, crawled by GNU wget: a search across all three, a book that is
 * copied, and an archive that is stopped. Peers use mutual TLS. The tests build on each other, in order.
 */
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { basename } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FederatedResponse } from "../../node/src/archive/archive.ts";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { e2eCluster, kubectl, machineAddress, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects, federationPeer } from "../testkit/cluster/peering-in-cluster.ts";
import { type CrawledBook, crawledBook } from "../testkit/search/crawled-book.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const NAMESPACE = "archive-e2e-books";
const API_VERSION = "archivestream.io/v1alpha1";
const COLLECTION = "books";
/** Holds the file whose copying is measured. No book is copied with it, so each of them stays where later tests expect it. */
const BULK = "bulk";
/** Which book each archive holds. */
const BOOKS = { north: "python", east: "git", south: "postgresql" } as const;
type Name = keyof typeof BOOKS;
const NAMES = Object.keys(BOOKS) as Name[];
const SOON = { deadlineMs: 180_000, everyMs: 500 };
const QUERY_MS = 10_000;
const MINUTE_MS = 60_000;
/** Bytes per second. */
const SPEED = 512 * 1024;
const MEASURED_MS = 12_000;
const SLOW_SECONDS = 40;
/** About 120 MB each, so that more than 2 GB are copied. */
const DOWNLOADS = 17;

const cluster = e2eCluster();
let folder: TempDir;
let archives: Readonly<Record<Name, NodeArchive>>;
let books: Readonly<Record<Name, CrawledBook>>;
const ids = new Map<Name, string>();

const inNamespace = (...args: string[]) => kubectl(cluster, ["-n", NAMESPACE, ...args]);
const field = (object: string, path: string) => inNamespace("get", ...object.split(" "), "-o", `jsonpath=${path}`);

const archiveNode = (name: Name) => ({
  apiVersion: API_VERSION,
  kind: "ArchiveNode",
  metadata: { namespace: NAMESPACE, name, labels: { book: BOOKS[name] } },
  spec: {
    storage: { size: "5Gi" },
    collections: [COLLECTION, BULK].map((collection) => ({ name: collection, access: "Public" })),
    endpoint: { service: { type: "NodePort" }, mtls: { mode: "Enabled" } },
  },
});

function peer(name: Name) {
  const made = federationPeer(NAMESPACE, name, { nodeRef: { name } });
  return { ...made, metadata: { ...made.metadata, labels: { book: BOOKS[name] } } };
}

/** Copies the book of the north to the east. */
const policy = (name: string) => ({
  apiVersion: API_VERSION,
  kind: "SyncPolicy",
  metadata: { namespace: NAMESPACE, name },
  spec: {
    nodeSelector: { matchLabels: { book: BOOKS.east } },
    peerSelector: { matchLabels: { book: BOOKS.north } },
    interval: "10s",
  },
});

/** `22:00`, at this offset from now, in UTC. */
const clockAt = (aheadMs: number) => new Date(Date.now() + aheadMs).toISOString().slice(11, 16);

async function reach(name: Name): Promise<NodeArchive> {
  const host = await machineAddress(cluster);
  const port = await field(`service ${name}`, `{.spec.ports[?(@.name=="web")].nodePort}`);
  const token = Buffer.from(await field(`secret ${name}-access`, "{.data.token}"), "base64").toString();
  return new NodeArchive({ token, client: nodeClient(`http://${host}:${port}`) });
}

async function fill(name: Name): Promise<void> {
  for (const file of books[name].files) {
    const { status, json } = await archives[name].upload(
      await readFile(file),
      COLLECTION,
      `?filename=${basename(file)}`,
    );
    expect(status).toBe(201);
    await archives[name].searchable((json as { hash: string }).hash, COLLECTION);
  }
}

async function search(name: Name, query: string, more = ""): Promise<FederatedResponse> {
  const parameters = `q=${encodeURIComponent(query)}&limit=50&timeout_ms=${QUERY_MS}${more}`;
  const { status, json } = await archives[name].get(`/api/v1/search?${parameters}`);
  expect(status).toBe(200);
  return json as FederatedResponse;
}

/** Archives that hold a hit of the result. */
const holders = ({ hits }: FederatedResponse) =>
  NAMES.filter((name) => hits.some(({ sources }) => sources.includes(ids.get(name) ?? "")));

beforeAll(async () => {
  folder = await tempDir("e2e-books");
  await provideRestrictedNamespace(cluster, NAMESPACE);
  await applyObjects(cluster, ...NAMES.flatMap((name) => [archiveNode(name), peer(name)]));
  const crawled = (name: Name) => crawledBook(BOOKS[name], folder.path, name === "north" ? DOWNLOADS : 0);
  const [north, east, south] = await Promise.all(NAMES.map(crawled));
  books = { north, east, south } as typeof books;
  await inNamespace("wait", "anode,fpeer", "--all", "--for=condition=Ready", "--timeout=240s");
  archives = { north: await reach("north"), east: await reach("east"), south: await reach("south") };
  for (const name of NAMES) ids.set(name, await field(`anode ${name}`, "{.status.nodeID}"));
});

afterAll(async () => {
  for (const name of NAMES) await archives?.[name][Symbol.asyncDispose]();
  await folder.remove();
});

test("a search returns pages of all three archives", async () => {
  await Promise.all(NAMES.map(fill));
  const result = await waitUntil(
    "pages of all three",
    async () => {
      const found = await search("east", "regular expression");
      return holders(found).length === NAMES.length && found;
    },
    SOON,
  );
  expect(result.coverage).toMatchObject({ documents: 1, peers: { selected: 2, answered: 2, failed: 0 } });
});

test("peers use mutual TLS if both enable it", async () => {
  const metrics = `/api/v1/namespaces/${NAMESPACE}/pods/east-0:9090/proxy/metrics`;
  const areConnected = async () =>
    (await kubectl(cluster, ["get", "--raw", metrics])).includes('archivestream_peers_connected{profile="mtls"} 2');
  await waitUntil("both peers to be connected by mutual TLS", areConnected, SOON);
});

test("an applied policy copies a book, and `kubectl get` reports when it is complete", async () => {
  await applyObjects(cluster, policy("library"));
  const isDone = async () => /^library +True +1 +1 .*Succeeded/m.test(await inNamespace("get", "spol"));
  await waitUntil("the run to succeed", isDone, SOON);
  const there = await archives.north.hashes(COLLECTION);
  const here = await archives.east.hashes(COLLECTION);
  expect(here).toEqual(expect.arrayContaining([...there]));
  const [url = ""] = books.north.urls;
  expect(await archives.east.cdx(url, COLLECTION)).toHaveLength(1);
  const isFoundHere = async () =>
    (await search("east", "asyncio", "&scope=local")).hits.some(({ url }) =>
      url.startsWith("http://python.example.org/"),
    );
  await waitUntil("the copied pages to be found by the archive itself", isFoundHere, SOON);
});

test("two policies for the same archives name each other", async () => {
  await applyObjects(cluster, policy("rival"));
  const conflict = (name: string) => field(`spol ${name}`, `{.status.conditions[?(@.type=="Conflicted")].message}`);
  await waitUntil("the newer one to yield", async () => (await conflict("rival")).includes("library wins"), SOON);
  await waitUntil(
    "the older one to report the conflict",
    async () => (await conflict("library")).includes("wins over SyncPolicy rival"),
    SOON,
  );
});

test("a policy copies at the bandwidth of its current window", async () => {
  const bytes = sampleFile({ name: "slow", pages: 1, padding: randomBytes(SLOW_SECONDS * SPEED) }).bytes;
  expect((await archives.south.upload(bytes, BULK)).status).toBe(201);
  const between = (fromMs: number, toMs: number) => ({ start: clockAt(fromMs), end: clockAt(toMs) });
  const windows = [
    { ...between(-10 * MINUTE_MS, 50 * MINUTE_MS), bandwidth: 2 * SPEED },
    { ...between(50 * MINUTE_MS, 110 * MINUTE_MS), bandwidth: SPEED },
  ];
  const { metadata, ...slow } = policy("slow");
  const selectors = {
    nodeSelector: { matchLabels: { book: BOOKS.north } },
    peerSelector: { matchLabels: { book: BOOKS.south } },
  };
  const collections = { include: [BULK] };
  const spec = { ...slow.spec, ...selectors, collections, windows, limits: { bandwidth: 4 * SPEED } };
  const received = async () => {
    const path = `/api/v1/namespaces/${NAMESPACE}/pods/north-0:9090/proxy/metrics`;
    const [, count] =
      /^archivestream_sync_bytes_total\{direction="received"\} (\d+)/m.exec(
        await kubectl(cluster, ["get", "--raw", path]),
      ) ?? [];
    return { atMs: performance.now(), bytes: Number(count) };
  };
  const before = await received();
  await applyObjects(cluster, { ...slow, metadata, spec });
  const first = await waitUntil(
    "the first bytes",
    async () => {
      const now = await received();
      return now.bytes > before.bytes && now;
    },
    SOON,
  );
  const last = await waitUntil(
    "some seconds of copying",
    async () => {
      const now = await received();
      return now.atMs - first.atMs > MEASURED_MS && now;
    },
    SOON,
  );
  const speed = ((last.bytes - first.bytes) / (last.atMs - first.atMs)) * 1_000;
  expect(speed / (2 * SPEED)).toBeGreaterThan(0.9);
  expect(speed / (2 * SPEED)).toBeLessThan(1.1);
  await inNamespace("delete", "spol/slow");
});

test("a search reports what is missing while an archive is stopped", async () => {
  await inNamespace("scale", "anode/south", "--replicas=0");
  await inNamespace("wait", "pod/south-0", "--for=delete", "--timeout=120s");
  const result = await search("east", "regular expression");
  expect(holders(result)).toEqual(["north", "east"]);
  const missing = result.peers.find(({ node_id }) => node_id === ids.get("south"));
  expect(missing?.status).toMatch(/^(unreachable|timeout|breaker_open|dead)$/);
  expect(missing?.reason).toBeTruthy();
  expect(result.coverage.documents).toBeLessThan(1);
  expect(result.totalIsLowerBound).toBe(true);
});
