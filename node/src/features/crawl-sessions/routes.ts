/** `/crawls/sessions`: saves logins for crawls, lists and deletes them. No response contains a cookie. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { CrawlError } from "../../collect/crawl/errors.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { type CrawlPagesOptions, LOGIN_ROLE } from "../crawls/options.ts";
import { sessionsPage } from "./pages.ts";

const PATH = "/crawls/sessions";
const Wanted = Type.Union([
  Type.Object({ remove: Type.String() }),
  Type.Object({ name: Type.String(), login: Type.String(), site: Type.Optional(Type.String({ maxLength: 2048 })) }),
]);

export const sessionPageRoutes: FastifyPluginAsyncTypebox<CrawlPagesOptions> = async (app, options) => {
  const { callerOf, crawls, changes } = options;
  const { sessions } = crawls;

  app.get(PATH, pageRoute({ role: LOGIN_ROLE, runsOn: "primary" }), async (request, reply) => {
    const { formToken } = request;
    const page = { sessions: await sessions.list(), formToken };
    return sendPage(reply, (language) => sessionsPage(page, language));
  });

  app.post(PATH, formRoute({ role: LOGIN_ROLE, runsOn: "primary" }, { body: Wanted }), async (request, reply) => {
    const caller = callerOf(request);
    const author = authorOf(caller);
    const { body } = request;
    if ("remove" in body) {
      await sessions.remove(body.remove);
      await changes.record(author, { action: "remove-session", subject: body.remove });
      return reply.redirect(PATH, 303);
    }
    try {
      await sessions.save(body.name, body.login, body.site || undefined);
    } catch (error) {
      if (!(error instanceof CrawlError)) throw error;
      if (request.formToken === "") throw new HttpProblem("bad-request", error.message);
      const page = {
        sessions: await sessions.list(),
        formToken: request.formToken,
        name: body.name,
        site: body.site ?? "",
        refusal: error.message,
      };
      return sendPage(reply.code(400), (language) => sessionsPage(page, language));
    }
    await changes.record(author, { action: "save-session", subject: body.name });
    return reply.redirect(PATH, 303);
  });
};
