/** Runs commands on the folder of a stopped node, while holding the folder's lock. */

import { existsSync } from "node:fs";
import { recordOfflineChange } from "../archive/edits/audit-log.ts";
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { SavedSessions } from "../collect/sessions/saved-sessions.ts";
import { operationNamed } from "../features/operations.ts";
import { ensureLocalIdentity, localNodeId } from "../federation/identity/local-identity.ts";
import { tokenFileOf } from "../federation/identity/node-identity.ts";
import { ControlError } from "../operations/errors.ts";
import { embeddedConfig } from "../platform/config/config.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { lastRun } from "../start/archive/last-run.ts";
import {
  type CommandContext,
  type CommandName,
  type CommandParams,
  type CommandResults,
  type OldName,
  READING,
  runControlCommand,
} from "../start/control/commands.ts";
import { openStoppedSecrets } from "../start/secrets.ts";
import { invokeOnStopped } from "./stopped/stopped-parts.ts";

const COMMAND_MS = 20_000;

/** @throws {ControlError} @throws {IdentityError} @throws {StartError} `DATA_UNUSABLE` */
export async function runOnStoppedNode<C extends CommandName>(
  dataDir: string,
  name: C,
  params: CommandParams<C>,
): Promise<CommandResults[C]> {
  using _lock = lockDataFolder(dataDir);
  await using opened = new AsyncDisposableStack();
  const operation = operationNamed(name);
  if (operation !== undefined) return (await invokeOnStopped(operation, dataDir, params, opened)) as CommandResults[C];
  const old = name as OldName;
  if (!READING.has(old) && (await lastRun(dataDir)).isReplica === true) throw new ControlError("STOPPED_REPLICA", {});
  const context = await stoppedNode(dataDir, old, opened);
  return (await runControlCommand(old, context, params as never, AbortSignal.timeout(COMMAND_MS))) as CommandResults[C];
}

/**
 * Returns the node id of a folder. Creates the identity if needed, so that ids can be exchanged before the first start.
 */
export async function nodeIdIn(dataDir: string): Promise<string> {
  const held = await localNodeId(localFilesOf(dataDir).keys);
  if (held !== undefined) return held;
  using _lock = lockDataFolder(dataDir);
  return await ensureNodeId(dataDir);
}

/** The same, for a caller that holds the folder's lock. */
export async function ensureNodeId(dataDir: string): Promise<string> {
  const files = localFilesOf(dataDir);
  await ensureLocalIdentity(files, new Date());
  return (await localNodeId(files.keys)) ?? "";
}

/** Where a node without an operator keeps keys and token. */
export function localFilesOf(dataDir: string) {
  const config = embeddedConfig(dataDir);
  return { keys: config.files.keys, accessTokenFile: tokenFileOf({ config, embedded: true }) };
}

/** @param opened - receives what a command opens */
async function stoppedNode(dataDir: string, name: OldName, opened: AsyncDisposableStack): Promise<CommandContext> {
  const { trust, keys } = dataFiles(dataDir);
  // Earlier releases leave no record. Under the operator, their folder has a copy of the trust document, but no keys.
  const { isManaged = existsSync(trust) && !existsSync(keys) } = await lastRun(dataDir);
  const nodeId = isManaged ? "" : await ensureNodeId(dataDir);
  return {
    nodeId: () => nodeId,
    federation: async () => {
      if (isManaged && !READING.has(name)) throw new ControlError("DOCUMENTS_MANAGED", {});
      const { openStoppedFederation } = await import("./stopped/stopped-federation.ts");
      return openStoppedFederation({ dataDir, nodeId, isManaged }, opened);
    },
    invitations: { invite: needsNode, accept: needsNode },
    issued: needsNode,
    mirrors: needsNode,
    sites: needsNode,
    sources: needsNode,
    research: needsNode,
    mirrorFiles: needsNode,
    ownCollections: needsNode,
    appearance: needsNode,
    progress: async () => [],
    dryRuns: () => [],
    withdraw: needsNode,
    withdrawPage: needsNode,
    free: async () => {
      throw new Error("only a running node can check which peers keep the file, and none runs on this folder");
    },
    freed: async () => {
      throw new Error("only a running node lists the copies that it freed, and none runs on this folder");
    },
    verify: needsNode,
    checkPeer: needsNode,
    identify: async () => {
      throw new Error("only a running node can identify the peer at this address, and none runs on this folder");
    },
    crawls: {
      start: needsNode,
      status: needsNode,
      stop: needsNode,
      all: needsNode,
      sessions: new SavedSessions({
        secrets: await openStoppedSecrets(dataDir),
        nowMs: () => Date.now(),
        changed: () => {},
      }),
    },
    tokens: { create: needsNode, all: needsNode, revoke: needsNode },
    record: async (subject) => {
      const change = { at: new Date().toISOString(), author: "", action: "command", subject } as const;
      await recordOfflineChange(dataFiles(dataDir).changes, change).catch((error: unknown) =>
        process.stderr.write(`could not write to the audit log: ${String(error)}\n`),
      );
    },
    webUrl: needsNode,
    backups: undefined,
  };
}

function needsNode(): never {
  throw new ControlError("REFUSED", { message: "this command needs a running node, and none runs on this folder" });
}
