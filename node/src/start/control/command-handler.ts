/** Runs a command that a running node received, from its socket or from a read replica. */

import { messageOf } from "../../contract/coded-error.ts";
import { STRICT_SUFFIX } from "../../contract/operation-calls.ts";
import type { Services } from "../../features/services.ts";
import type { RemovedCopies } from "../../model/collections/effects.ts";
import type { CommandResponse } from "../../model/replicas/member-api.ts";
import { invoke, LOCAL_USER } from "../../operations/invoke.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { refusalFacts } from "../../web/responses/error-mapping.ts";

/** @param left - aborts when the caller has gone */
export type CommandHandler = (name: string, params: unknown, left: AbortSignal) => Promise<CommandResponse>;

/** The handler never rejects. */
export function createCommandHandler(
  services: Pick<Services, "findOperation" | "replicaWait">,
  logger: Logger,
): CommandHandler {
  const run: CommandHandler = async (sent, params, left) => {
    const name = sent.replace(STRICT_SUFFIX, "");
    const found = await services.findOperation(name);
    if (found === undefined) {
      const message = `the running node does not support "${name}"; restart it`;
      return { status: 404, body: { code: "COMMAND_UNKNOWN", message } };
    }
    const { operation, needs } = found;
    const removal: { removedCopies?: RemovedCopies } = {};
    const onRemovedCopies = (removedCopies: RemovedCopies) => void Object.assign(removal, { removedCopies });
    const result: unknown = await invoke(operation, needs, params, { ...LOCAL_USER, left, onRemovedCopies });
    const lacking = operation.audit === "read-only" ? [] : ((await services.replicaWait?.lacking()) ?? []);
    return { status: 200, body: { result, ...removal, ...(lacking.length > 0 && { lackingReplicas: lacking }) } };
  };
  return (...command) => run(...command).catch((error: unknown) => refusalOf(error, logger));
}

export function refusalOf(error: unknown, logger: Logger): CommandResponse {
  const message = messageOf(error);
  const { code } = error as { readonly code?: unknown };
  if (typeof code !== "string") logger.error({ err: error }, "a command failed");
  return {
    status: code === "BAD_PARAMETERS" ? 400 : 409,
    body: { code: typeof code === "string" ? code : "FAILED", message, problem: refusalFacts(error) },
  };
}
