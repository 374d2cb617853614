/** `GET /_feed` is the Atom feed of a page or a search, and `GET /_watch` the page that offers it. */

import { hash } from "node:crypto";
import type { FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import type { Findings } from "../../../archive/services/watch-service.ts";
import { LANGUAGE_TAG } from "../../../contract/settings/appearance.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { originOf } from "../../../web/links.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { matchLanguage } from "../../../web/requests/language.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { SearchQuery } from "../../../web/requests/search-request.ts";
import { shownNamesOf } from "../../../web/requests/shown-names.ts";
import { periodIn } from "../../../web/requests/typed-date.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import { atomFeed } from "./atom.ts";
import { feedPage } from "./feed-page.ts";
import type { FeatureNeeds } from "./needs.ts";
import { FEED_PATH, type Subject, WATCH_PATH } from "./paths.ts";

const { q, from, to } = SearchQuery.properties;
const querystring = Type.Object({
  url: Type.Optional(Type.String({ minLength: 1, maxLength: 8192 })),
  q: Type.Optional(q),
  collection: Type.Optional(Type.Array(CollectionName, { maxItems: 64 })),
  from,
  to,
  lang: Type.Optional(Type.String(LANGUAGE_TAG)),
});

/** For reading the texts of a page. What was read is cached, so the next request gets further. */
const TEXTS_MS = { feed: 8_000, page: 3_000 } as const;

interface Found extends Findings {
  readonly subject: Subject;
  readonly isRestricted: boolean;
}

export const feedRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const route = pageRoute({ ...PUBLIC, ...COSTLY }, { querystring });

  app.get(FEED_PATH, route, async (request, reply) => {
    // A subscription outlives the removal of its language.
    const language = matchLanguage(request.query.lang ?? "en", appearanceOf(request).languages) ?? "en";
    const { subject, isPending, ...found } = await find(request, request.query, TEXTS_MS.feed, options);
    // A feed reader would take a part for the whole, and report the older changes as news when they follow.
    if (isPending) throw new HttpProblem("overloaded", "the captures of this page are still being compared; try again");
    const archiveName = appearanceOf(request).name[language];
    const urlkey = subject.url && options.services.watches.urlkeyOf(subject.url);
    const feed = atomFeed({ ...found, subject, urlkey, archiveName, origin: originOf(request) }, language);
    // There is no `Last-Modified`: a withdrawal changes the feed, but none of its dates.
    const etag = `"${hash("sha256", feed, "base64url")}"`;
    reply.headers({ etag, "cache-control": "private, no-cache" });
    if (request.headers["if-none-match"]?.includes(etag) === true) return reply.code(304).send();
    reply.header("content-security-policy", "default-src 'none'; sandbox");
    return reply.type("application/atom+xml; charset=utf-8").send(feed);
  });

  app.get(WATCH_PATH, route, async (request, reply) => {
    const found = await find(request, request.query, TEXTS_MS.page, options);
    const mayNotify = hasRole(options.callerOf(request), "administrator");
    const titles = (found.subject.collection ?? []).map(shownNamesOf(request));
    return sendPage(reply, (language) =>
      feedPage({ ...found, titles, mayNotify, origin: originOf(request) }, language),
    );
  });
};

/** @throws {AccessError} @throws {SearchError} @throws {HttpProblem} */
async function find(
  request: FastifyRequest,
  query: Static<typeof querystring>,
  budgetMs: number,
  options: OnAnyMember<FeatureNeeds>,
): Promise<Found> {
  const { url, q = "" } = query;
  if ((url === undefined) === (q === "")) throw new HttpProblem("bad-request", "give either url or q");
  const named = [...new Set(query.collection)].filter((name) => !options.access.spansArchives(name));
  const view = requestedView(request, named, options);
  const signal = deadlineSignal(request, options.deadlineMs);
  const period = { from: periodIn("from", query.from)?.from, to: periodIn("to", query.to)?.to };
  const found =
    url === undefined ? await view.newMatches({ q, ...period }, signal) : await view.changes(url, { budgetMs }, signal);
  if (view.hasNewRestriction() || requestedView(request, named, options).collections.join() !== view.collections.join())
    throw new HttpProblem("overloaded", "the access rules have just changed; try again");
  const subject = { collection: named, ...(url === undefined ? { q, from: query.from, to: query.to } : { url }) };
  return { ...found, subject, isRestricted: !view.isPublic };
}
