/** Redirects links that were made for pywb: to a former path of a collection, or in a form that only pywb has. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import { ALL_ARCHIVES } from "../../contract/collections/replay-path.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { sendRedirect } from "../responses/send-redirect.ts";
import { acceptedTime } from "./accept-datetime.ts";
import { type NameOptions, ownNameFor } from "./public-names.ts";
import { type LinkTime, ownPathOf } from "./pywb-paths.ts";

interface LinkOptions extends NameOptions {
  readonly access: NameOptions["access"] & Pick<AccessPolicy, "has" | "waybackName">;
}

const FIRST_SEGMENT = /^\/([^/?]+)(?:\/(.*))?$/s;
/** Such as `/favicon.ico`, which looks like the name of a host. */
const FILE_OF_SITE = /^\/[^/?]*\.(?:ico|txt|xml|png|json|js|html)(?:\?|$)/;

/** The redirects are temporary, because a former path can be given to another collection. */
export function redirectForeignLinks(app: FastifyInstance, options: LinkOptions): void {
  app.addHook("onRequest", async (request, reply) => {
    if (request.method !== "GET" && request.method !== "HEAD") return undefined;
    // No alias hides one of the archive's own paths.
    if (request.routeOptions.url?.startsWith("/:collection") === false) return undefined;
    const target = targetOf(request, options);
    return target === undefined ? undefined : sendRedirect(reply.header("Vary", "accept-datetime"), target);
  });
}

function targetOf(request: FastifyRequest, options: LinkOptions): string | undefined {
  const { access, callerOf } = options;
  const path = request.originalUrl;
  const [, sent = "", rest] = FIRST_SEGMENT.exec(path) ?? [];
  const name = ownNameFor(request, sent, options);
  const isOfAll = name === ALL_ARCHIVES || name === access.waybackName;
  if ((isOfAll || access.has(name)) && isOwnForm(rest)) return undefined;
  const wanted = acceptedTime(request.headers["accept-datetime"]);
  // A collection that the caller may not read is treated like none, so that no response confirms its name.
  const readable = access.allReadable(callerOf(request));
  const collection = readable.find((one) => one.name === name);
  if (!isOfAll && collection === undefined) return aliasTarget(path, readable, wanted);
  const own = rest === undefined ? "" : ownPathOf(rest, timeIn(collection, wanted));
  return own === undefined || own === rest ? undefined : `/${sent}/${own}`;
}

const isOwnForm = (rest: string | undefined): boolean =>
  rest !== undefined && ownPathOf(rest, { meansEnd: true }) === rest;

function timeIn(collection: CollectionConfig | undefined, wanted: string | undefined): LinkTime {
  return { meansEnd: collection?.shortTimestamps === "End", wanted };
}

function aliasTarget(
  path: string,
  collections: readonly CollectionConfig[],
  wanted: string | undefined,
): string | undefined {
  const aliases = new Set(collections.flatMap((collection) => collection.aliases ?? []));
  for (const alias of [...aliases].sort((one, other) => other.length - one.length)) {
    const [first, ...others] = collections.filter((collection) => collection.aliases?.includes(alias));
    const own = belowAlias(path, alias, timeIn(first, wanted));
    if (own !== undefined) return `/${others.length === 0 ? first?.name : ALL_ARCHIVES}/${own}`;
  }
  return undefined;
}

function belowAlias(path: string, alias: string, time: LinkTime): string | undefined {
  if (alias === "/") return FILE_OF_SITE.test(path) ? undefined : ownPathOf(path.slice(1), time);
  const start = encodeURI(alias.toWellFormed());
  if (path === start || path === `${start}/`) return "";
  return path.startsWith(`${start}/`) ? ownPathOf(path.slice(start.length + 1), time) : undefined;
}
