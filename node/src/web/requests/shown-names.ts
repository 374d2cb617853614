/** Tells pages by which names their viewer sees collections. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import { ANONYMOUS, type Caller } from "../../archive/caller.ts";
import type { CallerOf } from "./authenticate.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** Use `shownNamesOf`. Absent on listeners without collections. */
    readonly readShownNames?: () => (name: string) => string;
  }
}

export function addShownNames(
  app: FastifyInstance,
  callerOf: CallerOf,
  namesFor: (caller: Caller) => (name: string) => string,
): void {
  const viewer = (request: FastifyRequest): Caller => {
    try {
      return callerOf(request);
    } catch {
      // For the page that refuses invalid credentials.
      return ANONYMOUS;
    }
  };
  app.decorateRequest("readShownNames", function (this: FastifyRequest) {
    return namesFor(viewer(this));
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
