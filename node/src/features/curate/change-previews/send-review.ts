/** Responds to a form with the page that asks for its confirmation, or with its result. */
import type { FastifyReply } from "fastify";
import { copiesRemovedBy } from "../../../web/requests/perform.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { REVIEW, type Review, removedCopiesPage, reviewPage } from "./pages.ts";

/** @param changed - fields that differ in the confirmed form */
export function sendReview(reply: FastifyReply, review: Review, changed: object = {}): FastifyReply {
  const { body, formToken, routeOptions, url } = reply.request;
  const fields = Object.entries<unknown>({ ...(body as object), ...changed, form: undefined })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, String(value)] as const);
  const action = (routeOptions.url ?? "").replace(REVIEW, "") + url.replace(/^[^?]*/, "");
  return sendPage(reply, (language) => reviewPage({ ...review, action, fields, formToken }, language));
}

/** Opens the page at `next`. If the form has removed promised or last copies, a page names them first. */
export function sendOutcome(reply: FastifyReply, next: string): FastifyReply {
  const copies = copiesRemovedBy(reply.request);
  if (copies === undefined) return reply.redirect(next, 303);
  return sendPage(reply, (language) => removedCopiesPage(copies, next, language));
}
