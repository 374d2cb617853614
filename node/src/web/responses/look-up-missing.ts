/** Looks up the missing resources of an archived page, with limited concurrency. */

import type { FastifyRequest } from "fastify";
import type { ViewReader } from "../../archive/reader.ts";
import type { MissingResourceService, PageResources } from "../../archive/services/missing-resources.ts";
import type { UntrustedLimits } from "../limits/untrusted-slots.ts";
import { deadlineSignal } from "../requests/request-signal.ts";
import { HttpProblem } from "./problem.ts";

export interface LookUpOptions {
  readonly untrusted: Pick<UntrustedLimits, "lookUps">;
  /** Deadline of the whole request, in milliseconds. */
  readonly deadlineMs: number;
}

/** @returns `undefined` when the page itself is not held */
export async function lookUpMissing(
  request: FastifyRequest,
  { untrusted, deadlineMs }: LookUpOptions,
  view: ViewReader,
  page: { readonly url: string; readonly timestamp: string },
  finder?: MissingResourceService,
): Promise<PageResources | undefined> {
  const signal = deadlineSignal(request, deadlineMs);
  const end = await untrusted.lookUps.take(request.ip, signal);
  if (end === undefined)
    throw new HttpProblem("overloaded", "too many such requests from this network are already waiting");
  try {
    return await view.missing(page, signal, finder);
  } finally {
    end();
  }
}
