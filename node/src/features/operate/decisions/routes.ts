/** `/_decisions`: everything that waits for an administrator, and the one form with which it is decided. */

import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { previewOf } from "../../../operations/preview.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { toProblem } from "../../../web/responses/error-mapping.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { hasEffects } from "../../curate/change-previews/effect-items.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendOutcome, sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import type { Choice, Decision } from "./decision.ts";
import type { FeatureNeeds } from "./needs.ts";
import { DECISION_TEXTS, DECISIONS_PATH, type DecisionsPage, decisionsPage, NOTE_CHARS, PLACES } from "./pages.ts";

const Short = Type.String({ maxLength: 200 });
const Form = Type.Object({
  id: Short,
  choice: Short,
  from: Type.Optional(Type.Enum([...PLACES])),
  note: Type.Optional(Type.String({ maxLength: NOTE_CHARS })),
});

const inputOf = (decision: Decision, { input }: Choice, note: string | undefined): Choice["input"] =>
  decision.note && note ? { ...input, note } : input;

export const decisionRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const sendList = async (reply: FastifyReply, outcome: DecisionsPage["outcome"]) => {
    const { request } = reply;
    const page = { ...(await options.readDecisions(request)), outcome, formToken: request.formToken };
    return sendPage(reply, (language) => decisionsPage(page, language));
  };

  const decide = async (reply: FastifyReply, form: Static<typeof Form>, isConfirmed: boolean) => {
    const { request } = reply;
    const { from = "list", note } = form;
    const decision = (await options.readDecisions(request)).decisions.find(({ id }) => id === form.id);
    const choice = decision?.choices.find(({ name }) => name === form.choice);
    const found = choice && (await options.findOperation(choice.operation));
    if (!(decision && choice && found)) return sendList(reply.code(409), "outdated");
    const { operation, needs } = found;
    const input = inputOf(decision, choice, note);
    const back = { list: DECISIONS_PATH, overview: "/manage", subject: decision.path }[from];
    const { question = "change" } = choice;
    if (operation.preview !== undefined && !isConfirmed) {
      const effects = await perform(needs, request, previewOf(operation), input);
      if (hasEffects(effects)) return sendReview(reply, { effects, question, subject: decision.subject, back });
    }
    await perform(needs, request, operation, input);
    return sendOutcome(reply, from === "list" ? `${back}?done` : back);
  };

  const card = { texts: DECISION_TEXTS, section: "monitoring", position: 20 } as const;
  const querystring = Type.Object({ done: Type.Optional(Short) });
  app.get(DECISIONS_PATH, pageRoute({ ...ADMINISTRATION, card }, { querystring }), ({ query }, reply) =>
    sendList(reply, query.done === undefined ? undefined : "done"),
  );

  for (const path of [DECISIONS_PATH, `${DECISIONS_PATH}${REVIEW}`]) {
    app.post(path, formRoute(ADMINISTRATION, { body: Form }), async ({ body }, reply) => {
      try {
        return await decide(reply, body, path === DECISIONS_PATH);
      } catch (error) {
        const { code, message } = toProblem(error);
        if (code === "internal") throw error;
        return sendList(reply.code(400), { refusal: message });
      }
    });
  }
});
