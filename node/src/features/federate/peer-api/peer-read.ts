/** The part of a peer's request that any member can run, once the primary has decided what the peer may read. */
import type { FastifyReply } from "fastify";
import type { TSchema } from "typebox";
import type { ReadBalancer } from "../../../archive/replica/read-balancer.ts";
import type { ReadKind } from "../../../archive/replica/replica-link.ts";

/** `Input` is sent to replicas as JSON. */
export interface PeerRead<Services, Input> extends ReadKind {
  /** Of the result. Absent: the result is a buffer, or is serialized as it is. */
  readonly schema?: TSchema;
  /** How long the primary waits for a replica before it runs the read too. */
  readonly hedgeMs: (input: Input) => number;
  /** @param elapsedMs - how long the request has already waited for a replica */
  readonly run: (services: Services, input: Input, signal: AbortSignal, elapsedMs: number) => Promise<object>;
}

export interface Balancing {
  /** Absent: all reads run in this process. */
  readonly balancer?: Pick<ReadBalancer, "run" | "seen"> | undefined;
}

/** @returns the result, which is already serialized if a replica answered */
export function runOnAnyMember<Services, Input extends object>(
  read: PeerRead<Services, Input>,
  services: NoInfer<Services> & Balancing,
  input: NoInfer<Input>,
  signal: AbortSignal,
): Promise<object> {
  const runLocally = (during: AbortSignal, elapsedMs: number) => read.run(services, input, during, elapsedMs);
  if (services.balancer === undefined) return runLocally(signal, 0);
  return services.balancer.run({ kind: read, input, hedgeMs: read.hedgeMs(input), runLocally }, signal);
}

/** A replica's JSON is not parsed. It is sent as a string, because hooks sign strings and add their final line feed. */
export function sendJson(reply: FastifyReply, result: object): FastifyReply {
  if (!Buffer.isBuffer(result)) return reply.send(result);
  return reply.type("application/json; charset=utf-8").send(result.toString().trimEnd());
}
