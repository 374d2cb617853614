/** Enforces the role that each route declares (`declarations.ts`), and rejects routes that declare nothing. */
import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from "fastify";
import { type AccessPolicy, requireRole, requireRoleInAnyCollection } from "../../archive/access.ts";
import { type Caller, hasRole, isKnown, isKnownOrMember, type PeerCaller } from "../../archive/caller.ts";
import { ADMIN_CLIENT_NAME } from "../../contract/admin/admin-api.ts";
import type { Logins } from "../login/logins.ts";
import { HttpProblem } from "../responses/problem.ts";
import type { CallerOf } from "./authenticate.ts";
import type { RouteDeclaration } from "./declarations.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** The CSRF token of the browser's session, for `formTokenField`. Empty without a session. */
    readonly formToken: string;
  }
}

/** Without a member, the routes that need it refuse every request. */
export interface Guards {
  readonly callerOf?: CallerOf;
  readonly access?: Pick<AccessPolicy, "requireRoleIn">;
  readonly logins?: Pick<Logins, "sessionOf">;
}

/** Call it before the first route is added. */
export function enforceRoles(app: FastifyInstance, { callerOf, access, logins }: Guards = {}): void {
  app.decorateRequest("formToken", {
    getter(this: FastifyRequest) {
      return logins?.sessionOf(this)?.formToken ?? "";
    },
  });
  app.addHook("onRoute", (route) => {
    const declared = declarationOf(route);
    if (declared.role === "anyone") return;
    const enforce = async (request: FastifyRequest, reply: FastifyReply) => {
      if (declared.needsSession === true && request.formToken === "") return redirectToLogin(reply);
      check(callerOf?.(request) ?? { kind: "anonymous" }, declared, request, access);
      return undefined;
    };
    const stage = declared.isCheckedFirst === true ? "onRequest" : "preHandler";
    route[stage] = [route[stage] ?? [], enforce].flat() as (typeof enforce)[];
  });
}

/** After the login, the browser returns to the requested page. */
export function redirectToLogin(reply: FastifyReply): FastifyReply {
  return reply.redirect(`/login?next=${encodeURIComponent(reply.request.originalUrl)}`, 303);
}

/** @throws {HttpProblem} `auth-required` */
export function asPeer(caller: Caller): PeerCaller {
  if (caller.kind === "peer") return caller;
  throw new HttpProblem("auth-required", "only peers may request this: handshake first");
}

/** @throws {HttpProblem} `operator-only` */
export function requireOperator(caller: Caller): void {
  if (caller.kind === "operator") return;
  throw new HttpProblem("operator-only", `a client certificate with the name ${ADMIN_CLIENT_NAME} is required`);
}

function declarationOf({ config = {}, method, url }: RouteOptions): RouteDeclaration {
  const { role, runsOn } = config;
  if (role !== undefined && runsOn !== undefined) return { ...config, role, runsOn };
  throw new TypeError(`${String(method)} ${url} must declare \`role\` and \`runsOn\` in its config`);
}

function check(caller: Caller, declared: RouteDeclaration, request: FastifyRequest, access: Guards["access"]): void {
  const { role } = declared;
  if (role === "anyone") return;
  if (role === "operator") requireOperator(caller);
  else if (role === "peer") asPeer(caller);
  else if (role === "trusted-peer") requireTrust(asPeer(caller), declared.admitsMembers);
  else if (role === "trusted") requireTrust(caller);
  else if (declared.in === "any-collection") requireRoleInAnyCollection(caller, role);
  else if (declared.in !== undefined) {
    if (access === undefined) throw new TypeError("this listener has no collections");
    access.requireRoleIn(caller, role, fieldOf(request, declared.in), declared.allowsMirrors);
  } else if (declared.refusesWith401 !== true) requireRole(caller, role);
  else if (!hasRole(caller, role)) {
    throw new HttpProblem("auth-required", `this needs the role ${role}: send the archive's access token`);
  }
}

/** @param path - such as `params.name` */
function fieldOf(request: FastifyRequest, path: string): string {
  const [part, name = ""] = path.split(".") as ["params" | "query" | "body", string?];
  const value = (request[part] as Readonly<Record<string, unknown>> | undefined)?.[name];
  return typeof value === "string" ? value : "";
}

/** An authenticated but untrusted peer gets 403, because after a 401 it would only repeat the handshake. */
function requireTrust(caller: Caller, admitsMembers = false): void {
  if (admitsMembers ? isKnownOrMember(caller) : isKnown(caller)) return;
  const detail = "this is only for peers in this node's trust document";
  if (caller.kind !== "peer") throw new HttpProblem("auth-required", `${detail}: handshake first`);
  const members = { required: "trusted", have: "proven" };
  throw new HttpProblem("trust-too-low", `${detail}: ask its operator to add yours`, { members });
}
