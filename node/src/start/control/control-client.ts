/** Sends commands to a running node through the socket in its data folder. */

import { request } from "node:http";
import { messageOf } from "../../contract/coded-error.ts";
import { ControlError } from "../../operations/errors.ts";
import { responseTimeoutMs } from "./command-time.ts";
import type { CommandName, CommandParams, CommandResults } from "./commands.ts";
import { withSocketPath } from "./socket-path.ts";

/** Errors that mean that no node is running: there is no socket, or a killed process left one. */
const NOT_RUNNING: ReadonlySet<unknown> = new Set(["ENOENT", "ECONNREFUSED", "ENOTDIR", "ENOTSOCK"]);

interface ControlResponse {
  readonly status: number;
  readonly text: string;
}

/**
 * @returns the command's result, or `undefined` when no node runs on the folder
 * @throws {ControlError} `REFUSED`, `NOT_ANSWERING`
 */
export async function callRunningNode<C extends CommandName>(
  dataDir: string,
  name: C,
  params: CommandParams<C>,
): Promise<{ readonly result: CommandResults[C] } | undefined> {
  try {
    const { status, text } = await withSocketPath(dataDir, (path) => post(path, name, JSON.stringify(params)));
    const body: unknown = JSON.parse(text);
    if (status === 200) return body as { readonly result: CommandResults[C] };
    throw new ControlError("REFUSED", { message: (body as { readonly message: string }).message });
  } catch (error) {
    if (error instanceof ControlError) throw error;
    if (NOT_RUNNING.has((error as NodeJS.ErrnoException).code)) return undefined;
    const reason = messageOf(error);
    throw new ControlError("NOT_ANSWERING", { path: dataDir, reason }, { cause: error });
  }
}

function post(socketPath: string, name: CommandName, body: string): Promise<ControlResponse> {
  return new Promise((resolve, reject) => {
    const call = request(
      { socketPath, path: `/${name}`, method: "POST", signal: AbortSignal.timeout(responseTimeoutMs(name)) },
      (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("error", reject);
        response.on("end", () =>
          resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString("utf8") }),
        );
      },
    );
    call.on("error", reject);
    call.end(body);
  });
}
