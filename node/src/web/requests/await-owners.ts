/** Delays the requests that may read a mirror whose owner has not been asked since the start. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";

export interface AwaitOwnersOptions {
  /** Only on the primary. See `FirstContacts.wait`. */
  readonly awaitOwners?: ((collection: string | undefined) => Promise<unknown> | undefined) | undefined;
}

/** The other requests of peers go on, so two archives that start together do not wait for each other. */
const PEER_READS = /^\/(search|captures|blob)/;

export function delayMirrorReads(app: FastifyInstance, { awaitOwners }: AwaitOwnersOptions): void {
  if (awaitOwners === undefined) return;
  app.addHook("onRequest", (request, _reply, done) => {
    const { name, collection = name } = request.params as Readonly<Record<string, string | undefined>>;
    const wait = awaitOwners(collection);
    if (wait === undefined || !mayRead(request)) done();
    else void wait.finally(done);
  });
}

function mayRead({ routeOptions: { url = "", config } }: FastifyRequest): boolean {
  if (url.startsWith(FEDERATION_PATH)) return PEER_READS.test(url.slice(FEDERATION_PATH.length));
  return (config.role === "anyone" || config.role === "reader") && url !== "/healthz" && url !== "/readyz";
}
