/** Creates an AbortSignal for a request. It aborts if the client disconnects before the response is complete. */
import type { FastifyReply, FastifyRequest } from "fastify";
import { requestState } from "./request-state.ts";

interface Tracked {
  readonly client: AbortController;
  budget: NodeJS.Timeout | undefined;
}

const requests = requestState<FastifyRequest["raw"], Tracked>();

/** Called once at the start of every request. */
export function trackClient(request: FastifyRequest, reply: FastifyReply): void {
  const tracked: Tracked = { client: new AbortController(), budget: undefined };
  reply.raw.once("close", () => {
    clearTimeout(tracked.budget);
    if (reply.raw.writableFinished) return;
    tracked.client.abort(new DOMException("the client disconnected", "AbortError"));
  });
  requests.set(request.raw, tracked);
}

/** Whether an error only says that the client has disconnected. Node and libraries wrap the reason of a signal. */
export function isClientGone(request: FastifyRequest, error: unknown): boolean {
  const signal = requests.get(request.raw)?.client.signal;
  if (!(error instanceof Error)) return false;
  // A body that breaks off fails with the error of the request itself.
  const broken: NodeJS.ErrnoException | null = request.raw.errored;
  const reasons: readonly unknown[] = [signal?.reason, broken?.code === "ECONNRESET" ? broken : undefined];
  return [error, error.cause].some((one) => one instanceof Error && reasons.includes(one));
}

function trackedOf(request: FastifyRequest): Tracked {
  const tracked = requests.get(request.raw);
  if (tracked === undefined) throw new Error("the request is not tracked");
  return tracked;
}

export function requestSignal(request: FastifyRequest): AbortSignal {
  return trackedOf(request).client.signal;
}

/**
 * The request's signal with a deadline, in milliseconds. It then aborts with a `TimeoutError`. Call once per request.
 */
export function deadlineSignal(request: FastifyRequest, budgetMs: number): AbortSignal {
  const tracked = trackedOf(request);
  const { signal } = tracked.client;
  // Avoids AbortSignal.any and AbortSignal.timeout: their garbage collection costs as much as the SQL of a lookup.
  const limited = new AbortController();
  tracked.budget = setTimeout(() => {
    limited.abort(new DOMException("the request took too long", "TimeoutError"));
  }, budgetMs);
  if (signal.aborted) limited.abort(signal.reason);
  else signal.addEventListener("abort", () => limited.abort(signal.reason), { once: true });
  return limited.signal;
}
