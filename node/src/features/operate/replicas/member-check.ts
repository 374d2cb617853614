/** Distinguishes the members of this archive from others who have its access token. */
import type { FastifyInstance, FastifyRequest } from "fastify";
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

/** The routes for members read and change everything, also mirrors, which no token may do. */
export function requireMemberProof(app: FastifyInstance, check: MemberCheck): void {
  app.addHook("onRequest", async (request) => {
    if (!isFromMember(request, check))
      throw new HttpProblem("auth-required", "only nodes of this archive may call this");
  });
}

/** @returns `undefined` unless a member hands the file over */
export function handedOverOrigin(request: FastifyRequest, check: MemberCheck): FileOrigin | undefined {
  const sent = request.headers[ORIGIN_HEADER];
  if (typeof sent !== "string" || !isFromMember(request, check)) return undefined;
  return readOrigin(JSON.parse(decodeURIComponent(sent)));
}
