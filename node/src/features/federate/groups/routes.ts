/** `/_groups` and `/_group`: administrators found, join, oversee and leave groups. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import { SettingsError } from "../../../archive/errors.ts";
import { INVITATION_LIMITS } from "../../../contract/identity/invitation.ts";
import type { GroupView } from "../../../contract/reports/group-view.ts";
import { GroupError } from "../../../federation/groups/errors.ts";
import { InvitationError } from "../../../federation/invitations/errors.ts";
import { MirrorError } from "../../../federation/mirrors/follow/errors.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { AnyOperation } from "../../../operations/operation.ts";
import { previewOf } from "../../../operations/preview.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { Language } from "../../../web/ui/language.ts";
import { hasEffects } from "../../curate/change-previews/effect-items.ts";
import { REVIEW, type Review } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { COLLECTION_OPERATIONS } from "../../curate/collection-settings/operations.ts";
import { onPrimary } from "../../member-routes.ts";
import { GROUP_ACTIONS, type GroupAction } from "./action-forms.ts";
import { APPROVE_PREFIX, type Fields, type FormState, fieldsOf, type Refusal, sentChoices } from "./forms.ts";
import { adoptionOffer, type GroupPage, groupPage } from "./group-page.ts";
import type { FeatureNeeds } from "./needs.ts";
import { GROUP_OPERATIONS } from "./operations.ts";
import { groupsPage, joinPage } from "./pages.ts";
import { GROUP_PATH, GROUPS_PATH, groupPath } from "./paths.ts";
import { GROUP_TEXTS, namesIn } from "./task-items.ts";

const Short = Type.String({ maxLength: 200 });
const Query = Type.Object({ name: Short, member: Type.Optional(Short), all: Type.Optional(Short) });
const Form = Type.Record(Type.String(), Type.String({ maxLength: INVITATION_LIMITS.textChars }));

const Decision = Type.Object({
  name: Short,
  /** A copy, or node ids with spaces between them. */
  key: Type.String({ maxLength: 20_000 }),
  do: Type.Enum(Object.keys(GROUP_ACTIONS) as GroupAction[]),
});

type Refused = Omit<FormState, "formToken">;

export const groupRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { groups, settings } = options;
  const route = formRoute(ADMINISTRATION, { body: Form });

  const sendList = (reply: FastifyReply, refused: Refused = {}) => {
    const { formToken } = reply.request;
    const page = {
      groups: groups.views(),
      mayAdd: options.federation.settings.allowsUserEntries,
      formToken,
      ...refused,
    };
    return sendPage(reply, (language) => groupsPage(page, language));
  };

  const sendGroup = (reply: FastifyReply, name: string, shown: Partial<GroupPage> = {}) => {
    const [view, entry] = [groups.view(name), settings.get("groups", name)];
    if (view === undefined || entry === undefined)
      return sendList(reply.code(404), { refusal: refusalOf(new GroupError("UNKNOWN", { group: name })) });
    const own = settings
      .entries("collections")
      .filter(({ value, owner }) => value.mirror === undefined && owner === "user");
    const placeable = [undefined, name].flatMap((group) =>
      own.flatMap(({ key, value }) => (value.group === group ? key : [])),
    );
    const group = { ...view, settings: entry.value, managedBy: entry.owner };
    const { formToken } = reply.request;
    const page = { group, placeable, formToken, whatIf: groups.whatIf(view), archive: options.owner, ...shown };
    return sendPage(reply, (language) => groupPage(page, language));
  };

  const sendJoin = async (reply: FastifyReply, invitation: string, refused: Refused = {}) => {
    try {
      const invited = await perform(options, reply.request, GROUP_OPERATIONS["group-inspect"], { invitation });
      const page = { ...invited, invitation, formToken: reply.request.formToken, ...refused };
      return await sendPage(reply, (language) => joinPage(page, language));
    } catch (error) {
      return sendList(reply.code(400), { refusal: refusalOf(error), typed: { invitation } });
    }
  };

  /** Handles a form on the page of a group, which is shown again if the form is refused. */
  const onGroup = async (reply: FastifyReply, typed: Fields, handle: (name: string) => Promise<FastifyReply>) => {
    const { name = "" } = typed;
    try {
      return await handle(name);
    } catch (error) {
      return sendGroup(reply.code(400), name, { refusal: refusalOf(error), typed });
    }
  };

  const card = { texts: GROUP_TEXTS, section: "partners", position: 70, related: [GROUP_PATH], rank: "first" } as const;
  app.get(GROUPS_PATH, pageRoute({ ...ADMINISTRATION, card }), (_request, reply) => sendList(reply));

  app.get(GROUP_PATH, pageRoute(ADMINISTRATION, { querystring: Query }), ({ query }, reply) =>
    sendGroup(reply, query.name, { member: query.member, showsAll: query.all !== undefined }),
  );

  app.post(GROUPS_PATH, route, async (request, reply) => {
    const { body: typed } = request;
    const { name = "" } = typed;
    const choices = sentChoices(typed);
    if (!("space" in choices)) return sendList(reply.code(400), { refusal: choices, typed });
    try {
      await perform(options, request, GROUP_OPERATIONS["group-create"], { name, ...choices });
      return await reply.redirect(groupPath(name), 303);
    } catch (error) {
      return sendList(reply.code(400), { refusal: refusalOf(error), typed });
    }
  });

  app.post(`${GROUPS_PATH}/inspect`, route, ({ body }, reply) => sendJoin(reply, body["invitation"] ?? ""));

  app.post(`${GROUPS_PATH}/join`, route, async (request, reply) => {
    const { body: typed } = request;
    const { invitation = "", name } = typed;
    const choices = sentChoices({ ...typed, grace: undefined });
    if (!("space" in choices)) return sendJoin(reply.code(400), invitation, { refusal: choices, typed });
    const approve = Object.keys(typed).flatMap((key) =>
      key.startsWith(APPROVE_PREFIX) ? key.slice(APPROVE_PREFIX.length) : [],
    );
    try {
      const fields = { invitation, approve, ...choices, ...(name && { name }) };
      const group = await perform(options, request, GROUP_OPERATIONS["group-join"], fields);
      return await reply.redirect(groupPath(group.name), 303);
    } catch (error) {
      return sendJoin(reply.code(400), invitation, { refusal: refusalOf(error), typed });
    }
  });

  app.post(`${GROUP_PATH}/settings`, route, ({ body: typed }, reply) =>
    onGroup(reply, typed, async (name) => {
      const { graceSeconds } = await perform(options, reply.request, GROUP_OPERATIONS["group-show"], { name });
      const stored = settings.get("groups", name)?.value;
      if (stored !== undefined) keepOthersChanges(typed, fieldsOf(stored, graceSeconds));
      const choices = sentChoices(typed, stored?.space);
      if (!("space" in choices)) return sendGroup(reply.code(400), name, { refusal: choices, typed });
      await perform(options, reply.request, GROUP_OPERATIONS["group-set"], { name, site: "", ...choices });
      return reply.redirect(groupPath(name), 303);
    }),
  );

  app.post(`${GROUP_PATH}/invite`, route, ({ body }, reply) =>
    onGroup(reply, body, async (name) => {
      const invitation = await perform(options, reply.request, GROUP_OPERATIONS["group-invite"], {
        name,
        note: body["note"] ?? "",
      });
      return sendGroup(reply, name, { invitation });
    }),
  );

  for (const path of [`${GROUP_PATH}/place`, `${GROUP_PATH}/place${REVIEW}`])
    app.post(path, route, ({ body }, reply) =>
      onGroup(reply, body, async (group) => {
        const { collection: name = "", copies: minCopies = "" } = body;
        const fields = { group, minCopies, targetCopies: "", maxCopies: "" };
        const [change, back] = [COLLECTION_OPERATIONS["collection-set"], `${groupPath(group)}#own`];
        const effects =
          path.endsWith(REVIEW) && (await perform(options, reply.request, previewOf(change), { name, fields }));
        if (effects && hasEffects(effects))
          return sendReview(reply, { effects, question: "change", subject: { collection: name }, back });
        await perform(options, reply.request, change, { name, fields });
        return reply.redirect(back, 303);
      }),
    );

  app.post(`${GROUP_PATH}/leave${REVIEW}`, route, ({ body }, reply) =>
    onGroup(reply, body, async (name) => {
      const effects = await perform(
        options,
        reply.request,
        previewOf(GROUP_OPERATIONS["group-leave"]),
        departureOf(body),
      );
      return sendReview(reply, { effects, question: "leave", subject: name, back: groupPath(name) });
    }),
  );

  app.post(`${GROUP_PATH}/leave`, route, ({ body }, reply) =>
    onGroup(reply, body, async (name) => {
      await perform(options, reply.request, GROUP_OPERATIONS["group-leave"], departureOf(body));
      return reply.redirect(groupPath(name), 303);
    }),
  );

  app.post(`${GROUP_PATH}/hand-over${REVIEW}`, route, ({ body }, reply) =>
    onGroup(reply, body, async (name) => {
      const offer = offerOf(body);
      const effects = await perform(options, reply.request, previewOf(GROUP_OPERATIONS["group-hand-over"]), offer);
      return sendReview(reply, {
        effects,
        question: "handOver",
        subject: { collection: offer.collection },
        back: groupPath(name),
      });
    }),
  );

  app.post(`${GROUP_PATH}/hand-over`, route, ({ body }, reply) =>
    onGroup(reply, body, async (name) => {
      await perform(options, reply.request, GROUP_OPERATIONS["group-hand-over"], offerOf(body));
      return reply.redirect(groupPath(name), 303);
    }),
  );

  const decide = async (request: FastifyRequest, action: GroupAction, name: string, keys: string) => {
    for (const key of keys.split(" "))
      await perform(options, request, operationOf(action), GROUP_ACTIONS[action].input(name, key));
    return action === "remove" ? GROUPS_PATH : groupPath(name);
  };
  const decision = formRoute(ADMINISTRATION, { body: Decision });

  app.post(`${GROUP_PATH}/decide`, decision, ({ body }, reply) =>
    onGroup(reply, body, async (name) => reply.redirect(await decide(reply.request, body.do, name, body.key), 303)),
  );

  app.post(`${GROUP_PATH}/decide${REVIEW}`, decision, ({ body }, reply) =>
    onGroup(reply, body, async (name) => {
      const { do: action, key } = body;
      const effects = await perform(
        options,
        reply.request,
        previewOf(operationOf(action)),
        GROUP_ACTIONS[action].input(name, key),
      );
      const [question, view] = [GROUP_ACTIONS[action].question, groups.view(name)];
      // Declining a member that was never approved takes nothing away.
      if (question === undefined || view === undefined || !hasEffects(effects))
        return reply.redirect(await decide(reply.request, action, name, key), 303);
      const subject = subjectOf(view, action, key);
      const page = { group: view, formToken: reply.request.formToken };
      const alternatives = (language: Language) =>
        action === "remove-member" ? adoptionOffer(page, key, language) : undefined;
      return sendReview(reply, { effects, question, subject, alternatives, back: groupPath(name) });
    }),
  );
});

const operationOf = (action: GroupAction): AnyOperation<FeatureNeeds> =>
  GROUP_OPERATIONS[GROUP_ACTIONS[action].operation];

const offerOf = ({ name = "", offered: collection = "", newOwner: member = "" }: Fields) => ({
  name,
  collection,
  member,
});

/** @param fields - `collections` is a choice, or the node id of the new owner */
function departureOf({ name = "", collections = "Keep", deleteCopies }: Fields) {
  const how =
    collections === "Keep" || collections === "Withdraw"
      ? ({ collections } as const)
      : ({ collections: "HandOver", to: collections } as const);
  return { name, ...how, ...(deleteCopies !== undefined && { deleteCopies: true }) };
}

/** @throws the error itself, if it is not a refusal */
function refusalOf(error: unknown): Refusal {
  if (error instanceof InvitationError)
    return { invitation: error.code, reason: "reason" in error.details ? String(error.details.reason) : "" };
  const isRefusal = [GroupError, OperationError, SettingsError, MirrorError].some((kind) => error instanceof kind);
  if (isRefusal && error instanceof Error) return { message: error.message };
  throw error;
}

function subjectOf(view: GroupView, action: string, key: string): Review["subject"] {
  if (action === "free") return { collection: key };
  return action === "remove" ? key : namesIn(view)(key);
}
