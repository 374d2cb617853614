/** Creates the listeners that the primary and the read replicas have in common. */

import type { Registry } from "prom-client";
import { AccessPolicy } from "../archive/access.ts";
import type { ArchiveServices } from "../archive/archive.ts";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import type { AdminRoutesOptions } from "../features/operate/operator-api/api.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import { forwardersOf } from "../platform/config/forwarders.ts";
import { type HostPort, parseHostPort } from "../platform/config/host-port.ts";
import type { RunningWork } from "../platform/lifecycle/running-work.ts";
import { createDeferredApp } from "../web/deferred-app.ts";
import { type PublicListener, publicListener } from "../web/kept-ports.ts";
import type { SharedCounter } from "../web/limits/request-counts.ts";
import { createUntrustedLimits } from "../web/limits/untrusted-slots.ts";
import { UploadSlots } from "../web/limits/upload-slots.ts";
import { Listener } from "../web/listener.ts";
import { createAdminApp } from "./apps/admin-app.ts";
import { createMetricsApp } from "./apps/metrics-app.ts";
import { createPeerApp, type PublicAppOptions } from "./apps/public-app.ts";
import { configuredHosts } from "./replay-hosts.ts";
import type { Role } from "./role.ts";

/** Minimum upload rate: 16 KiB per 20 s of waiting, so that a very slow client cannot occupy a slot for long. */
const UPLOAD_PACE = { windowMs: 20_000, windowBytes: 16 * 1024 };

interface ListenerParts extends Pick<PublicAppOptions, "logger" | "metrics" | "state"> {
  readonly loaded: LoadedConfig & Pick<Role, "stop">;
  readonly registry: Registry;
  readonly identity: NodeIdentity;
}

export async function probeListener({
  loaded,
  logger,
  metrics,
  registry,
  state,
}: Pick<ListenerParts, "loaded" | "logger" | "metrics" | "registry" | "state">): Promise<readonly Listener[]> {
  const address = loaded.config.listen.metrics;
  if (address === undefined) return [];
  const app = await createMetricsApp({ logger, metrics, listener: "metrics", registry, state });
  return [new Listener("metrics", app, parseHostPort(address, "listen.metrics"))];
}

interface AccessParts extends Pick<ArchiveServices, "collectionList" | "withdrawals" | "trials"> {
  /** Absent on a read replica, which serves no peers. */
  readonly presentId?: (nodeId: string) => string;
}

/** Access policy and concurrency limits of the public listeners. */
export function admission(
  { limits }: NodeConfig,
  work: RunningWork,
  { collectionList, withdrawals, trials, presentId }: AccessParts,
  counter?: SharedCounter,
): Pick<PublicAppOptions, "access" | "slots" | "untrusted" | "body"> {
  return {
    access: new AccessPolicy(
      collectionList.all,
      withdrawals.countsIn,
      presentId,
      collectionList.publicNames.isDisplaced,
      collectionList.opening,
      trials.shownIn,
    ),
    slots: new UploadSlots(limits.concurrentUploads, work),
    untrusted: createUntrustedLimits(() => performance.now(), counter),
    body: { ...UPLOAD_PACE, maxBytes: limits.uploadBytes },
  };
}

/** Default address for local readers if `listen.web` is not set. */
const LOCAL_WEB = { host: "127.0.0.1", port: 8480 };

/**
 * Creates the `replay` and `web` listeners if they are configured. A standalone archive always has `web`, because
 * browsers can show archived sites on their own hosts only if they do not have to accept the node's own certificate.
 */
export async function readerListeners(
  loaded: LoadedConfig,
  shared: Omit<PublicAppOptions, "listener">,
): Promise<readonly PublicListener[]> {
  const { config, embedded } = loaded;
  const { replay, web } = config.listen;
  const sites = configuredHosts(config);
  shared.state.check("configuration-not-applied", () => sites.problems);
  const options = { ...shared, forwardedBy: forwardersOf(config).web };
  const listeners: PublicListener[] = [];
  if (replay !== undefined) {
    const address = parseHostPort(replay, "listen.replay");
    const app = await replayApp({ ...options, listener: "replay" }, address);
    listeners.push(publicListener(loaded, { name: "replay", address }, app));
  }
  if (web !== undefined) {
    const address = parseHostPort(web, "listen.web");
    const app = await archiveApp({ ...options, listener: "web", sites }, address);
    listeners.push(publicListener(loaded, { name: "web", address }, app));
  } else if (embedded) {
    const app = await archiveApp({ ...shared, listener: "web", sites, isLocalOnly: true }, LOCAL_WEB);
    const onNoPort = (error: unknown) =>
      shared.logger.warn(
        { err: error },
        "the pages for readers are on the HTTPS port only: no port is free for plain HTTP",
      );
    listeners.push(publicListener(loaded, { name: "web", address: LOCAL_WEB, onNoPort }, app));
  }
  return listeners;
}

type App = Awaited<ReturnType<typeof createPeerApp>>;

/** Fastify opens a second server for the other address of `localhost`, which reaches only the routes of the app that listens. */

const canDefer = ({ host }: HostPort): boolean => host !== "localhost";

async function replayApp(options: PublicAppOptions, address: HostPort): Promise<App> {
  const create = async () => (await import("./apps/reader-apps.ts")).createReplayApp(options);
  return canDefer(address) ? createDeferredApp(options, create) : create();
}

/** For `federation`, `mtls` and `web`. Peers, read replicas and probes are served without loading the pages and the API. */
export async function archiveApp(options: PublicAppOptions, address: HostPort): Promise<App> {
  const create = async (hasPeerRoutes: boolean) =>
    (await import("./apps/reader-apps.ts")).createArchiveApp(options, { hasPeerRoutes });
  if (!canDefer(address)) return create(true);
  return createDeferredApp(options, () => create(false), await createPeerApp(options));
}

export async function adminListener(
  {
    loaded,
    logger,
    metrics,
    identity,
    state,
  }: Pick<ListenerParts, "loaded" | "logger" | "metrics" | "identity" | "state">,
  admin: Omit<AdminRoutesOptions, "offer" | "awaitStop">,
): Promise<Listener | undefined> {
  const address = loaded.config.listen.admin;
  const tls = identity.adminTls();
  if (address === undefined || tls === undefined) return undefined;
  const { stop } = loaded;
  const app = await createAdminApp({
    logger,
    metrics,
    listener: "admin",
    tls,
    admin: {
      ...admin,
      offer: (name, document) => identity[name].offer(document),
      awaitStop: stop && ((question) => stop.answer(question, state.draining)),
    },
  });
  return new Listener("admin", app, parseHostPort(address, "listen.admin"));
}
