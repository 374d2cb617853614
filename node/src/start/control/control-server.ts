/**
 * The Unix socket on which a running node accepts commands about its peers, policies and files: `POST /<command>` with
 * JSON parameters. The socket's file mode is the only access control: it admits the user that the node runs as.
 */
import { chmod, rm } from "node:fs/promises";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { COMMAND_BYTES, type CommandResponse } from "../../model/replicas/member-api.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { type CommandHandler, refusalOf } from "./command-handler.ts";
import { API_ACCESS_PATH, type ApiAccess, socketFile, withSocketPath } from "./socket-path.ts";

const SOCKET_MODE = 0o600;
const OWNER_ONLY_UMASK = 0o177;
/** Time limit for receiving a command. */
const REQUEST_MS = 20_000;

export class ControlServer implements Component {
  readonly name = "control socket";
  readonly #dataDir: string;
  readonly #handler: CommandHandler;
  readonly #logger: Logger;
  readonly #server: Server;
  #apiAccess: ApiAccess | undefined;

  constructor(dataDir: string, handler: CommandHandler, logger: Logger) {
    this.#dataDir = dataDir;
    this.#handler = handler;
    this.#logger = logger;
    this.#server = createServer({ requestTimeout: REQUEST_MS }, (request, response) => {
      void this.#handle(request, response);
    });
  }

  /** This process holds the lock on the folder, so an existing socket was left by a process that has ended. */
  async start(): Promise<void> {
    try {
      await rm(socketFile(this.#dataDir), { force: true });
      await withSocketPath(this.#dataDir, (path) => this.#listen(path));
      await chmod(socketFile(this.#dataDir), SOCKET_MODE);
    } catch (error) {
      // Some volumes (SMB, FAT) have no sockets. The archive works without one, and its documents can be changed while
      // it is stopped.
      this.#logger.warn({ err: error }, "no control socket: stop the node to run commands");
    }
  }

  async stop(): Promise<void> {
    if (!this.#server.listening) return;
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeAllConnections();
    });
    await rm(socketFile(this.#dataDir), { force: true });
  }

  /** Called when the listeners are open, and their ports are known. */
  publish(apiAccess: ApiAccess): void {
    this.#apiAccess = apiAccess;
  }

  /** The umask must be in effect while the socket file is created, which `listen` does before it returns. */
  #listen(path: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      const before = process.umask(OWNER_ONLY_UMASK);
      try {
        this.#server.listen(path, () => {
          this.#server.off("error", reject);
          resolve();
        });
      } finally {
        process.umask(before);
      }
    });
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const left = new AbortController();
    response.once("close", () => left.abort(new DOMException("interrupted", "AbortError")));
    const { status, body } = await this.#run(request, left.signal).catch((error: unknown) =>
      refusalOf(error, this.#logger),
    );
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  }

  async #run(request: IncomingMessage, left: AbortSignal): Promise<CommandResponse> {
    if (request.method !== "POST") return { status: 404, body: { code: "COMMAND_UNKNOWN", message: "use POST" } };
    if (request.url === API_ACCESS_PATH) {
      if (this.#apiAccess !== undefined) return { status: 200, body: { result: this.#apiAccess } };
      return { status: 409, body: { code: "STARTING", message: "the node is still starting; try again" } };
    }
    return this.#handler(request.url?.slice(1) ?? "", JSON.parse(await bodyOf(request)), left);
  }
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > COMMAND_BYTES) throw new Error(`a command has at most ${COMMAND_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}
