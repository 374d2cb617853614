/** Leaves the routes that a listener may never need to a second app, which is created at the first request for one. */
import type { IncomingMessage, RequestListener } from "node:http";
import type { FastifyInstance } from "fastify";
import { pathPrefixOf } from "../contract/config/public-url.ts";
import { type AppOptions, createApp } from "./app.ts";
import { routedUrl } from "./links.ts";
import type { SiteHosts } from "./requests/site-request.ts";
import { routableUrl } from "./requests/undecodable-url.ts";

/**
 * @param create - makes the app that handles the requests, which never listens itself
 * @param listening - handles the paths for which it has a `GET` route itself, except on the hosts of archived sites
 */
export function createDeferredApp(
  options: AppOptions & { readonly sites?: Pick<SiteHosts, "includes"> },
  create: () => Promise<FastifyInstance>,
  listening: FastifyInstance = createApp(options),
): FastifyInstance {
  let creating: Promise<FastifyInstance> | undefined;
  let handling: FastifyInstance | undefined;
  const prepare = async (): Promise<FastifyInstance> => {
    const app = await create();
    await app.ready();
    handling = app;
    return app;
  };
  const [handleOwn] = listening.server.listeners("request") as RequestListener[];
  const prefix = options.pathPrefix ?? pathPrefixOf(options.publicUrl);
  const isOwn = (request: IncomingMessage): boolean =>
    listening.findRoute({ method: "GET", url: routableUrl(routedUrl(request, prefix)) }) !== null &&
    options.sites?.includes(request.headers.host) !== true;
  listening.server.removeAllListeners("request");
  listening.server.on("request", (request, response) => {
    if (isOwn(request)) return handleOwn?.(request, response);
    if (handling !== undefined) return void handling.server.emit("request", request, response);
    creating ??= prepare();
    creating.then(
      // A request whose client has left would be tracked forever, since its "close" event is past.
      (app) => response.destroyed || app.server.emit("request", request, response),
      (error: unknown) => {
        creating = undefined; // the next request tries again
        options.logger.error({ err: error, listener: options.listener }, "could not add the routes of a listener");
        response.destroy();
      },
    );
  });
  listening.addHook("preClose", async () => {
    await creating?.catch(() => undefined);
    await handling?.close();
  });
  return listening;
}
