/** Verifies signed requests of peers against the received bytes, and signs the responses. */
import { createHash } from "node:crypto";
import { pipeline, Transform } from "node:stream";
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { PeerCaller } from "../../archive/caller.ts";
import type { Headers, PlainRequest } from "../../protocol/message-signature.ts";
import { HttpProblem } from "../responses/problem.ts";

export interface SignedRequests {
  /** @throws {SignatureRefusal} */
  readonly callerOf: (request: PlainRequest) => Promise<PeerCaller>;
  /** @returns the headers that sign a response */
  readonly sign: (response: { readonly status: number; readonly body: string }, request: PlainRequest) => Headers;
  /** Records the caller of a request. */
  readonly recognise: (request: FastifyRequest, caller: PeerCaller) => void;
}

/** To be called before routes are added. */
export function addSignedRequests(app: FastifyInstance, { callerOf, sign, recognise }: SignedRequests): void {
  const digests = new WeakMap<FastifyRequest, () => string>();
  const signed = new WeakMap<FastifyRequest, PlainRequest>();
  app.addHook("preParsing", async (request, _reply, payload) => {
    if (!isSigned(request)) return payload;
    const hash = createHash("sha256");
    const seen = new Transform({
      transform: (chunk: Buffer, _encoding, done) => {
        hash.update(chunk);
        done(null, chunk);
      },
    });
    // An aborted body also ends `seen`, and Fastify reports the error to its reader.
    pipeline(payload, seen, () => undefined);
    digests.set(request, () => `sha-256=:${hash.digest("base64")}:`);
    return seen;
  });
  app.addHook("preValidation", async (request) => {
    if (!isSigned(request)) return;
    const plain = plainRequest(request);
    const caller = await callerOf(plain);
    if (digests.get(request)?.() !== plain.headers["content-digest"]) {
      throw new HttpProblem("bad-signature", "the body is not the one that was signed");
    }
    recognise(request, caller);
    signed.set(request, plain);
  });
  app.addHook("onSend", async (request, reply, payload) => {
    const plain = signed.get(request);
    // Files are verified by their hash, so streams need no signature.
    if (plain !== undefined && typeof payload === "string") {
      reply.headers(sign({ status: reply.statusCode, body: payload }, plain));
    }
    return payload;
  });
}

/** The caller of a signed request is known only once the body is read: from the `preValidation` hooks of routes on. */
export const isSigned = ({ headers }: FastifyRequest) => headers["signature-input"] !== undefined;

/** The request as the caller signed it. TLS terminates here, so the scheme is known. */
function plainRequest({ method, headers, raw }: FastifyRequest): PlainRequest {
  const single = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, Array.isArray(value) ? value.join(", ") : value] as const],
  );
  return { method, url: `https://${headers.host ?? ""}${raw.url ?? "/"}`, headers: Object.fromEntries(single) };
}
