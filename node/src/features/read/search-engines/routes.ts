/**
 * `GET /robots.txt`, and `X-Robots-Tag` on every response that search engines may not index. Crawlers look for
 * `robots.txt` only at the root of a host, so under a path prefix the header is all that they see.
 */
import type { IncomingMessage } from "node:http";
import type { FastifyInstance, FastifyReply } from "fastify";
import type { AccessPolicy } from "../../../archive/access.ts";
import { ANONYMOUS } from "../../../archive/caller.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { ROBOTS_PATH } from "../../../web/ui/paths.ts";
import { isIndexable, NO_ROBOTS, robotsText } from "./rules.ts";

const ROUTE = { config: PUBLIC, schema: { hide: true } as object };

/** Call it before other hooks and routes are added. */
export function addRobotRules(app: FastifyInstance, access: Pick<AccessPolicy, "allListed" | "isUnlisted">): void {
  const descriptions = new Set<string>();
  app.addHook("onRoute", ({ url, config }) => {
    if (config?.isDescription === true) descriptions.add(url);
  });
  addRobotTags(app);
  app.addHook("onRequest", async ({ params, query }, reply) => {
    const named = [membersOf(params)["collection"], membersOf(query)["collection"]];
    if (named.some((name) => typeof name === "string" && access.isUnlisted(ANONYMOUS, name))) forbidIndexing(reply);
  });
  app.get(ROBOTS_PATH, ROUTE, async (request, reply) => {
    const { searchEngines: mode } = appearanceOf(request);
    const collections = access.allListed(ANONYMOUS).flatMap(({ name, publicNames = [] }) => [name, ...publicNames]);
    const text = robotsText({
      mode,
      pathPrefix: request.pathPrefix,
      descriptions: [...descriptions].sort(),
      collections,
    });
    return sendRules(reply, text);
  });
}

/** Only the header, for an app that leaves `robots.txt` to another. */
export function addRobotTags(app: FastifyInstance): void {
  app.addHook("onRequest", async (request, reply) => {
    if (!isIndexable(appearanceOf(request).searchEngines, request.routeOptions)) forbidIndexing(reply);
  });
}

/** For the hosts of archived sites. Their pages need a service worker, which search engines do not run. */
export function excludeRobots(app: FastifyInstance): void {
  app.addHook("onRequest", async (_request, reply) => forbidIndexing(reply));
  app.get(ROBOTS_PATH, ROUTE, async (_request, reply) => sendRules(reply, NO_ROBOTS));
}

/** A browser names the destination of its request. At that path it gets the archived file of the site. */
export function asksForRobotRules({ url, headers }: Pick<IncomingMessage, "url" | "headers">): boolean {
  return url === ROBOTS_PATH && headers["sec-fetch-dest"] === undefined;
}

function forbidIndexing(reply: FastifyReply): void {
  reply.header("x-robots-tag", "noindex, nofollow");
}

function sendRules(reply: FastifyReply, text: string): FastifyReply {
  return reply.header("cache-control", "no-cache").type("text/plain; charset=utf-8").send(text);
}
