/**
 * Tracks the running requests of one Fastify app, and ends them or passes them to the next app when it stops. The port stays
 * open while the process replaces its node and app, as in a promotion: see `kept-ports.ts`.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyInstance } from "fastify";
import { RunningWork } from "../platform/lifecycle/running-work.ts";
import { requestState } from "./requests/request-state.ts";

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

/**
 * During a switchover (a planned change of the primary), writes and downloads are cut off once they have run this long. Such
 * a request may well take minutes more, and would hold up the switchover.
 */
const LONG_REQUEST_MS = 3_000;
const CHECK_MS = 20;

const postponements = requestState<ServerResponse, () => boolean>();

/**
 * Passes an unanswered read to the app that is about to replace this one in the same process, as in a promotion. That app
 * handles the request from its beginning.
 *
 * @returns false if the request was not passed on, so the caller has to respond itself
 */
export function leaveToNextApp(response: ServerResponse): boolean {
  return postponements.get(response)?.() ?? false;
}

export function isRead({ method }: IncomingMessage): boolean {
  return method === "GET" || method === "HEAD";
}

export class AppRequests {
  readonly #app: FastifyInstance;
  readonly #nextApp: () => RequestHandler | undefined;
  readonly #work = new RunningWork();
  /** The monotonic time at which each request began. */
  readonly #running = new Map<ServerResponse, number>();

  /**
   * @param nextApp - returns the request handler of the app that is about to replace this one, or `undefined` if there is
   *   none
   */
  constructor(app: FastifyInstance, nextApp: () => RequestHandler | undefined) {
    this.#app = app;
    this.#nextApp = nextApp;
  }

  readonly handle: RequestHandler = (request, response) => {
    const end = this.#work.begin();
    const release = (): void => {
      this.#running.delete(response);
      end();
    };
    this.#running.set(response, performance.now());
    response.once("close", release);
    // The original URL and method are saved, because this app rewrites both, and the request may have to be passed to the app
    // that replaces it.
    const { url, method } = request;
    postponements.set(response, () => {
      const next = this.#nextApp();
      if (next === undefined || !this.#running.has(response)) return false;
      release();
      next(Object.assign(request, { url, method }), response);
      return true;
    });
    this.#app.server.emit("request", request, response);
  };

  /**
   * Until the result is disposed, cuts off each write and each download once it has run for `LONG_REQUEST_MS`. A download
   * cannot simply continue while the process replaces its node, because the node that began it has to check every chunk
   * against new access restrictions.
   */
  cutLongRequests(): Disposable {
    const timer = setInterval(() => {
      for (const [response, sinceMs] of this.#running) {
        const isLong = performance.now() - sinceMs >= LONG_REQUEST_MS;
        if (isLong && (response.headersSent || !isRead(response.req))) response.destroy();
      }
    }, CHECK_MS);
    return { [Symbol.dispose]: () => clearInterval(timer) };
  }

  /** Requests that are still running when `signal` aborts are terminated. */
  async finish(signal: AbortSignal): Promise<void> {
    await this.#work.finished(signal);
    for (const response of this.#running.keys()) response.destroy();
  }
}
