/** Sends commands to a running node through the socket in its data folder. */

import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { json } from "node:stream/consumers";
import { messageOf } from "../../contract/coded-error.ts";
import { STRICT_SUFFIX } from "../../contract/operation-calls.ts";
import type { OperationInput, OperationName, OperationResult } from "../../features/operations.ts";
import type { RemovedCopies } from "../../model/collections/effects.ts";
import { OperationError } from "../../operations/errors.ts";
import { API_ACCESS_PATH, type ApiAccess, withSocketPath } from "./socket-path.ts";

/** Errors that mean that no node is running: there is no socket, or a killed process left one. */
const NOT_RUNNING: ReadonlySet<unknown> = new Set(["ENOENT", "ECONNREFUSED", "ENOTDIR", "ENOTSOCK"]);
/** Extra time for the node to report its own timeout. */
const REFUSAL_MS = 10_000;

type Response<T> = Promise<
  | { readonly result: T; readonly removedCopies?: RemovedCopies; readonly lackingReplicas?: readonly string[] }
  | undefined
>;

/**
 * @returns the command's result, or `undefined` when no node runs on the folder
 * @throws {OperationError} `NOT_ANSWERING`; `REFUSED`, whose cause has the node's own `code` and `problem`
 */
export function callRunningNode<N extends OperationName>(
  dataDir: string,
  name: N,
  params: OperationInput<N>,
): Response<OperationResult<N>> {
  return ask(dataDir, `/${name}`, params);
}

/** The same for the commands of users, whose options a node of the last release must not ignore. */
export const callStrictly: typeof callRunningNode = (dataDir, name, params) =>
  // A read replica runs `verify` itself only under its plain name.
  ask(dataDir, `/${name}${JSON.stringify(params) === "{}" ? "" : STRICT_SUFFIX}`, params);

/** How to reach the HTTP API of the running node. Returns and throws like `callRunningNode`. */
export function apiAccessOf(dataDir: string): Response<ApiAccess> {
  return ask(dataDir, API_ACCESS_PATH, {});
}

async function ask<T>(dataDir: string, path: string, params: unknown): Response<T> {
  try {
    const { status, body } = await withSocketPath(dataDir, (socket) => post(socket, path, JSON.stringify(params)));
    if (status === 200) return body as { readonly result: T };
    const { message, ...cause } = body as { readonly message: string };
    throw new OperationError("REFUSED", { message }, { cause });
  } catch (error) {
    if (error instanceof OperationError) throw error;
    if (NOT_RUNNING.has((error as NodeJS.ErrnoException).code)) return undefined;
    throw new OperationError("NOT_ANSWERING", { path: dataDir, reason: messageOf(error) }, { cause: error });
  }
}

async function post(socketPath: string, path: string, body: string) {
  // The node may close a kept connection while this process is busy or suspended, and a command cannot be repeated safely.
  const call = request({ socketPath, path, method: "POST", timeout: REFUSAL_MS, agent: false });
  // Most commands end sooner, and so never load the operations.
  call.once("timeout", () => {
    import("../../features/operations.ts").then(
      ({ timeoutOfNamed }) => {
        const limitMs = timeoutOfNamed(path.slice(1));
        const giveUp = () => call.destroy(new Error(`it was silent for ${(REFUSAL_MS + limitMs) / 1_000} seconds`));
        if (!call.destroyed) call.socket?.setTimeout(limitMs, giveUp);
      },
      (error: Error) => call.destroy(error),
    );
  });
  // A later error also ends the response, and is reported by it.
  call.on("error", () => undefined).end(body);
  const [response] = (await once(call, "response")) as [IncomingMessage];
  return { status: response.statusCode, body: await json(response) };
}
