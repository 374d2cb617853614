/** Tells readers and programs which other archives have not answered the look-ups of a request. */

import type { FastifyReply, FastifyRequest } from "fastify";
import type { ViewReader } from "../../archive/reader.ts";
import type { CaptureQueryOutcome, MissingArchive } from "../../archive/services/archive-outcomes.ts";

export const ARCHIVES_HEADER = "ASFP-Archives";

const VIEWS = new WeakMap<FastifyRequest, ViewReader>();

export function coverageText(archives: readonly CaptureQueryOutcome[]): string {
  const unasked = archives.filter(({ isUnasked }) => isUnasked).length;
  const text = `asked=${archives.length - unasked}, answered=${archives.filter(({ hasAnswered }) => hasAnswered).length}`;
  return unasked === 0 ? text : `${text}, unasked=${unasked}`;
}

/** Lets `reportArchives` find the view, so that no error says "not found" without naming the missing archives. */
export function rememberView(request: FastifyRequest, view: ViewReader): void {
  VIEWS.set(request, view);
}

/** Call it after the look-ups. It sets the header. */
export function reportArchives(reply: FastifyReply, view = VIEWS.get(reply.request)): readonly MissingArchive[] {
  const others = view?.outcomes() ?? [];
  if (view === undefined || others.length === 0) return [];
  reply.header(ARCHIVES_HEADER, coverageText([{ nodeId: undefined, hasAnswered: true }, ...others]));
  return view.missingArchives();
}
