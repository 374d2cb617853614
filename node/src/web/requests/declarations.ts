/** What every route declares in its `config`: who may call it, and which member of the archive handles it. */
import type { FastifyRequest } from "fastify";
import type { Role } from "../../archive/caller.ts";
import { isViewOfArchives, WAYBACK } from "../../contract/collections/replay-path.ts";
import type { StaffPage } from "../ui/navigation.ts";

/**
 * - `anyone`: no credentials are needed. The handler shows only what the access rules allow the caller to see.
 * - a role of a user: in the whole archive, unless `in` is set
 * - `trusted`: a trusted peer, or the holder of any token
 * - `peer`, `trusted-peer`: after a handshake
 * - `operator`: the client certificate of the operator
 */
export type RequiredRole = "anyone" | Role | "trusted" | "peer" | "trusted-peer" | "operator";

/**
 * - `any`: the member that receives the request
 * - `primary`: a read replica forwards the request
 * - `primary-if-reachable`: a read replica handles the request itself if the primary does not respond
 * - `primary-if-divided`: the same for a divided mirror, whose other holders only the primary can ask; otherwise `any`
 */
export type Member = "any" | "primary" | "primary-if-reachable" | "primary-if-divided";

type CollectionField = "any-collection" | `${"params" | "query" | "body"}.${string}`;

export interface RouteDeclaration {
  readonly role: RequiredRole;
  /** Where a user needs the role: in at least one collection, or in the one that this field of the request names. */
  readonly in?: CollectionField;
  /** With the role `administrator` in a collection: it may be a mirror, also a dark one. Such a route shows no content. */
  readonly allowsMirrors?: boolean;
  readonly runsOn: Member | ((request: FastifyRequest) => Member);
  /**
   * Whether an unconfirmed primary refuses the request. By default it refuses the methods that can change something, if the
   * route runs on the primary. Operations have their own check in any case.
   */
  readonly isFenced?: boolean;
  /** Browsers without a session are sent to the login page and back. */
  readonly needsSession?: boolean;
  /** The role is checked before the body is read and the request is validated. Default: after that. */
  readonly isCheckedFirst?: boolean;
  /** With the role `trusted-peer`: members of groups that are not approved may call it too. */
  readonly admitsMembers?: boolean;
  /** A token with too low a role gets 401 instead of 403. */
  readonly refusesWith401?: boolean;
  /** The page describes the archive, a collection or a site. Search engines may index it, unless a setting forbids that. */
  readonly isDescription?: boolean;
  /** Lists the page in the navigation and on `/manage`, for users with the route's role. */
  readonly card?: Omit<StaffPage, "path">;
}

declare module "fastify" {
  interface FastifyContextConfig extends Partial<RouteDeclaration> {}
}

export const PUBLIC = { role: "anyone", runsOn: "any" } as const;
export const ADMINISTRATION = { role: "administrator", runsOn: "primary" } as const;

/** For a route of the primary that needs the role in one collection. */
export const adminIn = (field: CollectionField) => ({ ...ADMINISTRATION, in: field });
export const contributorIn = (field: CollectionField) => ({ ...adminIn(field), role: "contributor" }) as const;

/** For a route with the parameter `collection`. Only the primary can query peers for the view of all archives. */
export const PUBLIC_VIEW = {
  role: "anyone",
  runsOn: ({ params }: FastifyRequest): Member => memberForView(params),
} as const;

/** The same for a route that has it in its query. */
export const PUBLIC_VIEW_IN_QUERY = {
  role: "anyone",
  runsOn: ({ query }: FastifyRequest): Member => memberForView(query),
} as const;

function memberForView(fields: unknown): Member {
  const collection = String((fields as { readonly collection?: unknown }).collection);
  return isViewOfArchives(collection) || collection === WAYBACK ? "primary-if-reachable" : "primary-if-divided";
}

/** For a search, which involves peers unless its `scope` is `local`. */
export const PUBLIC_SEARCH = {
  role: "anyone",
  runsOn: ({ query }: FastifyRequest): Member =>
    (query as { readonly scope?: unknown }).scope === "local" ? "any" : "primary-if-reachable",
} as const;

/** For a request without a route. The primary may have one, because only its listeners serve peers. */
export function memberForUnknown({ method }: FastifyRequest): Member {
  return method === "GET" || method === "HEAD" || method === "OPTIONS" ? "any" : "primary";
}
