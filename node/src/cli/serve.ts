/**
 * `archive-node serve`: starts the node and waits for SIGTERM or SIGINT. Then it lets in-flight uploads and responses
 * finish, and stops.
 */

import { flushCompileCache } from "node:module";
import { resolve } from "node:path";
import { exitDespiteHangingFolders, hangingFoldersNote } from "../archive/locations/folders/folder-access.ts";
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { EXIT_CODES } from "../contract/config/exit-codes.ts";
import { REPLAY_ADVICE } from "../contract/config/replay-mode.ts";
import { certificateFile } from "../federation/identity/local-identity.ts";
import { type LoadedConfig, loadConfig, type ServeOptions } from "../platform/config/config.ts";
import { memberName } from "../platform/config/env.ts";
import { missingFilesProblem } from "../platform/config/missing-files.ts";
import { untilWritten } from "../platform/files/durable-file.ts";
import { keepReserve } from "../platform/files/space-reserve.ts";
import { anySignal } from "../platform/lifecycle/any-signal.ts";
import { tuneEngineForFiles } from "../platform/lifecycle/engine-flags.ts";
import { releaseMemoryWhenIdle } from "../platform/lifecycle/idle-memory.ts";
import { Supervisor } from "../platform/lifecycle/supervisor.ts";
import { aborted } from "../platform/lifecycle/unless-aborted.ts";
import { createLogger, type Logger } from "../platform/observability/logging.ts";
import { proxiesInUse, proxyProblem, useOutgoingConfig } from "../platform/outgoing/outgoing-settings.ts";
import { ControlServer } from "../start/control/control-server.ts";
import { LiveConfig } from "../start/live-config.ts";
import { createNode } from "../start/node.ts";
import { configuredHosts } from "../start/replay-hosts.ts";
import { assumeRole, type Role, roleChanged } from "../start/role.ts";
import { displayAddress, type Node } from "../start/running-node.ts";
import { awaitLongTransfers, DelayedStop } from "../start/switchover.ts";
import { KeptPorts } from "../web/kept-ports.ts";

/** Together these are less than the 60 s after which Kubernetes kills a pod. A switchover uses up the time of the drain. */
const DRAIN_MS = 40_000;
const STOP_MS = 15_000;
/** Requests that still run after this time are cut off. The databases are closed in any case. */
const HURRIED_STOP_MS = 500;
/** Uploads pause during the drain of a switchover, so longer requests are left to `KeptPorts`. */
const SWITCHOVER_DRAIN_MS = 250;

/** What a node needs from the process that runs it. */
export interface Host {
  readonly stop: AbortSignal;
  /** Receives the text for standard output each time that the node is ready. */
  readonly ready: (announcement: string) => void;
  /** Its name among the members of its archive. Default: that of the primary. */
  readonly memberName?: string | undefined;
  /** Receives the log instead of standard error. */
  readonly log?: { readonly write: (line: string) => void };
}

export async function serve(options: ServeOptions): Promise<number> {
  releaseMemoryWhenIdle();
  tuneEngineForFiles();
  const ready = (announcement: string): void => {
    // Otherwise Node keeps the cache in memory until it exits, and a node that is killed never writes it.
    flushCompileCache();
    process.stdout.write(announcement);
  };
  await serveUntilStopped(options, { stop: stopSignal(), ready, memberName: memberName() }).finally(
    exitDespiteHangingFolders,
  );
  return EXIT_CODES.ok;
}

export async function serveUntilStopped(options: ServeOptions, host: Host): Promise<void> {
  const loaded = await loadConfig(options);
  const logger = createLogger(loaded.config.logLevel, loaded.config.name, host.log);
  const live = new LiveConfig(loaded, options, logger);
  using stop = new DelayedStop(host.stop, DRAIN_MS, logger);
  await using ports = new KeptPorts(logger, stop);
  while (!stop.signal.aborted) {
    try {
      const role = await assumeRole(live.loaded, ports, host.memberName);
      await run({ ...role, stop, ...(live.isWatched && { ports }) }, live, logger, { stop, ready: host.ready });
    } catch (error) {
      if (!live.revert(error)) throw error;
    }
  }
}

/** Runs the node until the process stops or the node must be recreated. */
async function run(
  loaded: Role,
  live: LiveConfig,
  logger: Logger,
  { stop, ready }: Pick<Host, "ready"> & { readonly stop: DelayedStop },
): Promise<void> {
  const { primary, outgoing } = loaded.config;
  useOutgoingConfig(outgoing);
  const proxies = proxiesInUse();
  if (proxies !== undefined) logger.info(proxies, "outgoing connections use a proxy");
  await using folder = new AsyncDisposableStack();
  folder.use(lockDataFolder(loaded.config.dataDir));
  folder.defer(() => untilWritten(loaded.config.dataDir));
  const isReplica = loaded.member === "replica" && primary !== undefined;
  const node = await (isReplica
    ? (await import("../start/replica.ts")).createReplica(loaded, primary.url, logger)
    : createNode(loaded, logger));
  const { settings } = node;
  const file = live.follow(settings);
  node.state.check("configuration-not-applied", () => live.problem);
  node.state.check("configuration-not-applied", proxyProblem);
  node.state.check("folder-unresponsive", hangingFoldersNote);
  node.state.check("configuration-not-applied", () =>
    missingFilesProblem(loaded.config, settings.list("notifications")),
  );
  const supervisor = new Supervisor([...node.components, file.watcher], {
    started: (component) => logger.debug({ component }, "component started"),
    stopFailed: (component, error) => logger.error({ component, err: error }, "component did not stop cleanly"),
  });
  stop.created(loaded, node);
  const newRole = roleChanged(loaded, node.identity);
  const ending = anySignal([stop.signal, node.outdated, file.outdated, newRole]);
  try {
    await supervisor.start(ending, STOP_MS);
  } catch (error) {
    if (!ending.aborted) throw error;
    logger.info("stopped while starting");
    return;
  }
  live.started();
  using _reserve = keepReserve(loaded.config.dataDir);
  if (node.state.phase === "Starting") node.state.setPhase("Serving");
  stop.serves(loaded, newRole);
  announce(loaded, node, logger, ready);
  await aborted(ending);
  if (stop.isSwitching && loaded.assigned?.current(node.identity).state === "Released") {
    await awaitLongTransfers(node.work, stop.leftMs, anySignal([stop.signal, node.outdated]));
  }
  await drainAndStop(node, supervisor, stop, logger);
}

async function drainAndStop(node: Node, supervisor: Supervisor, stop: DelayedStop, logger: Logger): Promise<void> {
  if (node.outdated.aborted) {
    // Accepting another file now would fork the archive's journal.
    node.state.setPhase("Draining");
    await supervisor.stop(0);
    return;
  }
  logger.info("draining");
  if (stop.signal.aborted) node.state.setPhase("Draining");
  else node.state.drainForRestart();
  const afterMs = stop.isSwitching ? SWITCHOVER_DRAIN_MS : stop.leftMs;
  const isFinished = await node.work.finished(AbortSignal.timeout(afterMs));
  if (!isFinished && !stop.isSwitching)
    logger.warn({ afterMs }, "aborting uploads and responses that are still running");
  await supervisor.stop(stop.isHurried ? HURRIED_STOP_MS : STOP_MS);
  logger.info("stopped");
}

/** Prints the ready line with the address, the node id and the options for `curl`. */
function announce(loaded: LoadedConfig, node: Node, logger: Logger, ready: Host["ready"]): void {
  const lines: string[] = [];
  const { nodeId } = node.identity.keys();
  const web = node.webAt();
  const caFile = certificateFile(loaded.config.files.keys);
  const url = `https://${displayAddress(node.boundTo())}`;
  const { tokenFile } = node.identity;
  const control = node.components.find((component) => component instanceof ControlServer);
  control?.publish({ url, caFile: resolve(caFile), tokenFile: resolve(tokenFile) });
  // Pods print no login link, because their output goes to logs that more people can read. Their access token is in a
  // Secret.
  if (loaded.embedded && web !== undefined) {
    const origin = loaded.config.publicUrl ?? `http://${displayAddress(web)}`;
    const link = `${origin}/login?code=${node.logins.newCode()}`;
    lines.push(`To log in with a browser, open this link within 10 minutes. It works once:\n  ${link}\n`);
  }
  const replayMode = configuredHosts(loaded.config).modeOf(true);
  // Without a public address, readers are usually on this machine, where each site has its own host.
  if (loaded.embedded && loaded.config.publicUrl !== undefined) lines.push(`${REPLAY_ADVICE[replayMode]}\n`);
  lines.push(
    `archive-node ready url=${url} node=${nodeId} cacert=${caFile} token=${tokenFile}${web === undefined ? "" : ` web=http://${displayAddress(web)}`}\n`,
  );
  ready(lines.join(""));
  logger.info({ nodeId, listen: node.boundTo(), replayMode }, "node started");
}

function stopSignal(): AbortSignal {
  const controller = new AbortController();
  for (const name of ["SIGTERM", "SIGINT"] as const) process.on(name, () => controller.abort());
  return controller.signal;
}
