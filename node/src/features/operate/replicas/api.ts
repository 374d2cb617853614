/** `/api/v1/members`: the primary's routes for its read replicas. */

import { unescape as percentDecoded } from "node:querystring";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import type { HoldingQueries, JournalService, StoredFiles } from "../../../archive/archive.ts";
import { isJournalDamage } from "../../../archive/storage/errors.ts";
import {
  JOURNAL_DAMAGED_HEADER,
  JOURNAL_END_HEADER,
  JOURNAL_WAIT_SECONDS,
  MEMBER_NAME_HEADER,
  MEMBER_PATHS,
  PRIMARY_TERM_HEADER,
} from "../../../model/replicas/member-api.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { Hash } from "../../../web/responses/schemas.ts";
import { sendBytes } from "../../../web/responses/stream-reply.ts";

export interface MemberRoutesOptions {
  readonly journal: Pick<JournalService, "page">;
  readonly holdings: Pick<HoldingQueries, "nextChange">;
  readonly stored: Pick<StoredFiles, "read" | "sizeOf" | "placesOf">;
  /** Aborts when the node starts draining, which ends long polls. */
  readonly draining: AbortSignal;
  /** Called when a member has journal lines that this one lacks. */
  readonly onUnknownPosition: (() => void) | undefined;
  /** Absent on a read replica. */
  readonly primaryTerm?: number | undefined;
  /** Called with the name of a read replica that takes reads of peers. */
  readonly onReplica?: (member: string) => void;
  /** Called when a read replica has flushed and applied this journal up to a position. */
  readonly onConfirmed?: (member: string, bytes: number) => void;
}

const HIDDEN = { hide: true } as object;
const JournalQuery = Type.Object({
  bytes: Type.Integer({ minimum: 0 }),
  mark: Hash,
  wait: Type.Integer({ minimum: 0, maximum: JOURNAL_WAIT_SECONDS, default: 0 }),
  probe: Type.Boolean({ default: false }),
});

export const MEMBERS = { ...ADMINISTRATION, refusesWith401: true, isCheckedFirst: true } as const;

export const memberRoutes: FastifyPluginAsyncTypebox<MemberRoutesOptions> = async (app, options) => {
  const { journal, holdings, stored, draining, onUnknownPosition } = options;
  const reportUnknownPosition = ({ probe }: { readonly probe: boolean }): void => {
    if (!probe) onUnknownPosition?.();
  };
  const replicaOf = (request: FastifyRequest): string | undefined => {
    const member = request.headers[MEMBER_NAME_HEADER];
    return typeof member === "string" ? member : undefined;
  };
  const reportReplica = (request: FastifyRequest): void => {
    const member = replicaOf(request);
    if (member !== undefined) options.onReplica?.(member);
  };
  const reportPosition = (
    request: FastifyRequest,
    { bytes, probe }: Static<typeof JournalQuery>,
    isKnown: boolean,
  ): void => {
    const member = replicaOf(request);
    // A replica that reads ahead probes positions that it has not applied.
    if (member && isKnown && !probe) options.onConfirmed?.(percentDecoded(member), bytes);
  };

  app.get(
    MEMBER_PATHS.journal,
    { config: { ...MEMBERS, runsOn: "any" }, schema: { ...HIDDEN, querystring: JournalQuery } },
    async (request, reply) => {
      const { bytes, mark, wait } = request.query;
      const signal = requestSignal(request);
      reportReplica(request);
      // Subscribes before the journal is read, so that a line appended meanwhile is not missed.
      const appended = holdings.nextChange();
      const read = () =>
        journal.page({ bytes, mark }, signal).catch((error: unknown) => {
          if (isJournalDamage(error)) reply.header(JOURNAL_DAMAGED_HEADER, "true");
          throw error;
        });
      let page = await read();
      reportPosition(request, request.query, page !== undefined);
      if (page?.lines.length === 0 && wait > 0) {
        // With an empty response, the replica would poll in a tight loop.
        if (draining.aborted)
          throw new HttpProblem("draining", "there are no new journal lines, and the primary is shutting down");
        await untilAborted(appended, anySignal([signal, draining, AbortSignal.timeout(wait * 1_000)]));
        page = await read();
      }
      if (page === undefined) {
        reportUnknownPosition(request.query);
        throw new HttpProblem("cursor-expired", "the primary's journal does not contain this position");
      }
      if (page.lines.length === 0) return reply.code(204).send();
      reply.header(JOURNAL_END_HEADER, String(page.end));
      if (options.primaryTerm !== undefined) reply.header(PRIMARY_TERM_HEADER, String(options.primaryTerm));
      return reply.type("application/x-ndjson").send(Buffer.from(page.lines));
    },
  );

  app.get(
    `${MEMBER_PATHS.files}/:hash`,
    {
      config: { ...MEMBERS, runsOn: "any" },
      schema: {
        ...HIDDEN,
        params: Type.Object({ hash: Hash }),
        querystring: Type.Object({ places: Type.Boolean({ default: false }) }),
      },
    },
    async (request, reply) => {
      const { hash } = request.params;
      const size = await stored.sizeOf(hash, requestSignal(request));
      if (size === undefined) throw new HttpProblem("blob-unknown", "no collection holds this file");
      const places = request.query.places ? stored.placesOf(hash) : [];
      if (places.length > 0) return reply.send({ places });
      reply.headers({ "content-type": "application/octet-stream", "content-length": String(size) });
      return sendBytes(reply, await stored.read(hash));
    },
  );

  app.post(
    MEMBER_PATHS.places,
    {
      config: { ...MEMBERS, runsOn: "any" },
      schema: { ...HIDDEN, body: Type.Object({ hashes: Type.Array(Hash, { maxItems: 1_000 }) }) },
    },
    async (request) => {
      const places = request.body.hashes.map((hash) => [hash, stored.placesOf(hash)] as const);
      const copied: string[] = [];
      for (const [hash] of places.filter(([, known]) => known.length === 0)) {
        if ((await stored.sizeOf(hash, requestSignal(request))) !== undefined) copied.push(hash);
      }
      return { places: Object.fromEntries(places.filter(([, known]) => known.length > 0)), copied };
    },
  );
};
