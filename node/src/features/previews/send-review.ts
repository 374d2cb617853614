/** Responds to a form with the page that asks for its confirmation. */
import type { FastifyReply } from "fastify";
import { sendPage } from "../../web/responses/send-page.ts";
import { REVIEW, type Review, reviewPage } from "./pages.ts";

/** @param changed - fields that differ in the confirmed form */
export function sendReview(reply: FastifyReply, review: Review, changed: object = {}): FastifyReply {
  const { body, formToken, routeOptions, url } = reply.request;
  const fields = Object.entries<unknown>({ ...(body as object), ...changed, form: undefined })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, String(value)] as const);
  const action = (routeOptions.url ?? "").replace(REVIEW, "") + url.replace(/^[^?]*/, "");
  return sendPage(reply, (language) => reviewPage({ ...review, action, fields, formToken }, language));
}
