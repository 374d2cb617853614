/**
 * `/check`: how complete an archived page is. Users who may change the collection can have the missing resources
 * fetched.
 */

import Type from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { contributorIn } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal, requestSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { checkPath } from "../../../web/ui/paths.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import type { Comparison } from "./comparisons.ts";
import type { FeatureNeeds } from "./needs.ts";
import { CHECK_OPERATIONS } from "./operations.ts";
import { type CheckedPage, type ChecksPage, checkPage, checksPage, TEXTS } from "./pages.ts";
import type { Review } from "./reviews.ts";

const { call } = callsOf(CHECK_OPERATIONS);

const WRITING = contributorIn("body.collection");
const MAX_LISTED = 200;

const Shown = Type.Object({
  show: Type.Union([Type.Literal("all"), Type.Literal("unreviewed"), Type.Literal("bad")], { default: "all" }),
  /** Name of a crawl. */
  crawl: Type.Optional(Type.String({ minLength: 1, maxLength: 200 })),
  page: Type.Integer({ minimum: 1, maximum: 10_000, default: 1 }),
});

const OfPage = Type.Object({
  collection: CollectionName,
  timestamp: Type.String({ pattern: "^\\d{14}$" }),
  url: Type.String({ minLength: 1, maxLength: 8192 }),
});
/** `private` is a checkbox. */
const Form = Type.Object({ ...OfPage.properties, private: Type.Optional(Type.String()) });

/** An empty `verdict` clears the review. */
const ReviewForm = Type.Object({
  ...OfPage.properties,
  verdict: Type.Union([Type.Literal(""), Type.Literal("good"), Type.Literal("bad")]),
  note: Type.String({ maxLength: 2_000, default: "" }),
});

export const checkPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { logins, access, callerOf, missingFetches, comparisons, reviews } = options;

  app.get(
    "/check",
    pageRoute({ role: "anyone", runsOn: "primary", ...COSTLY }, { querystring: OfPage }),
    async (request, reply) => {
      const { collection, ...page } = request.query;
      const view = requestedView(request, collection, options);
      const found = await view.missing(page, deadlineSignal(request, options.deadlineMs), comparisons.missingResources);
      if (found === undefined) throw new HttpProblem("not-found", "the page is not in this collection");
      const { url, timestamp } = found;
      const isWritable = access.isWritable(callerOf(request), collection);
      const formToken = isWritable ? logins.sessionOf(request)?.formToken : undefined;
      const key = { collection, url, timestamp };
      const { recorded, replayed } = await comparisons.pictures(key, requestSignal(request));
      const checked = {
        collection,
        found,
        fetch: missingFetches.of(key),
        comparison: await comparisons.of(key),
        // Notes and the names of reviewers are not for the public.
        review: hasRole(callerOf(request), "reader", collection) ? reviews.of(key) : undefined,
        isComparing: comparisons.isWaiting(key),
        pictures: {
          ...(recorded && { recorded: `data:image/png;base64,${recorded.toString("base64")}` }),
          ...(replayed && { replayed: `data:image/jpeg;base64,${replayed.toString("base64")}` }),
        },
        formToken,
        isOfTrial: access.parentOfTrial(collection) !== undefined,
        peerName: options.peerName,
        isAdministrator: hasRole(callerOf(request), "administrator"),
      };
      return sendPage(reply, (language) => checkPage(checked, language));
    },
  );

  app.get(
    "/checks",
    pageRoute(
      {
        role: "reader",
        in: "any-collection",
        runsOn: "primary",
        card: { texts: TEXTS, section: "crawl", position: 40, related: ["/check"] },
      },
      { querystring: Shown },
    ),
    async (request, reply) => {
      const { show, crawl, page } = request.query;
      const caller = callerOf(request);
      const readable = access
        .allReadable(caller)
        .flatMap(({ name }) => (hasRole(caller, "reader", name) ? [name] : []))
        .concat(options.trials.list().flatMap(({ id }) => (access.isReadableTrial(caller, id) ? id : [])));
      const checked = checkedPages(await comparisons.list(readable, crawl), reviews.list(readable), { show, crawl });
      const pages = await comparisons.held(
        checked.slice((page - 1) * MAX_LISTED, page * MAX_LISTED),
        requestSignal(request),
      );
      const others = Math.max(0, checked.length - page * MAX_LISTED);
      return sendPage(reply, (language) => checksPage({ show, crawl, page, pages, others }, language));
    },
  );

  app.post("/check/review", formRoute(WRITING, { body: ReviewForm }), async (request, reply) => {
    const { collection, url, timestamp, verdict, note } = request.body;
    const review = { collection, url, timestamp, verdict: verdict || undefined, note };
    await call(options, request, "check-review", review);
    return reply.redirect(checkPath(collection, timestamp, url), 303);
  });

  app.post("/check/compare", formRoute(WRITING, { body: OfPage }), async (request, reply) => {
    const { collection, url, timestamp } = request.body;
    await call(options, request, "check-start", { collection, url, timestamp });
    return reply.redirect(checkPath(collection, timestamp, url), 303);
  });

  app.post("/check", formRoute(WRITING, { body: Form }), async (request, reply) => {
    const { collection, url, timestamp } = request.body;
    const isPrivate = request.body.private !== undefined;
    await call(options, request, "check-fetch", { collection, url, timestamp, isPrivate });
    return reply.redirect(checkPath(collection, timestamp, url), 303);
  });
});

/** Those that differ most come first, and then those that were reviewed without a comparison. */
function checkedPages(
  compared: readonly Comparison[],
  reviewed: readonly Review[],
  { show, crawl }: Pick<ChecksPage, "show" | "crawl">,
): readonly CheckedPage[] {
  const keyOf = ({ collection, timestamp, url }: CheckedPage["page"]) => `${collection} ${timestamp} ${url}`;
  const reviews = new Map(reviewed.map((review) => [keyOf(review), review]));
  const keys = new Set(compared.map(keyOf));
  const pages: readonly CheckedPage[] = [
    ...compared.map((comparison) => ({ page: comparison, comparison, review: reviews.get(keyOf(comparison)) })),
    ...reviewed
      .filter((review) => crawl === undefined && !keys.has(keyOf(review)))
      .map((review) => ({ page: review, review })),
  ];
  if (show === "all") return pages;
  return pages.filter(({ review }) => (show === "bad" ? review?.verdict === "bad" : review === undefined));
}
