/** Parses forms from the archive's pages, and rejects those from other websites. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { Logins } from "../login/logins.ts";
import { isFromOwnPage } from "../login/session-cookie.ts";
import { HttpProblem } from "../responses/problem.ts";
import { checkFormFields } from "./body-parts.ts";

/** Name of the hidden field that holds the token of the session. */
export const FORM_TOKEN_FIELD = "form";

/** Applies to routes that are registered later in the same scope, and checks those whose `config` has `form`. */
export function addForms(app: FastifyInstance, logins: Pick<Logins, "sessionOf">): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("application/x-www-form-urlencoded", { parseAs: "string" }, parseForm);
  const checkOnce = onceOnly();
  app.addHook("preValidation", async (request) => {
    const { form } = request.routeOptions.config;
    if (form === undefined || request.method !== "POST") return;
    checkFormOrigin(request);
    if (form === "checked") checkToken(request, logins);
    checkOnce(request.body);
  });
}

const MAX_SENT = 10_000;

/** Refuses the repetition of a form that has `onceField`. One from before the start may have been sent, too. */
function onceOnly(): (body: unknown) => void {
  const startedMs = Date.now();
  const sent = new Set<string>();
  return (body) => {
    const mark = (body as { readonly once?: unknown } | undefined)?.once;
    if (typeof mark !== "string") return;
    const id = mark.slice(0, 64);
    if (sent.has(id) || !(Number.parseInt(id, 10) >= startedMs))
      throw new HttpProblem("form-repeated", "nothing new was created");
    if (sent.add(id).size > MAX_SENT) sent.delete(sent.values().next().value ?? "");
  };
}

async function parseForm(_request: FastifyRequest, body: string): Promise<object> {
  checkFormFields(body, "&");
  return Object.fromEntries(new URLSearchParams(withSpaces(body)));
}

/** `URLSearchParams` keeps about 60 bytes for each `+` that it replaces itself. */
function withSpaces(body: string): string {
  if (!body.includes("+")) return body;
  const [plus, space] = [0x2b, 0x20];
  const bytes = Buffer.from(body);
  for (let at = 0; at < bytes.length; at += 1) if (bytes[at] === plus) bytes[at] = space;
  return bytes.toString();
}

/** @throws {HttpProblem} `cross-site` */
export function checkFormOrigin(request: FastifyRequest): void {
  if (!isFromOwnPage(request)) throw new HttpProblem("cross-site", "another website sent this form");
}

function checkToken(request: FastifyRequest, logins: Pick<Logins, "sessionOf">): void {
  const session = logins.sessionOf(request);
  // A client that sends `Authorization` has no session; the route checks its access.
  if (session === undefined) return;
  const sent = (request.body as Readonly<Record<string, string>> | undefined)?.[FORM_TOKEN_FIELD];
  if (sent !== session.formToken) throw new HttpProblem("cross-site", "the form is outdated: reload the page");
}
