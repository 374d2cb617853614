/** `/_trials`: the trials of a collection, and their buttons. */
import type { FastifyReply } from "fastify";
import Type from "typebox";
import { contributorIn } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { outcomeOf } from "./decide.ts";
import { TRIAL_ACTIONS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TRIAL_OPERATIONS } from "./operations.ts";
import { collectionsPage, TICKED, type TrialNotices, trialsPage } from "./pages.ts";
import { TRIALS_PATH, trialsPath } from "./paths.ts";
import { TRIAL_TEXTS } from "./trial-items.ts";
import { trialsIn } from "./views.ts";

const { call } = callsOf(TRIAL_OPERATIONS);

const Query = Type.Object({
  collection: Type.Optional(CollectionName),
  done: Type.Optional(Type.Integer({ minimum: 0 })),
  after: Type.Optional(Type.Enum(TRIAL_ACTIONS)),
});
/** Without `name`, the ticked rows are selected, which arrive as further fields. */
const Form = Type.Object({
  collection: CollectionName,
  do: Type.Enum(TRIAL_ACTIONS),
  name: Type.Optional(Type.String()),
});

export const trialPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const send = async (reply: FastifyReply, collection: string, notices: TrialNotices) => {
    const { request } = reply;
    const { trials } = await call(options, request, "trial-list", { collection });
    const page = { ...notices, collection, trials, formToken: request.formToken };
    return sendPage(reply, (language) => trialsPage(page, language));
  };

  const card = { texts: TRIAL_TEXTS, section: "sites", position: 30 } as const;
  const listing = pageRoute({ ...contributorIn("any-collection"), card }, { querystring: Query });
  app.get(TRIALS_PATH, listing, async (request, reply) => {
    const { collection, done, after } = request.query;
    if (collection !== undefined) return send(reply, collection, { done, after });
    const lists: (readonly [string, number])[] = [];
    for (const { name } of options.access.allWritable(options.callerOf(request))) {
      const trials = await trialsIn(options, name);
      if (trials.length > 0) lists.push([name, trials.filter(({ stage }) => stage === "ready").length]);
    }
    const [only, second] = lists;
    if (only !== undefined && second === undefined) return send(reply, only[0], {});
    return sendPage(reply, (language) => collectionsPage(lists, language));
  });

  app.post(TRIALS_PATH, formRoute(contributorIn("body.collection"), { body: Form }), async (request, reply) => {
    const { collection, do: after, name } = request.body;
    const ticked = Object.keys(request.body).flatMap((key) => (key.startsWith(TICKED) ? key.slice(TICKED.length) : []));
    const names = name === undefined ? ticked : [name];
    if (names.length === 0) return send(reply.code(400), collection, { lacksChoice: true });
    const { done, refusal } = outcomeOf(await call(options, request, `trial-${after}`, { collection, names }));
    if (refusal !== undefined) return send(reply.code(400), collection, { done, after, refusal });
    return reply.redirect(trialsPath(collection, { done, after }), 303);
  });
});
