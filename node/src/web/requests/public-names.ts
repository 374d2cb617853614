/**
 * Lets readers use the public names of collections. Requests get the collection's own name before any route sees them, and
 * the links of pages get the public one, so routes and their access checks know only one name.
 */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { publicNameOf } from "../../contract/settings/collections.ts";
import { linkTo } from "../links.ts";
import { sendRedirect } from "../responses/send-redirect.ts";
import type { CallerOf } from "./authenticate.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** Puts public names into the links of one of the archive's own pages. Absent on listeners without collections. */
    readonly withPublicLinks?: (page: string) => string;
  }
}

export interface NameOptions {
  readonly access: Pick<AccessPolicy, "byPublicName" | "isReadable" | "allReadable">;
  readonly callerOf: CallerOf;
}

interface Names {
  readonly sent: string;
  readonly own: string;
}

/** What follows `/NAME/` in the paths of a collection. A collection can be named like a page, as in `/crawls/new`. */
const OF_COLLECTION = /^(?:$|[?#]|cdx(?:\?|$)|time(?:gate|map)\/|\d{0,14}\*\/|\d{1,14}(?:id_)?\/)/;
/** The scripts that are added to a rewritten page expect the collection's own name in its address. */
const REWRITTEN = /^\/[^/]+(\/\d{1,14}(?!id_)[a-z]+_\/.*)$/s;
/** `html` escapes angle brackets and quotes in all values, so text never matches these. */
const LINK = /(<(?:a|form)\s(?:[^<>]*\s)?(?:href|action)="\/)([-\w]+)(?=\/([^"]*)")/g;
/** From this, `replay-bar.js` makes the address that the browser shows. */
const TOOLBAR = /(<header id="bar" data-collection=")([-\w]+)(?=")/;

/** To a caller who may not read the collection, its public names are like names that no collection has. */
export function ownNameFor(request: FastifyRequest, name: string, { access, callerOf }: NameOptions): string {
  const own = access.byPublicName.get(name);
  try {
    return own !== undefined && access.isReadable(callerOf(request), own) ? own : name;
  } catch {
    // The route refuses invalid credentials, as it does for any name.
    return name;
  }
}

/** Call it before other hooks that read the name of a collection. */
export function resolvePublicNames(app: FastifyInstance, options: NameOptions): void {
  const { access } = options;
  const renamed = new WeakMap<FastifyRequest, Names>();
  app.decorateRequest("withPublicLinks", function (this: FastifyRequest, page: string) {
    return access.byPublicName.size === 0 ? page : withPublicLinks(this, page, options);
  });
  app.addHook("onRequest", (request, reply, done) => {
    const names = access.byPublicName.size === 0 ? undefined : resolve(request, options);
    if (names === undefined) return done();
    const rewritten = isRead(request) ? REWRITTEN.exec(request.originalUrl)?.[1] : undefined;
    if (rewritten !== undefined) return void sendRedirect(reply, `/${names.own}${rewritten}`);
    renamed.set(request, names);
    return done();
  });
  app.addHook("onSend", (request, reply, _payload, done) => {
    const names = renamed.get(request);
    if (names === undefined) return done();
    const [location, start] = [String(reply.getHeader("location")), linkTo(request, `/${names.own}/`)];
    const rest = location.startsWith(start) ? location.slice(start.length) : undefined;
    if (rest !== undefined && OF_COLLECTION.test(rest))
      reply.header("location", linkTo(request, `/${names.sent}/${rest}`));
    return done();
  });
}

const isRead = ({ method }: FastifyRequest): boolean => method === "GET" || method === "HEAD";

/** Replaces the names in the request's parameters. @returns both names if its path has a public one */
function resolve(request: FastifyRequest, options: NameOptions): Names | undefined {
  const { url = FEDERATION_PATH } = request.routeOptions;
  if (!url.startsWith("/:collection")) {
    // Peers know only the collection's own name.
    if (isRead(request) && !url.startsWith(FEDERATION_PATH)) resolveQuery(request, options);
    return undefined;
  }
  const params = request.params as { collection: string };
  const sent = params.collection;
  params.collection = ownNameFor(request, sent, options);
  return params.collection === sent ? undefined : { sent, own: params.collection };
}

function resolveQuery(request: FastifyRequest, options: NameOptions): void {
  const query = request.query as { collection?: string | readonly string[] };
  const { collection } = query;
  if (collection === undefined) return;
  const own = (name: string) => ownNameFor(request, name, options);
  query.collection = typeof collection === "string" ? own(collection) : collection.map(own);
}

function withPublicLinks(request: FastifyRequest, page: string, options: NameOptions): string {
  const shown = new Map<string, string>();
  for (const collection of readableFor(request, options)) shown.set(collection.name, publicNameOf(collection));
  const withName = (start: string, name: string) => start + (shown.get(name) ?? name);
  return page
    .replace(LINK, (link, start: string, name: string, rest: string) =>
      OF_COLLECTION.test(rest) ? withName(start, name) : link,
    )
    .replace(TOOLBAR, (_toolbar, start: string, name: string) => withName(start, name));
}

/** None for the page that refuses invalid credentials. */
function readableFor(request: FastifyRequest, { access, callerOf }: NameOptions) {
  try {
    return access.allReadable(callerOf(request));
  } catch {
    return [];
  }
}
