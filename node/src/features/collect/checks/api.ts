/** `GET /api/v1/collections/{collection}/checks`: the check results of crawled pages, as JSON. */

import Type from "typebox";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName, ProblemReplies } from "../../../web/responses/schemas.ts";
import { onPrimary } from "../../member-routes.ts";
import type { Comparisons } from "./comparisons.ts";
import { ReplayModeSchema } from "./missing-api.ts";
import type { Reviews } from "./reviews.ts";
import { StepVerdictsSchema } from "./schemas.ts";

export interface CheckRoutesOptions {
  readonly comparisons: Comparisons;
  readonly reviews: Reviews;
}

const Share = Type.Number({ minimum: 0, maximum: 1 });
const Query = Type.Object(
  {
    crawl: Type.Optional(Type.String({ minLength: 1, maxLength: 200, description: "Name of a crawl. Absent: all" })),
    page: Type.Integer({ minimum: 1, maximum: 1_000_000, default: 1 }),
  },
  { additionalProperties: false },
);
const Reply = Type.Object({
  count: Type.Integer({ minimum: 0, description: "Total over all result pages" }),
  checks: Type.Array(
    Type.Object({
      url: Type.String({ description: "Address of the page" }),
      timestamp: Type.String({ description: "When it was captured, 14 digits" }),
      crawl: Type.Optional(Type.String()),
      missing: Type.Integer({ minimum: 0, description: "Resources that the collection lacks" }),
      requested: Type.Optional(
        Type.Integer({ minimum: 0, description: "Those of them that only its scripts request" }),
      ),
      replay_mode: Type.Optional(ReplayModeSchema),
      picture_difference: Type.Optional(Share),
      text_difference: Type.Optional(Share),
      steps: Type.Optional(StepVerdictsSchema),
      trouble: Type.Optional(Type.String({ description: "Why the page could not be compared" })),
      verdict: Type.Optional(Type.Union([Type.Literal("good"), Type.Literal("bad")])),
      note: Type.Optional(Type.String()),
    }),
    { description: "Those that differ most first" },
  ),
});

const CHECKS_ON_PAGE = 1_000;

export const checkRoutes = onPrimary<CheckRoutesOptions>(async (app, options) => {
  const { comparisons, reviews } = options;
  app.get(
    "/api/v1/collections/:collection/checks",
    {
      config: { role: "reader", in: "params.collection", runsOn: "primary" },
      schema: {
        summary: "Check results of crawled pages",
        description:
          "Each page is checked once its crawl is over. `…/check` lists the resources. A response has at most 1,000 pages.",
        security: [{ token: [] }],
        params: Type.Object({ collection: CollectionName }),
        querystring: Query,
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    async (request) => {
      const name = request.params.collection;
      const { crawl, page } = request.query;
      const all = await comparisons.list([name], crawl);
      const listed = all.slice((page - 1) * CHECKS_ON_PAGE, page * CHECKS_ON_PAGE).map((check) => ({ page: check }));
      const checks = (await comparisons.held(listed, requestSignal(request))).map(({ page: check }) => {
        const { url, timestamp, missing, difference, trouble } = check;
        const review = reviews.of(check);
        return {
          url,
          timestamp,
          missing,
          ...(check.mode !== undefined && { replay_mode: check.mode, requested: check.requested ?? 0 }),
          ...(check.crawl !== undefined && { crawl: check.crawl }),
          ...(difference?.picture !== undefined && { picture_difference: difference.picture }),
          ...(difference !== undefined && { text_difference: difference.text }),
          ...(check.steps && { steps: [...check.steps] }),
          ...(trouble !== undefined && { trouble }),
          ...(review !== undefined && { verdict: review.verdict, note: review.note }),
        };
      });
      return { count: all.length, checks };
    },
  );
});
