/** Tells pages who looks at them, and which pages for staff that user may open. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { type Caller, hasRole, hasRoleInAnyCollection, ROLES } from "../../archive/caller.ts";
import type { Logins } from "../login/logins.ts";
import type { StaffPage, Viewer } from "../ui/navigation.ts";
import type { RouteDeclaration } from "./declarations.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** Read it with `viewerOf`. */
    readonly viewer?: Viewer;
  }
}

type ListedPage = StaffPage & Partial<Pick<RouteDeclaration, "role" | "in">>;

/** The pages for staff are those routes that are added to `app` later and declare a `card`. */
export function addViewer(app: FastifyInstance, logins: Pick<Logins, "sessionOf" | "isAvailable">): void {
  const listed: ListedPage[] = [];
  app.addHook("onRoute", ({ method, url, config }) => {
    if (method === "GET" && config?.card !== undefined) listed.push({ ...config, ...config.card, path: url });
  });
  app.decorateRequest("viewer", {
    getter(this: FastifyRequest): Viewer {
      const session = logins.sessionOf(this);
      if (session === undefined) return { kind: "visitor", canLogIn: logins.isAvailable };
      const caller = { kind: "token", grants: session.grants } as const;
      return {
        kind: "user",
        name: session.name,
        isStaff: hasRoleInAnyCollection(caller, "contributor"),
        pages: listed.filter((page) => isOffered(page, caller)),
        route: this.routeOptions.url ?? "",
      };
    },
  });
}

/** Listeners without a login page, such as those for archived sites, have only visitors. */
export function viewerOf({ viewer }: Pick<FastifyRequest, "viewer">): Viewer {
  return viewer ?? { kind: "visitor", canLogIn: false };
}

function isOffered(page: ListedPage, caller: Caller): boolean {
  const role = ROLES.find((one) => one === page.role) ?? "reader";
  return page.in === undefined ? hasRole(caller, role) : hasRoleInAnyCollection(caller, role);
}
