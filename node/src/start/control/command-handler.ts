/** Validates and runs a command that a running node received, from its socket or from a read replica. */

import Value from "typebox/value";
import { messageOf } from "../../contract/coded-error.ts";
import type { CommandResponse } from "../../contract/member-api.ts";
import { operationNamed } from "../../features/operations.ts";
import type { FeatureOptions } from "../../features/options.ts";
import { invoke, LOCAL_USER } from "../../operations/invoke.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { workingMs } from "./command-time.ts";
import { COMMAND_SCHEMAS, type CommandContext, type OldName, runControlCommand } from "./commands.ts";

/** @param left - aborts when the caller has gone */
export type CommandHandler = (name: string, params: unknown, left: AbortSignal) => Promise<CommandResponse>;

export function isCommand(name: string): name is OldName {
  return Object.hasOwn(COMMAND_SCHEMAS, name);
}

/** The handler never rejects. */
export function createCommandHandler(
  services: FeatureOptions,
  context: CommandContext,
  logger: Logger,
): CommandHandler {
  return async (name, params, left) => {
    const operation = operationNamed(name);
    if (operation !== undefined) {
      return invoke(operation, services, params, { ...LOCAL_USER, left }).then(
        (result: unknown) => ({ status: 200, body: { result } }),
        (error: unknown) => refusalOf(error, logger),
      );
    }
    if (!isCommand(name)) {
      const message = `the running node does not support "${name}"; restart it`;
      return { status: 404, body: { code: "COMMAND_UNKNOWN", message } };
    }
    if (!Value.Check(COMMAND_SCHEMAS[name], params)) {
      const [first] = Value.Errors(COMMAND_SCHEMAS[name], params);
      const message = `${first?.instancePath || "/"}: ${first?.message ?? "is wrong"}`;
      return { status: 400, body: { code: "BAD_PARAMETERS", message } };
    }
    // Other commands are short, and are completed even if their caller has gone.
    const signal = AbortSignal.any([...(name === "verify" ? [left] : []), AbortSignal.timeout(workingMs(name))]);
    try {
      return { status: 200, body: { result: await runControlCommand(name, context, params as never, signal) } };
    } catch (error) {
      return refusalOf(error, logger);
    }
  };
}

export function refusalOf(error: unknown, logger: Logger): CommandResponse {
  const message = messageOf(error);
  const { code } = error as { readonly code?: unknown };
  if (typeof code !== "string") logger.error({ err: error }, "a command failed");
  return { status: 409, body: { code: typeof code === "string" ? code : "FAILED", message } };
}
