/** `GET /api/v1/federation/read/version`: tells a peer, for as long as it listens, whether its cache is still valid. */
import { setTimeout as pause } from "node:timers/promises";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import { isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { READ, type Validity, type VersionLine } from "../../../protocol/read-messages.ts";
import { currentCaller } from "../../../web/requests/authenticate.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { sendBytes } from "../../../web/responses/stream-reply.ts";
import { admitSearch, type LeafSearchRoutesOptions, searcherOf } from "./search.ts";
import type { ShownVersions } from "./shown-versions.ts";

export interface VersionRouteOptions extends LeafSearchRoutesOptions {
  readonly versions: ShownVersions;
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
}

/** Open responses. A caller may still have one from before its last restart or handshake. */
const LISTENERS = { perCaller: 4, trusted: 1_024, untrusted: 64 } as const;
/** Trust, and rules from files and the operator, change without a line in the journal. */
const POLL_MS = 500;
/** Between two lines, however often the archive changes. */
const MIN_GAP_MS = 100;

/** The version of all that the caller may read, for any audience. */
export function validityFor(request: FastifyRequest, options: VersionRouteOptions): Promise<Validity> {
  const { versions, access, callerOf } = options;
  const caller = currentCaller(request, callerOf);
  return versions.of(access.allReadable(caller?.kind === "peer" ? caller : { kind: "anonymous" }));
}

export const versionRoute: FastifyPluginAsyncTypebox<VersionRouteOptions> = async (app, options) => {
  const listeners = new Semaphore();
  const closing = new AbortController();
  app.addHook("preClose", async () => closing.abort());
  app.get(
    `${FEDERATION_PATH}${READ.paths.version}`,
    {
      config: { role: "peer", runsOn: "primary" },
      exposeHeadRoute: false,
      schema: {
        summary: "The version of what this node shows to another node, repeated until the connection ends",
        response: { 200: textReply("One line of JSON every few seconds", "application/x-ndjson"), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      admitSearch(request, options);
      const caller = options.callerOf(request);
      const group = isKnownOrMember(caller) ? "trusted" : "untrusted";
      using permit = listeners.tryAcquire([
        { key: searcherOf(caller, request), limit: LISTENERS.perCaller },
        { key: group, limit: LISTENERS[group] },
      ]);
      if (permit === undefined) throw new HttpProblem("overloaded", "too many nodes follow the version of this one");
      reply.headers({ "content-type": "application/x-ndjson", "cache-control": "no-store" });
      const ends = [requestSignal(request), options.draining, closing.signal];
      return await sendBytes(reply, versionLines(request, options, ends));
    },
  );
};

async function* versionLines(
  request: FastifyRequest,
  options: VersionRouteOptions,
  ends: readonly AbortSignal[],
): AsyncGenerator<Uint8Array, void> {
  const { versions, monotonicMs } = options;
  const startedMs = monotonicMs();
  const ended = anySignal([...ends]);
  let wake = (): void => {};
  using _listening = versions.onChange(() => wake());
  let sent = { version: "", elapsed_ms: 0 } satisfies VersionLine;
  while (!ended.aborted && mayListen(request, options)) {
    const changed = new Promise<void>((resolve) => {
      wake = resolve;
    });
    const elapsedMs = Math.floor(monotonicMs() - startedMs);
    const { version } = await validityFor(request, options);
    if (version !== sent.version || elapsedMs - sent.elapsed_ms >= READ.heartbeatMs - POLL_MS) {
      sent = { version, elapsed_ms: elapsedMs };
      yield Buffer.from(`${JSON.stringify(sent)}\n`);
      await pause(MIN_GAP_MS, undefined, { signal: ended }).catch(() => undefined);
    }
    const timer = setTimeout(wake, POLL_MS - MIN_GAP_MS);
    await untilAborted(changed, ended);
    clearTimeout(timer);
  }
}

function mayListen(request: FastifyRequest, { callerOf, isPrivate }: VersionRouteOptions): boolean {
  const caller = currentCaller(request, callerOf);
  return caller !== undefined && (isKnownOrMember(caller) || !isPrivate());
}
