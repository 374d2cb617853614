/** Tells readers of a divided mirror whether all its other holders answered. */

import type { FastifyReply } from "fastify";
import type { ViewReader } from "../../archive/reader.ts";
import type { CaptureQueryOutcome } from "../../archive/services/raw-capture-service.ts";

export const ARCHIVES_HEADER = "ASFP-Archives";

export function coverageText(archives: readonly CaptureQueryOutcome[]): string {
  const unasked = archives.filter(({ isUnasked }) => isUnasked).length;
  const text = `asked=${archives.length - unasked}, answered=${archives.filter(({ hasAnswered }) => hasAnswered).length}`;
  return unasked === 0 ? text : `${text}, unasked=${unasked}`;
}

/** Call it after the look-up. It sets the header. @returns whether the response may lack captures */
export function reportHolders(reply: FastifyReply, view: ViewReader): boolean {
  const holders = view.holderOutcomes();
  if (holders.length === 0) return false;
  reply.header(ARCHIVES_HEADER, coverageText([{ nodeId: undefined, hasAnswered: true }, ...holders]));
  return holders.some(({ hasAnswered }) => !hasAnswered);
}
