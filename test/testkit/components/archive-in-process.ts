/** An archive in the test's own process, with the peer routes. Callers are identified by a keyword. */
import { createHash } from "node:crypto";
import { Registry } from "prom-client";
import { AccessPolicy } from "../../../node/src/archive/access.ts";
import { DEFAULT_LIMITS, type NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { PrimaryServices } from "../../../node/src/features/primary-services.ts";
import { type InquiryParts, inquire } from "../../../node/src/features/read/attestations/capture-inquiry.ts";
import { entriesOf } from "../../../node/src/platform/config/config-entries.ts";
import { NodeState } from "../../../node/src/platform/lifecycle/node-state.ts";
import { RunningWork } from "../../../node/src/platform/lifecycle/running-work.ts";
import { createLogger } from "../../../node/src/platform/observability/logging.ts";
import type { PublicAppOptions } from "../../../node/src/start/apps/public-app.ts";
import { createArchiveApp, createReplayApp } from "../../../node/src/start/apps/reader-apps.ts";
import { type Archive, openArchive } from "../../../node/src/start/archive/open-archive.ts";
import { createUntrustedLimits } from "../../../node/src/web/limits/untrusted-slots.ts";
import { UploadSlots } from "../../../node/src/web/limits/upload-slots.ts";
import { Logins } from "../../../node/src/web/login/logins.ts";
import { createHttpMetrics } from "../../../node/src/web/metrics.ts";
import { createAuthentication } from "../../../node/src/web/requests/authenticate.ts";
import { SiteHosts } from "../../../node/src/web/requests/site-request.ts";
import { nodeClient } from "../clients/node-client.ts";
import { NodeArchive } from "../clients/uploads.ts";
import { federationOf, SELF } from "../search/federation-in-process.ts";
import { mementosOf, type PeersOfArchive } from "./mementos-in-process.ts";

export const TOKEN = "0123456789abcdef";
/** Values of `Authorization`; an anonymous caller sends none. */
export const CALLERS = {
  anonymous: {},
  token: { authorization: `Bearer ${TOKEN}` },
  trusted: { authorization: "ASFP trusted" },
  stranger: { authorization: "ASFP stranger" },
} as const;
const CALL_MS = 60_000;

export function configOf(dataDir: string, collections: NodeConfig["collections"]): NodeConfig {
  return {
    schemaVersion: 1,
    name: "archive",
    dataDir,
    capabilities: ["store", "search", "index"],
    collections,
    listen: { federation: "127.0.0.1:0" },
    limits: { ...DEFAULT_LIMITS, reserveBytes: 0 },
    logLevel: "error",
  };
}

/** The caller must stop it. */
export async function startedArchive(config: NodeConfig, registry = new Registry()): Promise<Archive> {
  const logger = createLogger("error", "test");
  const archive = openArchive({ config, entries: entriesOf(config), logger, registry, state: new NodeState() });
  await archive.start(AbortSignal.timeout(CALL_MS));
  return archive;
}

export async function storeFile(
  archive: Archive,
  collection: string,
  bytes: Uint8Array,
  filename?: string,
  { again } = { again: false },
) {
  const body = (async function* () {
    yield bytes;
  })();
  const options = { collection, filename, sizeBytes: bytes.length, sha256: undefined, again };
  return archive.services.uploads.upload(body, options, AbortSignal.timeout(CALL_MS));
}

/** What an archive without the component `sync` lacks. */
type Optional = "comparing" | "vouching" | "partial";
type SyncOptions = NonNullable<PublicAppOptions["sync"]>;
const NOT_COMPARING: SyncOptions["comparing"] = {
  compare: async () => ({ answer: undefined, place: { epoch: "none", sequence: 0 } }),
};

const NOT_VOUCHING: SyncOptions["vouching"] = { pieceList: async () => "busy" };

type AppOptions = Omit<SyncOptions, Optional> &
  Partial<Pick<SyncOptions, Optional>> & {
    readonly monotonicMs?: () => number;
    /** Peers whose captures it also shows; absent: it has no peers. */
    readonly peers?: PeersOfArchive;
  };

/** The app of the federation listener, without TLS. */
export function federationApp(
  archive: Archive,
  config: NodeConfig,
  { monotonicMs = () => performance.now(), peers, ...options }: AppOptions,
  copies?: PublicAppOptions["copies"],
) {
  const partial: SyncOptions["partial"] = { get: () => undefined };
  const sync = { comparing: NOT_COMPARING, vouching: NOT_VOUCHING, partial, ...options };
  return createArchiveApp({
    ...sharedOptions(archive, config, { monotonicMs, peers }),
    listener: "federation",
    sync,
    ...(copies && { copies }),
    leafSearch: { isPrivate: sync.isPrivate, hasSearch: true, monotonicMs },
  });
}

/**
 * The app of the listener for local readers.
 *
 * @param primary - makes it that of a read replica
 * @param replace - returns the options that differ from the usual ones
 */
export function localWebApp(
  archive: Archive,
  config: NodeConfig,
  primary?: PublicAppOptions["primary"],
  replace?: (usual: Omit<PublicAppOptions, "listener">) => Partial<PublicAppOptions>,
) {
  const { primaryOnly, ...shared } = sharedOptions(archive, config, { monotonicMs: () => performance.now() });
  const member = primary === undefined ? primaryOnly && { primaryOnly } : { primary };
  return createArchiveApp({
    ...shared,
    ...member,
    ...replace?.(shared),
    listener: "web",
    sites: new SiteHosts(),
    isLocalOnly: true,
  });
}

/** The app of the listener that serves only archived content. */
export function replayApp(archive: Archive, config: NodeConfig) {
  const shared = sharedOptions(archive, config, { monotonicMs: () => performance.now() });
  return createReplayApp({ ...shared, listener: "replay" });
}

function sharedOptions(
  archive: Archive,
  config: NodeConfig,
  { monotonicMs, peers }: { readonly monotonicMs: () => number; readonly peers?: PeersOfArchive | undefined },
): Omit<PublicAppOptions, "listener"> {
  const nodeId = (name: string) => createHash("sha256").update(name).digest("hex");
  const isAccessToken = (offered: string) => offered === TOKEN;
  const logins = new Logins({
    edits: archive.services.edits,
    isAccessToken,
    secret: () => Buffer.from(TOKEN),
    now: () => Date.now(),
  });
  const access = new AccessPolicy(config.collections);
  const withoutHolders: InquiryParts = {
    access,
    questions: { ask: async () => [] },
    directory: { known: () => [] },
    presentId: (id) => id,
    nameForReaders: (id) => id,
    observedSinceMs: () => 0,
  };
  return {
    logger: createLogger("error", "test"),
    metrics: createHttpMetrics(new Registry()),
    services: archive.services,
    access,
    state: new NodeState(),
    federated: federationOf(archive.services, {}),
    mementos: mementosOf(archive.services, peers),
    nodeId: () => SELF,
    primaryOnly: {
      // Tests that need more services of the primary start a whole node.
      ...({} as PrimaryServices),
      attestations: {
        inquire: (...inquiry) => inquire(withoutHolders, ...inquiry),
        signer: () => {
          throw new TypeError("this archive has no identity");
        },
      },
      copyRemovals: {
        assess: async () => undefined,
        during: async <Result>(_removals: unknown, change: () => Promise<Result>) => ({
          result: await change(),
          removed: undefined,
        }),
      },
      changes: {
        record: async () => {},
        latest: async () => [],
        page: async () => ({ changes: [] }),
        all: async function* () {},
      },
      thumbnails: { of: async () => undefined },
    },
    logins,
    callerOf: createAuthentication({
      holderOf: (offered) => logins.holderOf(offered),
      peerOf: (session) => ({ kind: "peer", nodeId: nodeId(session), isTrusted: session.startsWith("trusted") }),
      sessionOf: (request) => logins.sessionOf(request),
    }),
    untrusted: createUntrustedLimits(monotonicMs),
    slots: new UploadSlots(1, new RunningWork()),
    body: { maxBytes: 1 << 30, windowMs: CALL_MS, windowBytes: 1 },
  };
}

const ALONE = {
  isPrivate: () => true,
  hasStore: true,
  offers: { offered: async () => [] },
  sent: { blob: () => {}, bytes: () => {} },
};

const DEFAULT: NodeConfig["collections"] = [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }];

/**
 * Opens the archive in a folder with the API of a running node, for tests that open many: no TLS, no peers, and modules
 * are loaded once.
 */
export async function openFolder(dataDir: string, collections = DEFAULT): Promise<NodeArchive> {
  const config = configOf(dataDir, collections);
  const archive = await startedArchive(config);
  const app = await federationApp(archive, config, ALONE);
  const client = nodeClient(await app.listen({ host: "127.0.0.1", port: 0 }));
  const stop = async (): Promise<void> => {
    await client[Symbol.asyncDispose]();
    await app.close();
    await archive.stop(AbortSignal.timeout(CALL_MS));
  };
  return new NodeArchive({ token: TOKEN, client: { ...client, [Symbol.asyncDispose]: stop } });
}
