/** `/crawls/sessions`: saves logins for crawls, lists and deletes them. No response contains a cookie. */

import Type from "typebox";
import { CrawlError } from "../../../../collect/crawl/errors.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { sendReview } from "../../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../../member-routes.ts";
import { type CrawlPagesOptions, crawlRefusal } from "../options.ts";
import { LOGIN_ROLE } from "../permissions.ts";
import { SESSION_OPERATIONS } from "./operations.ts";
import { sessionsPage } from "./pages.ts";

const { call, previewCall } = callsOf(SESSION_OPERATIONS);

const PATH = "/crawls/sessions";
const Removal = Type.Object({ remove: Type.String() });
const Wanted = Type.Union([
  Removal,
  Type.Object({ name: Type.String(), login: Type.String(), site: Type.Optional(Type.String({ maxLength: 2048 })) }),
]);

export const sessionPageRoutes = onPrimary<CrawlPagesOptions>(async (app, options) => {
  app.get(PATH, pageRoute({ role: LOGIN_ROLE, runsOn: "primary" }), async (request, reply) => {
    const { formToken } = request;
    const page = { sessions: await options.crawls.sessions.list(), formToken };
    return sendPage(reply, (language) => sessionsPage(page, language));
  });

  app.post(
    `${PATH}${REVIEW}`,
    formRoute({ role: LOGIN_ROLE, runsOn: "primary" }, { body: Removal }),
    async (request, reply) => {
      const { remove: name } = request.body;
      const effects = await previewCall(options, request, "session-remove", { name });
      return sendReview(reply, { effects, question: "remove", subject: name, back: PATH });
    },
  );

  app.post(PATH, formRoute({ role: LOGIN_ROLE, runsOn: "primary" }, { body: Wanted }), async (request, reply) => {
    const { body, formToken } = request;
    if ("remove" in body) {
      await call(options, request, "session-remove", { name: body.remove }).catch(unlessGone);
      return reply.redirect(PATH, 303);
    }
    const { name, login: exported, site = "" } = body;
    try {
      const login = { exported, site: site || undefined };
      await call(options, request, "session-save", { name, login });
    } catch (error) {
      const page = {
        refusal: crawlRefusal(error, request),
        sessions: await options.crawls.sessions.list(),
        formToken,
        name,
        site,
      };
      return sendPage(reply.code(400), (language) => sessionsPage(page, language));
    }
    return reply.redirect(PATH, 303);
  });
});

/** The form may have been sent twice. */
function unlessGone(error: unknown): void {
  if (!(error instanceof CrawlError && error.code === "SESSION_UNKNOWN")) throw error;
}
