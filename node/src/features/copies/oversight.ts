/** What the pages and the API of the copy map share. The map is for the administrators of a collection, also of a dark copy. */

import type { FastifyRequest } from "fastify";
import { authorOf } from "../../archive/caller.ts";
import type { CopySummary } from "../../contract/copy-map.ts";
import type { VerifyReceipt } from "../../federation/copy-map/copy-map-service.ts";
import { withoutIdleLimit } from "../../web/requests/idle-limit.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import type { FeatureOptions } from "../options.ts";

type Options = Pick<FeatureOptions, "access" | "callerOf" | "changes" | "copies">;

export const OVERSIGHT = {
  role: "administrator",
  in: "any-collection",
  allowsMirrors: true,
  runsOn: "primary",
} as const;

export function overseenSummaries(
  { access, callerOf, copies }: Options,
  request: FastifyRequest,
): readonly CopySummary[] {
  const allowed = new Set(access.allOverseeable(callerOf(request)).map(({ name }) => name));
  return copies.summaries().filter(({ collection }) => allowed.has(collection));
}

export async function startVerification(
  options: Options,
  request: FastifyRequest,
  collection: string,
): Promise<VerifyReceipt> {
  const receipt = found(await options.copies.verify(collection, requestSignal(request)));
  const change = { action: "verify-copies", collection, subject: collection } as const;
  await options.changes.record(authorOf(options.callerOf(request)), change);
  return receipt;
}

export async function fetchFile(
  options: Options,
  request: FastifyRequest,
  { collection, hash }: { readonly collection: string; readonly hash: string },
): Promise<void> {
  const fetch = () => options.copies.fetch(collection, hash.toLowerCase(), requestSignal(request));
  const problem = await withoutIdleLimit(request, fetch);
  if (problem !== undefined) throw new HttpProblem("blob-unknown", `cannot fetch the file: ${problem}`);
  await options.changes.record(authorOf(options.callerOf(request)), { action: "upload", collection, subject: hash });
}

/** A collection can be deleted after its access was checked. */
export function found<T>(value: T | undefined): T {
  if (value === undefined) throw new HttpProblem("not-found", "the collection no longer exists");
  return value;
}
