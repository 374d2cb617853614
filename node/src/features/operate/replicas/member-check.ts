/** Distinguishes the members of this archive from others who have its access token. */
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { CollectionList } from "../../../archive/collections/collection-list.ts";
import { type FileOrigin, readOrigin } from "../../../model/files/file-origin.ts";
import { MEMBER_PROOF_HEADER, ORIGIN_HEADER } from "../../../model/replicas/member-api.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";

export interface MemberCheck {
  /** Absent: the archive has no other members. */
  readonly isMemberProof?: ((offered: string) => boolean) | undefined;
}

export function isFromMember({ headers }: FastifyRequest, { isMemberProof }: MemberCheck): boolean {
  return isMemberProof?.(String(headers[MEMBER_PROOF_HEADER])) === true;
}

const journalReaders = new WeakSet<object>();

/** Members of older releases send no proof. They compare journals on the connections on which they then hand over. */
export function noteJournalReader({ raw }: FastifyRequest): void {
  journalReaders.add(raw.socket);
}

/** Whether a former primary sends this request. A read replica adds `Via` to the requests of users that it forwards. */
export function isHandOver(request: FastifyRequest, check: MemberCheck): boolean {
  return isFromMember(request, check) || (journalReaders.has(request.raw.socket) && request.headers.via === undefined);
}

export function requireMember(request: FastifyRequest, check: MemberCheck): void {
  if (!isFromMember(request, check)) throw new HttpProblem("auth-required", "only nodes of this archive may call this");
}

/**
 * The routes for members read and change everything, and no token may do that with a mirror. Members of older releases
 * send no proof, and could not enforce the rules of a mirror.
 */
export function requireProofWithMirrors(
  app: FastifyInstance,
  collections: Pick<CollectionList, "all">,
  check: MemberCheck,
): void {
  app.addHook("onRequest", async (request) => {
    if (collections.all().every(({ mirror }) => mirror === undefined) || isFromMember(request, check)) return;
    throw new HttpProblem("auth-required", "this archive has mirrors, so only its own, upgraded nodes may call this");
  });
}

/** @returns `undefined` unless a member hands the file over */
export function handedOverOrigin(request: FastifyRequest, check: MemberCheck): FileOrigin | undefined {
  const sent = request.headers[ORIGIN_HEADER];
  if (typeof sent !== "string" || !isFromMember(request, check)) return undefined;
  return readOrigin(JSON.parse(decodeURIComponent(sent)));
}
