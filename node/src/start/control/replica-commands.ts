/**
 * Handles the commands that a read replica receives: `verify` and `replica-allow` concern the replica, and all others go to the primary.
 * Commands that show progress poll for it, so each poll is forwarded like any other command.
 */

import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { type AuditLogService, recordOfflineChange } from "../../archive/edits/audit-log.ts";
import type { Verification } from "../../archive/integrity/verify-all.ts";
import { WHOLE_JOURNAL } from "../../archive/journal-fixity/damaged-lines.ts";
import type { JournalFixity } from "../../archive/journal-fixity/journal-fixity.ts";
import type { Absence } from "../../archive/replica/absence.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { STRICT_SUFFIX } from "../../contract/operation-calls.ts";
import type { NodeIdentity } from "../../federation/identity/node-identity.ts";
import { REPLICA_WAIT_MS } from "../../model/replicas/lacking-replicas.ts";
import { type CommandResponse, MEMBER_PATHS } from "../../model/replicas/member-api.ts";
import { OperationError } from "../../operations/errors.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import type { CommandHandler } from "./command-handler.ts";
import { memberCredentials } from "./member-proof.ts";

export interface ReplicaCommandParts {
  readonly connection: Pick<MemberConnection, "request">;
  readonly identity: Pick<NodeIdentity, "keys" | "tokenFile">;
  readonly state: Pick<NodeState, "phase" | "isOutdated">;
  readonly absence: Pick<Absence, "end">;
  readonly verify: (signal: AbortSignal) => Promise<Verification>;
  readonly dataDir: string;
  readonly journalFixity: JournalFixity;
  readonly isRejoining: () => Promise<boolean>;
}

/** Extra time for the primary to report its own timeout. */
const REFUSAL_MS = 5_000;

/** The handler throws {@link OperationError}. */
export function createReplicaHandler(parts: ReplicaCommandParts): CommandHandler {
  return async (name, params, left) => {
    if (name.startsWith("journal-")) return onJournal(parts, name, params, left);
    if (name.replace(STRICT_SUFFIX, "") === "replica-allow") return allowReads(parts);
    if (name !== "verify") return forward(parts, name, params);
    if (parts.state.phase === "Starting") throw new OperationError("REPLICA_STARTING", {});
    return { status: 200, body: { result: { ...(await parts.verify(left)), member: "replica" } } };
  };
}

async function allowReads({ state, absence, dataDir }: ReplicaCommandParts): Promise<CommandResponse> {
  if (state.phase === "Starting") throw new OperationError("REPLICA_STARTING", {});
  if (state.isOutdated) {
    const message =
      "this read replica knows of a restriction that it lacks, and serves no readers until it has applied it";
    throw new OperationError("REFUSED", { message });
  }
  const changed = await absence.end();
  if (changed) {
    const change = { action: "allow-reads", subject: "", author: "", at: new Date().toISOString() } as const;
    // The permission holds even if the volume is full.
    await recordOfflineChange(dataFiles(dataDir).changes, change).catch(() => undefined);
  }
  return { status: 200, body: { result: { changed } } };
}

/**
 * Accepting damage appends lines, which would fork the journal of a working primary. So a replica reviews its own lines
 * only if it may have their last copy: as a former primary, or while the primary is gone or recovers from it.
 */
async function onJournal(
  parts: ReplicaCommandParts,
  name: string,
  params: unknown,
  signal: AbortSignal,
): Promise<CommandResponse> {
  if (await parts.isRejoining()) return onOwnJournal(parts, name, params);
  const damaged = await parts.journalFixity.repairRange(WHOLE_JOURNAL, signal);
  try {
    return await forward(parts, name, params);
  } catch (error) {
    const isAlone = error instanceof OperationError && error.code === "PRIMARY_UNREACHABLE";
    if (isAlone && damaged.length > 0) return onOwnJournal(parts, name, params);
    throw error;
  }
}

async function onOwnJournal(parts: ReplicaCommandParts, name: string, params: unknown): Promise<CommandResponse> {
  const { operationNamed } = await import("../../features/operations.ts");
  const { invoke, LOCAL_USER } = await import("../../operations/invoke.ts");
  const operation = operationNamed(name.replace(STRICT_SUFFIX, ""));
  if (operation?.whenStopped !== "journal") return forward(parts, name, params);
  const changes: Pick<AuditLogService, "record"> = {
    record: (author, change) =>
      recordOfflineChange(dataFiles(parts.dataDir).changes, { ...change, author, at: new Date().toISOString() }),
  };
  const needs = { changes, journalFixity: parts.journalFixity };
  return { status: 200, body: { result: await invoke(operation, needs as never, params, LOCAL_USER) } };
}

async function forward(parts: ReplicaCommandParts, name: string, params: unknown): Promise<CommandResponse> {
  const { status, body } = await send(parts, name, params).catch((error: unknown) => {
    const reason = messageOf(error);
    throw new OperationError("PRIMARY_UNREACHABLE", { reason }, { cause: error });
  });
  if (status === 200) return body as CommandResponse;
  const { detail = `HTTP ${status}` } = body as { readonly detail?: string };
  throw new OperationError("PRIMARY_UNREACHABLE", { reason: detail });
}

async function send({ connection, identity }: ReplicaCommandParts, name: string, params: unknown) {
  const headers = { ...(await memberCredentials(identity)()), "content-type": "application/json" };
  const body = Readable.from([Buffer.from(JSON.stringify({ name, params }))]);
  const { timeoutOfNamed } = await import("../../features/operations.ts");
  const signal = AbortSignal.timeout(timeoutOfNamed(name) + REPLICA_WAIT_MS + REFUSAL_MS);
  const response = await connection.request({ method: "POST", path: MEMBER_PATHS.commands, headers, body }, signal);
  return { status: response.status, body: await json(response.body) };
}
