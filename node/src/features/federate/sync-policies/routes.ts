/** `/policies` and `/policy`: administrators create, edit and remove policies, and follow their progress. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { policyWith } from "../../../federation/settings/policy-editor.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import { readFederationState } from "../../operate/status/read-state.ts";
import type { Refusal } from "../peers/forms.ts";
import { refusalOf } from "../peers/refusals.ts";
import { formValuesOf, POLICY_TEXTS, sentFields } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { POLICY_OPERATIONS } from "./operations.ts";
import { type PoliciesPage, type PolicyPage, policiesPage, policyPage } from "./pages.ts";

const { call, previewCall } = callsOf(POLICY_OPERATIONS);

const Name = Type.String({ maxLength: 1_000 });
const Named = Type.Object({ name: Name });
const Form = Type.Record(Type.String(), Type.String({ maxLength: 10_000 }));

export const policyRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.get(
    "/policies",
    pageRoute({
      ...ADMINISTRATION,
      card: { texts: POLICY_TEXTS, section: "partners", position: 60, rank: "advanced", related: ["/policy"] },
    }),
    (_request, reply) => sendPolicies(reply, options),
  );

  const query = { querystring: Type.Object({ name: Type.Optional(Name) }) };
  app.get("/policy", pageRoute(ADMINISTRATION, query), (request, reply) =>
    sendPolicy(reply, options, request.query.name),
  );

  app.post("/policy", formRoute(ADMINISTRATION, { body: Form }), async (request, reply) => {
    const { body } = request;
    const isNew = body["new"] !== undefined;
    const name = (isNew ? body["name"]?.trim() : body["name"]) ?? "";
    const stored = isNew ? undefined : options.federation.settings.policies.find(({ key }) => key === name);
    if (stored !== undefined) keepOthersChanges(body, formValuesOf(stored.value));
    const fields = sentFields(body);
    const refusal = await refusalOf(() =>
      isNew
        ? call(options, request, "policy-create", policyWith({ name }, fields))
        : call(options, request, "policy-set", { name, fields }),
    );
    if (refusal === undefined) return reply.redirect("/policies", 303);
    return sendPolicy(reply.code(400), options, isNew ? undefined : name, { typed: { ...fields, name }, refusal });
  });

  app.post(`/policy/remove${REVIEW}`, formRoute(ADMINISTRATION, { body: Named }), async (request, reply) => {
    const { name } = request.body;
    const effects = await previewCall(options, request, "policy-remove", { name });
    return sendReview(reply, { effects, question: "remove", subject: name, back: "/policies" });
  });

  app.post("/policy/remove", formRoute(ADMINISTRATION, { body: Named }), async (request, reply) => {
    const { name } = request.body;
    const refusal = await refusalOf(() => call(options, request, "policy-remove", { name }));
    return refusal === undefined ? reply.redirect("/policies", 303) : sendPolicies(reply.code(400), options, refusal);
  });
});

async function readPolicies(options: FeatureNeeds): Promise<PoliciesPage> {
  const { settings, peers, names } = options.federation;
  const approved = peers.list().filter(({ admission }) => admission === "approved");
  return {
    state: await readFederationState(options),
    policies: settings.policies,
    peers: new Map(approved.map((row) => [row.node_id, names.of(row.node_id)])),
    mayAdd: settings.allowsUserEntries,
  };
}

async function sendPolicies(reply: FastifyReply, options: FeatureNeeds, refusal?: Refusal): Promise<FastifyReply> {
  const page = { ...(await readPolicies(options)), refusal };
  return sendPage(reply, (language) => policiesPage(page, language));
}

/** @param name - `undefined` for a new policy */
async function sendPolicy(
  reply: FastifyReply,
  options: FeatureNeeds,
  name: string | undefined,
  refused: Pick<PolicyPage, "typed" | "refusal"> = {},
): Promise<FastifyReply> {
  const all = await readPolicies(options);
  const entry = all.policies.find(({ key }) => key === name);
  if (name !== undefined && entry === undefined)
    return sendPolicies(reply.code(404), options, { kind: "POLICY_UNKNOWN" });
  const page = { ...all, entry, formToken: reply.request.formToken, ...refused };
  return sendPage(reply, (language) => policyPage(page, language));
}
