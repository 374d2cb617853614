/** Which services routes get. A read replica has all routes, because they say which requests it forwards. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { PrimaryServices } from "./primary-services.ts";

export type Routes<Needs extends object> = FastifyPluginAsyncTypebox<Needs>;

/** For routes that a read replica may handle. */
export type OnAnyMember<Needs> = Omit<Needs, keyof PrimaryServices> & {
  /** Absent on a read replica. */
  readonly primary?: Pick<Needs, keyof Needs & keyof PrimaryServices> | undefined;
};

/**
 * Gives routes the services of the primary, and refuses each of them that does not declare that it runs there. Use these
 * services in handlers only: a read replica adds the routes without them, and never calls the handlers.
 */
export function onPrimary<Needs extends object>(routes: Routes<Needs>): Routes<Needs | OnAnyMember<Needs>> {
  return async (app, options) => {
    app.addHook("onRoute", ({ method, url, config }) => {
      if (config?.runsOn !== "primary")
        throw new TypeError(`${String(method)} ${url} has services of the primary, so it must run on the primary`);
    });
    await routes(app, options as Needs);
  };
}
