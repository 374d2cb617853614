/** Sends an HTML page with its Content Security Policy. */

import type { FastifyReply, FastifyRequest } from "fastify";
import { withPrefixedLinks } from "../links.ts";
import { appearanceOf } from "../requests/appearance.ts";
import { LANGUAGE_HEADERS, languageOf } from "../requests/language.ts";
import { shownNamesOf } from "../requests/shown-names.ts";
import { viewerOf } from "../requests/viewer.ts";
import { contentSecurityPolicy } from "../ui/assets.ts";
import type { Language } from "../ui/language.ts";
import { completePage } from "../ui/layout.ts";
import { withShownNames } from "../ui/slots.ts";
import { withWarningOfForm } from "./lacking-replicas.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** The route serves HTML pages, so browsers also get its errors as HTML. */
    readonly isPage?: boolean;
    /** A form sends people to this route of the API, so they get all its errors as HTML. */
    readonly isFormTarget?: boolean;
  }
}

/**
 * @param page - renders the page in the language of the request; a string is already rendered
 * @param imageSources - other hosts from which the page may load images
 * @param frameSources - the same for frames
 */
export function sendPage(
  reply: FastifyReply,
  page: string | ((language: Language) => string),
  imageSources: readonly string[] = [],
  frameSources: readonly string[] = [],
): FastifyReply {
  const { request } = reply;
  const [language, appearance] = [languageOf(request), appearanceOf(request)];
  const viewer = viewerOf(request);
  const named = withShownNames(typeof page === "string" ? page : page(language), shownNamesOf(request));
  const text = withWarningOfForm(reply, completePage(named, { language, appearance, viewer }));
  const vary = reply.getHeader("vary");
  return reply
    .headers({
      "content-security-policy": contentSecurityPolicy(appearance.styleDigest, imageSources, frameSources),
      // Live sites that a reader visits next get no referrer, but the archive's own forms still send their origin.
      "referrer-policy": "same-origin",
      "cache-control": "private, no-cache",
      vary: vary === undefined ? LANGUAGE_HEADERS : `${String(vary)}, ${LANGUAGE_HEADERS}`,
    })
    .type("text/html; charset=utf-8")
    .send(withPrefixedLinks(request.withPublicLinks?.(text) ?? text, request));
}

/**
 * Whether a problem is sent as HTML: to browsers, on page routes and unknown paths. Other clients get the documented
 * JSON.
 */
export function wantsPage({ routeOptions, method, headers }: FastifyRequest): boolean {
  if (headers.accept?.includes("text/html") !== true) return false;
  return routeOptions.config?.isPage === true || (routeOptions.url === undefined && method === "GET");
}

/** A person has opened a link to the API, such as a download, without the login for it or from a form. Some libraries also accept HTML. */
export function isRefusedLink({ routeOptions, url, method, headers }: FastifyRequest, status: number): boolean {
  // Over plain HTTP, browsers send only the second header.
  const isOpened = headers["sec-fetch-dest"] === "document" || headers["upgrade-insecure-requests"] === "1";
  const isForPeople = status === 401 || status === 403 || routeOptions.config?.isFormTarget === true;
  return method === "GET" && isOpened && url.startsWith("/api/v1/") && isForPeople;
}
