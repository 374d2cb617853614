/** Tells pages by which names their viewer sees collections. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { ANONYMOUS, type Caller } from "../../archive/caller.ts";
import { type NameSources, shownNames } from "../../federation/names/collection-names.ts";
import type { CallerOf } from "./authenticate.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** Use `shownNamesOf`. Absent on listeners without collections. */
    readonly readShownNames?: () => (name: string) => string;
  }
}

export function addShownNames(app: FastifyInstance, options: NameSources & { readonly callerOf: CallerOf }): void {
  const viewer = (request: FastifyRequest): Caller => {
    try {
      return options.callerOf(request);
    } catch {
      // For the page that refuses invalid credentials.
      return ANONYMOUS;
    }
  };
  app.decorateRequest("readShownNames", function (this: FastifyRequest) {
    return shownNames(options, viewer(this));
  });
}

/** For plain text. Templates use the slot `shownName`. */
export function shownNamesOf(request: FastifyRequest): (name: string) => string {
  let nameOf: ((name: string) => string) | undefined;
  return (name) => {
    nameOf ??= request.readShownNames?.();
    return nameOf?.(name) ?? name;
  };
}
