/** Requests JSON from a peer, within limits of size and time, and checks its shape. */
import type { Static, TSchema } from "typebox";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

interface Route<Body> {
  readonly path: string;
  readonly maxBytes: number;
  readonly isValid: (body: unknown) => body is Body;
}

/** Resolves to `undefined` if the peer has nothing there for this archive, or is of a release without the route. */
export type GetDocument = <Body>(
  peer: string,
  route: Route<Body>,
  query: Query,
  signal: AbortSignal,
  limitMs?: number,
) => Promise<Body | undefined>;

const CALL_MS = 45_000;

export const routeOf = <S extends TSchema>(path: string, schema: S, maxBytes: number): Route<Static<S>> => ({
  path,
  maxBytes,
  isValid: lazyValidator(schema),
});

/** @param failure - makes the error for an unusable response; `reason` describes it */
export function documentCalls(
  calls: Pick<PeerCalls, "json">,
  failure: (reason: string, status: number) => Error,
): GetDocument {
  return async (peer, { path, maxBytes, isValid }, query, signal, limitMs) => {
    const limits = { maxBytes, signal: limited(signal, limitMs) };
    const { status, body } = await calls.json(peer, { method: "GET", path: pathOf(path, query) }, limits);
    if (status === 404 || status === 501) return undefined;
    if (status !== 200) throw failure(`the peer responded with status ${status}`, status);
    if (!isValid(body)) throw failure("the response does not have the right shape", status);
    return body;
  };
}

export function pathOf(path: string, query: Query): string {
  const given = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}=${encodeURIComponent(value)}`,
  );
  return given.length === 0 ? path : `${path}?${given.join("&")}`;
}

export const limited = (signal: AbortSignal, limitMs = CALL_MS): AbortSignal =>
  anySignal([signal, AbortSignal.timeout(limitMs)]);
