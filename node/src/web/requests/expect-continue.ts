/**
 * Sends "100 Continue" to a client that waits for it before sending the body. `app.ts` leaves this to the code that
 * reads the body.
 */
import type { FastifyReply, FastifyRequest } from "fastify";

export function sendContinueIfExpected(request: FastifyRequest, reply: FastifyReply): void {
  if (request.headers.expect?.toLowerCase() === "100-continue") reply.raw.writeContinue();
}
