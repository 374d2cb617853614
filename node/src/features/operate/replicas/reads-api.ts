/** `/api/v1/members/reads`: a read replica runs the reads of peers that its primary has admitted. */
import type { FastifyInstance } from "fastify";
import Type from "typebox";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { MemberState } from "../../../archive/replica/member-state.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CAPTURE_READS } from "../../federate/peer-api/captures.ts";
import type { PeerRead } from "../../federate/peer-api/peer-read.ts";
import { SEARCH_READ } from "../../federate/peer-api/search.ts";
import { MEMBERS } from "./api.ts";

export interface ReplicaReads {
  readonly canAnswerFor: (primary: MemberState, needsText: boolean) => boolean;
  readonly onAnswered: (kind: string) => void;
}

interface ReadRoutesOptions extends ReplicaReads {
  readonly services: ArchiveServices;
  readonly draining: AbortSignal;
}

const READS: readonly PeerRead<ArchiveServices, never>[] = [SEARCH_READ, ...CAPTURE_READS];
const HIDDEN = { hide: true } as object;
/** The primary has validated the input, and equal states imply the same release. */
const Body = Type.Object({
  state: Type.Object({ content: Type.String(), textGaps: Type.Optional(Type.String()) }),
  input: Type.Object({}),
});

export async function readRoutes(app: FastifyInstance, options: ReadRoutesOptions): Promise<void> {
  const { services, draining, canAnswerFor, onAnswered } = options;
  const config = { ...MEMBERS, runsOn: "any" } as const;
  app.addHook("onRequest", async () => {
    if (draining.aborted) throw new HttpProblem("draining", "this read replica is shutting down");
  });
  app.get(MEMBER_PATHS.reads, { config, schema: HIDDEN }, (_request, reply) => reply.code(204).send());
  for (const read of READS) {
    app.post<{ Body: { readonly state: MemberState; readonly input: object } }>(
      `${MEMBER_PATHS.reads}/${read.name}`,
      { config, schema: { ...HIDDEN, body: Body, ...(read.schema && { response: { 200: read.schema } }) } },
      async (request, reply) => {
        const { state, input } = request.body;
        const isCurrent = (): boolean => canAnswerFor(state, read.needsText);
        if (!isCurrent()) return reply.code(204).send();
        const result = await read.run(services, input as never, requestSignal(request), 0);
        if (!isCurrent()) return reply.code(204).send();
        onAnswered(read.name);
        return result;
      },
    );
  }
}
