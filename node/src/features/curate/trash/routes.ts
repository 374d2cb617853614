/** `/_trash`: lists what is in the trash, and restores or erases it after a confirmation. */

import Type from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { REVIEW } from "../change-previews/pages.ts";
import { sendOutcome, sendReview } from "../change-previews/send-review.ts";
import type { FeatureNeeds } from "./needs.ts";
import { TRASH_OPERATIONS } from "./operations.ts";
import { erasurePage, TEXTS, TRASH_PATH, trashPage } from "./pages.ts";

const { previewCall } = callsOf(TRASH_OPERATIONS);

const DECLARED = { role: "administrator", in: "any-collection", runsOn: "primary" } as const;
const Action = Type.Union([Type.Literal("restore"), Type.Literal("erase")]);
const Item = Type.Object({ collection: CollectionName, hash: Type.Optional(Hash) });
const Query = Type.Object({ done: Type.Optional(Action) });

export const trashRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const card = { texts: TEXTS, section: "collections", position: 20 } as const;

  app.get(TRASH_PATH, pageRoute({ ...DECLARED, card }, { querystring: Query }), async (request, reply) => {
    const caller = options.callerOf(request);
    const items = (await perform(options, request, TRASH_OPERATIONS["trash-list"], {})).map((item) => ({
      ...item,
      mayErase: item.hash !== undefined || hasRole(caller, "administrator"),
      mayRestore:
        item.hash === undefined
          ? hasRole(caller, "administrator")
          : options.access.isManageable(caller, item.collection),
    }));
    const page = { items, done: request.query.done, formToken: request.formToken };
    return sendPage(reply, (language) => trashPage(page, language));
  });

  app.get(`${TRASH_PATH}/erase`, pageRoute(DECLARED, { querystring: Item }), async (request, reply) => {
    const { collection, hash } = request.query;
    const items = await perform(options, request, TRASH_OPERATIONS["trash-list"], {});
    const item = items.find((one) => one.collection === collection && one.hash === hash);
    if (item === undefined) return reply.redirect(TRASH_PATH, 303);
    const effects = await (hash === undefined
      ? previewCall(options, request, "trash-erase-collection", { collection })
      : previewCall(options, request, "trash-erase-file", { collection, hash }));
    return sendPage(reply, (language) => erasurePage(item, effects, request.formToken, language));
  });

  const Restore = Type.Object({ ...Item.properties, action: Type.Literal("restore") });
  app.post(`${TRASH_PATH}${REVIEW}`, formRoute(DECLARED, { body: Restore }), async (request, reply) => {
    const { collection, hash } = request.body;
    const effects = await (hash === undefined
      ? previewCall(options, request, "trash-restore-collection", { collection })
      : previewCall(options, request, "trash-restore-file", { collection, hash }));
    const trial = hash === undefined ? undefined : await options.trials.withTrashed(collection, hash);
    const file =
      hash === undefined ? undefined : await options.trash.file({ collection: trial?.id ?? collection, hash });
    const subject = hash && (file?.filename ?? `${hash.slice(0, 16)}…`);
    return sendReview(reply, { effects, question: "restore", subject: subject ?? collection, back: TRASH_PATH });
  });

  const Form = Type.Object({ ...Item.properties, action: Action });
  app.post(TRASH_PATH, formRoute(DECLARED, { body: Form }), async (request, reply) => {
    const { collection, hash, action } = request.body;
    await (hash === undefined
      ? perform(options, request, TRASH_OPERATIONS[`trash-${action}-collection`], { collection })
      : perform(options, request, TRASH_OPERATIONS[`trash-${action}-file`], { collection, hash }));
    return sendOutcome(reply, `${TRASH_PATH}?done=${action}`);
  });
});
