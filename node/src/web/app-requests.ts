/** Tracks the requests that one app handles on a kept port, and ends or passes them on when the app stops. */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyInstance } from "fastify";
import { RunningWork } from "../platform/lifecycle/running-work.ts";
import { requestState } from "./requests/request-state.ts";

export type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

/** A request of this age may well take minutes, so a switchover waits no longer for it. */
const LONG_REQUEST_MS = 3_000;
const CHECK_MS = 20;

const postponements = requestState<ServerResponse, () => boolean>();

/** Lets the next node of this process handle a read from its beginning. @returns false if the caller has to respond */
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

  /** @param nextApp - returns undefined unless another app is about to take over */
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
    // The URL and the method are saved for the next app, because this app rewrites both.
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
   * Cuts off each write and each download once it has run for `LONG_REQUEST_MS`. A download cannot be passed to the next
   * node, because its own node checks every chunk against new restrictions.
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
