/**
 * Holds back the response to a change until the read replicas have all restrictions, and names those that do not. A request
 * waits once, after all its operations. Its status stays, so a form that redirects passes the names to the next page in a cookie.
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import type { ReplicaWait } from "../../archive/replica/replica-wait.ts";
import { LACKING_REPLICAS_FIELD, LACKING_REPLICAS_HEADER } from "../../model/replicas/lacking-replicas.ts";
import { languageOf } from "../requests/language.ts";
import { requestState } from "../requests/request-state.ts";
import { viewerOf } from "../requests/viewer.ts";
import { LAYOUT_TEXTS, withNotice } from "../ui/layout.ts";

const COOKIE = "archive-lacking-replicas";
const COOKIE_SECONDS = 60;
const SENT_COOKIE = new RegExp(`(?:^|;\\s*)${COOKIE}=([\\w.:/%|[\\]-]{1,4000})(?:;|$)`);

const changing = requestState<FastifyRequest, true>();

/** Call it when an operation of the request changes something. */
export function awaitReplicasBeforeResponse(request: FastifyRequest): void {
  changing.set(request, true);
}

export function nameLackingReplicas(app: FastifyInstance, replicas: Pick<ReplicaWait, "lacking">): void {
  // Not an async function, which would delay every other response too.
  app.addHook("onSend", (request, reply, payload, done) => {
    if (changing.get(request) !== true || reply.statusCode >= 400) return done(null, payload);
    return replicas.lacking().then((names) => (names.length === 0 ? payload : withNames(reply, payload, names)));
  });
}

function withNames(reply: FastifyReply, payload: unknown, names: readonly string[]): unknown {
  const { request } = reply;
  reply.header(LACKING_REPLICAS_HEADER, names.map(encodeURI).join(", "));
  if (reply.statusCode === 303) setCookie(reply, names.map(encodeURI).join("|"), COOKIE_SECONDS);
  if (typeof payload !== "string") return payload;
  const type = String(reply.getHeader("content-type"));
  if (type.startsWith("text/html")) return withWarning(request, payload, names);
  // The result of a `PUT` or `PATCH` is the resource, which clients may send back.
  const hasRoom = ["POST", "DELETE"].includes(request.method) && type.startsWith("application/json");
  if (!hasRoom || !payload.startsWith("{")) return payload;
  return `${JSON.stringify({ ...(JSON.parse(payload) as object), [LACKING_REPLICAS_FIELD]: names })}\n`;
}

/** Adds the warning of the form that has redirected to this page. It is shown once. */
export function withWarningOfForm(reply: FastifyReply, page: string): string {
  const names = SENT_COOKIE.exec(reply.request.headers.cookie ?? "")?.[1];
  // An archived script in the same domain can set the cookie, so visitors never see its text.
  if (names === undefined || viewerOf(reply.request).kind !== "user") return page;
  const warned = withWarning(reply.request, page, names.split("|"));
  if (warned !== page) setCookie(reply, "", 0);
  return warned;
}

function withWarning(request: FastifyRequest, page: string, names: readonly string[]): string {
  return withNotice(page, LAYOUT_TEXTS[languageOf(request)].lackingReplicas(names.join(", ")));
}

function setCookie(reply: FastifyReply, value: string, seconds: number): void {
  const path = reply.request.pathPrefix || "/";
  reply.header("set-cookie", `${COOKIE}=${value}; Path=${path}; Max-Age=${seconds}; HttpOnly; SameSite=Strict`);
}
