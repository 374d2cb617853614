/** An app that listens immediately and registers its routes on the first request, which saves a tenth of the startup time. */
import type { FastifyInstance } from "fastify";
import { type AppOptions, createApp } from "./app.ts";

/** @param create - makes the app that handles the requests, which never listens itself */
export function createDeferredApp(options: AppOptions, create: () => Promise<FastifyInstance>): FastifyInstance {
  const listening = createApp(options);
  let creating: Promise<FastifyInstance> | undefined;
  let handling: FastifyInstance | undefined;
  const prepare = async (): Promise<FastifyInstance> => {
    const app = await create();
    await app.ready();
    handling = app;
    return app;
  };
  listening.server.removeAllListeners("request");
  listening.server.on("request", (request, response) => {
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
