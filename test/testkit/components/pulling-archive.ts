/** In-process archives that sync with each other, and scripted servers that act as peers. */

import { generateKeyPairSync, type KeyPairExportResult } from "node:crypto";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Registry } from "prom-client";
import { FixityPass } from "../../../node/src/archive/integrity/fixity-pass.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { FederationDocument, PolicyEntry } from "../../../node/src/contract/documents/documents.ts";
import type { PieceListSigner, ReconcileService } from "../../../node/src/features/federate/peer-api/sync-options.ts";
import { Bans } from "../../../node/src/federation/peers/bans.ts";
import { createSyncMetrics } from "../../../node/src/federation/sync/metrics.ts";
import { OwnLists } from "../../../node/src/federation/sync/pieces/own-lists.ts";
import { Inventories } from "../../../node/src/federation/sync/reconcile/inventories.ts";
import type { AuditPace } from "../../../node/src/federation/sync/replication/audits.ts";
import type { CopySites } from "../../../node/src/federation/sync/replication/copy-placement.ts";
import type { PolicyLine } from "../../../node/src/federation/sync/report.ts";
import { createSync, type Sync } from "../../../node/src/federation/sync/sync.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { createLogger } from "../../../node/src/platform/observability/logging.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { type TempDir, tempDir } from "../temp-dir.ts";
import { waitUntil } from "../wait-until.ts";
import { CALLERS, configOf, federationApp, startedArchive } from "./archive-in-process.ts";
import { type LoopbackCalls, loopbackCalls } from "./loopback-calls.ts";
import { noEvidence } from "./no-evidence.ts";

export const UNRESTRICTED = { embargoSeconds: 0, exclude: [] };
export const PUBLIC = [
  { name: "default", access: "Public", ...UNRESTRICTED },
] as const satisfies NodeConfig["collections"];
export const PEER = "a".repeat(64);
const SELF = "b".repeat(64);
export const DEADLINE_MS = 60_000;
const POLICY: PolicyEntry = { name: "copies", intervalSeconds: 1 };

/** The service key of a node id, the same throughout the process. */
export function serviceKeyOf(nodeId: string): KeyPairExportResult<object> {
  const keys = serviceKeys.get(nodeId) ?? generateKeyPairSync("ed25519");
  serviceKeys.set(nodeId, keys);
  return keys;
}
const serviceKeys = new Map<string, KeyPairExportResult<object>>();

const ended: (() => Promise<unknown>)[] = [];

/** Stops everything that was started, in reverse order. */
export async function stopArchives(): Promise<void> {
  for (const end of ended.splice(0).reverse()) await end();
}

async function folder(): Promise<TempDir> {
  const dir = await tempDir("federation-pull");
  ended.push(() => dir.remove());
  return dir;
}

interface ArchiveOptions {
  readonly limits?: Partial<NodeConfig["limits"]>;
  /** Of the archive; absent: a folder of its own. */
  readonly dataDir?: string;
  readonly objectStore?: NodeConfig["objectStore"];
}

async function archiveWith(collections: NodeConfig["collections"], options: ArchiveOptions = {}) {
  const { limits, dataDir, objectStore } = options;
  const dir = { path: dataDir ?? (await folder()).path };
  const base = configOf(dir.path, collections);
  const config = { ...base, limits: { ...base.limits, ...limits }, ...(objectStore && { objectStore }) };
  const archive = await startedArchive(config);
  ended.push(() => archive.stop(AbortSignal.timeout(DEADLINE_MS)));
  return { dir: dir.path, config, archive };
}

/** An archive that peers can call. */
export async function holder(
  collections: NodeConfig["collections"] = PUBLIC,
  nodeId = PEER,
  options: ArchiveOptions = {},
) {
  const held = await archiveWith(collections, options);
  const offers = { offered: async () => [] };
  const sent = { blob: () => {}, bytes: () => {} };
  const inventories = new Inventories(held.archive.services.holdings);
  ended.push(() => inventories.close());
  const comparing: ReconcileService = {
    compare: async (collection, message, signal) => {
      const { value, place } = await inventories.ask("answer", collection, { collection, message }, signal);
      return { answer: value, place };
    },
  };
  const signer = () => ({ nodeId, serviceKey: serviceKeyOf(nodeId).privateKey });
  const lists = new OwnLists({ stored: held.archive.services.stored, signer, lifetime: new AbortController().signal });
  const vouching: PieceListSigner = { pieceList: (file) => lists.signed(file) };
  const sync = { isPrivate: () => true, hasStore: true, offers, comparing, vouching, sent };
  const app = await federationApp(held.archive, held.config, sync);
  const url = await app.listen({ port: 0, host: "127.0.0.1" });
  ended.push(() => app.close());
  return { ...held, url, app };
}

export interface Puller {
  readonly sync: Sync;
  readonly calls: LoopbackCalls;
  readonly archive: Archive;
  readonly config: NodeConfig;
  readonly dir: string;
  readonly registry: Registry;
  /** Restarts the component on the same folder. */
  readonly again: () => Promise<Puller>;
  readonly setPolicies: (...policies: PolicyEntry[]) => void;
}

export interface PullerOptions extends ArchiveOptions {
  readonly address: (nodeId: string) => string | undefined;
  readonly nodeId?: string;
  /** Identifies it to peers; absent: its id. */
  readonly session?: string;
  /** Node ids; absent: one. */
  readonly peers?: readonly string[];
  readonly policies?: readonly PolicyEntry[];
  /** Of the node, whatever its policies say; absent: none. */
  readonly speeds?: FederationDocument["limits"];
  /** Dry-run policies. */
  readonly dryRuns?: readonly PolicyEntry[];
  /** Policies whose peers are notified of new files. */
  readonly announcements?: readonly PolicyEntry[];
  readonly collections?: NodeConfig["collections"];
  /** Runs after the archive has started and before syncing begins. */
  readonly beforeSync?: (archive: Archive) => Promise<void>;
  /** Runs fixity passes and repairs at this interval. */
  readonly checksEveryMs?: number;
  readonly auditPace?: AuditPace;
  readonly evidence?: typeof noEvidence;
  /** Absent: all nodes respond, have equal free space, and have nothing in common. */
  readonly sites?: CopySites;
}

function alike(self: string): CopySites {
  const site = (nodeId: string) => ({ nodeId, freeBytes: 1_000_000, group: nodeId });
  return { own: async () => site(self), of: (nodeId) => ({ ...site(nodeId), answers: true, isTrusted: true }) };
}

export async function puller(options: PullerOptions): Promise<Puller> {
  const held = await archiveWith(options.collections ?? PUBLIC, options);
  await options.beforeSync?.(held.archive);
  return onFolder(options, held);
}

async function onFolder(options: PullerOptions, held: Awaited<ReturnType<typeof archiveWith>>): Promise<Puller> {
  // Each is a different caller, because concurrent responses are limited per caller.
  const calls = loopbackCalls(
    options.address,
    `${CALLERS.trusted.authorization}${options.session ?? options.nodeId ?? ""}`,
  );
  const registry = new Registry();
  const { nodeId = SELF, checksEveryMs } = options;
  const logger = createLogger("error", "test");
  const listeners: (() => void)[] = [];
  let document: FederationDocument = {
    sequence: 1,
    issuedAt: "2026-01-02T03:04:05Z",
    node: "b",
    digest: "",
    peers: (options.peers ?? [PEER]).map((nodeID) => ({ nodeID, endpoints: [] })),
    policies: [...(options.policies ?? [POLICY])],
    ...(options.speeds && { limits: options.speeds }),
    ...(options.dryRuns && { dryRuns: [...options.dryRuns] }),
    ...(options.announcements && { announcements: [...options.announcements] }),
  };
  const sync = createSync({
    config: held.config,
    archive: held.archive.services,
    calls,
    federation: () => document,
    onSettingsChange: (listener) => {
      listeners.push(listener);
      held.archive.services.settings.onChange("collections", listener);
    },
    metrics: createSyncMetrics(registry),
    logger,
    evidence: options.evidence ?? noEvidence,
    hasMirrors: () => false,
    fromBucket: async () => false,
    ...(checksEveryMs !== undefined && { repairAgainMs: checksEveryMs }),
    ...(options.auditPace && { auditPace: options.auditPace }),
    signer: () => ({ nodeId, serviceKey: serviceKeyOf(nodeId).privateKey }),
    serviceKeyOf: (peer) => serviceKeyOf(peer).publicKey,
    bans: new Bans({ nowMs: () => Date.now(), keep: () => {} }),
    sites: options.sites ?? alike(nodeId),
    trust: { ownIds: () => [nodeId], partners: () => [], blocked: () => [], isKnown: () => false, onChange: () => {} },
  });
  await sync.start(AbortSignal.timeout(DEADLINE_MS));
  const checked = { file: dataFiles(held.config.dataDir).fixity, stored: held.archive.services.stored, logger };
  const fixity =
    checksEveryMs === undefined
      ? undefined
      : new FixityPass({ ...checked, copyMap: "kept" }, { restMs: 0, intervalMs: checksEveryMs });
  await fixity?.start();
  let isOver = false;
  const stop = async () => {
    if (isOver) return;
    isOver = true;
    await fixity?.stop();
    await sync.stop(AbortSignal.timeout(DEADLINE_MS));
    await calls[Symbol.asyncDispose]();
  };
  ended.push(stop);
  const again = async () => {
    await stop();
    return onFolder(options, held);
  };
  const setPolicies = (...policies: PolicyEntry[]) => {
    document = { ...document, policies };
    for (const listener of listeners) listener();
  };
  return { sync, calls, archive: held.archive, config: held.config, dir: held.dir, registry, again, setPolicies };
}

/** Serves a syncing archive to peers. @returns its address, and how many bytes peers read from it */
export async function serveToPeers({ archive, config, sync }: Puller) {
  let bytes = 0;
  const count = (more: number): void => {
    bytes += more;
  };
  const sent = { blob: () => {}, bytes: count };
  const services = { offers: sync, comparing: sync, vouching: sync, partial: sync.partial, slowed: sync.slowed };
  const options = {
    isPrivate: () => true,
    hasStore: true,
    ...services,
    sent,
    stopped: sync.stopped,
    isPartial: sync.mirrors.isPartial,
  };
  const copies = { keeping: sync.keeping, hasStore: true, monotonicMs: () => performance.now() };
  const app = await federationApp(archive, config, options, copies);
  const url = await app.listen({ port: 0, host: "127.0.0.1" });
  ended.push(() => app.close());
  return { url, sentBytes: () => bytes };
}

export const eventually = <T>(what: string, look: () => Promise<T | undefined | false> | T | undefined | false) =>
  waitUntil(what, look, { deadlineMs: DEADLINE_MS });

export async function untilPolicyLine({ sync }: Puller, fits: (line: PolicyLine) => boolean): Promise<PolicyLine> {
  let seen: readonly PolicyLine[] = [];
  try {
    return await eventually("the policy to stand so", async () => {
      seen = await sync.list();
      return seen.find(fits);
    });
  } catch (error) {
    throw new Error(`${(error as Error).message}: ${JSON.stringify(seen)}`, { cause: error });
  }
}
export const missingFor = (reason: string) => (one: PolicyLine) => one.missing[0]?.reason === reason;

/** A peer with scripted responses. */
export async function scriptedServer(
  answer: (path: string, response: ServerResponse, range: string | undefined) => void,
) {
  const server: Server = createServer((request, response) => {
    const path = (request.url ?? "").replace("/api/v1/federation", "");
    answer(path, response, request.headers.range);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  ended.push(async () => {
    server.closeAllConnections();
    server.close();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

export function sendJson(response: ServerResponse, value: unknown): void {
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(value));
}

/** Lists one file of a Public collection, regardless of what it then sends. */
export function oneFileListing(
  hash: string,
  size: number,
  blob: (response: ServerResponse, range: string | undefined) => void,
) {
  return scriptedServer((path, response, range) => {
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/sync/changes")) {
      const items = path.includes("since=")
        ? []
        : [{ seq: 1, op: "have", hash, size, t: 0, media: "application/gzip" }];
      sendJson(response, { epoch: "e", items, next: "e:1", more: false });
    } else if (path.startsWith("/sync/reconcile")) response.writeHead(404).end();
    else blob(response, range);
  });
}
