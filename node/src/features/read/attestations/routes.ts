/**
 * `GET /_about`: the page "About this capture". `GET /_about/evidence`: a ZIP file with the capture's content and its
 * attestations. Whoever may read the capture's recorded bytes may download that file.
 */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type Static } from "typebox";
import { wholeSeconds } from "../../../model/whole-seconds.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { ATTEST } from "../../../protocol/attestation.ts";
import { takeSlot } from "../../../web/limits/caller-slots.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal, requestSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { confirmWith } from "../../../web/responses/running-permission.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendBytes, sendHeadOnly } from "../../../web/responses/stream-reply.ts";
import { ABOUT_PATH } from "../../../web/ui/paths.ts";
import { onPrimary } from "../../member-routes.ts";
import type { Unknown } from "./capture-inquiry.ts";
import { evidenceFile, reopened } from "./evidence-file.ts";
import { PAGE_WAIT_MS, REQUEST_MS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { aboutPage, EVIDENCE_PATH, elsewherePage, unknownPage } from "./pages.ts";
import { summaryPage } from "./summary-page.ts";

const Query = Type.Object({
  collection: CollectionName,
  time: Type.String({ pattern: "^[0-9]{14}$" }),
  url: Type.String({ minLength: 1, maxLength: ATTEST.textChars }),
  digest: Type.Optional(Type.String({ pattern: "^sha256:[0-9a-f]{64}$" })),
});
type Query = Static<typeof Query>;

/** How many evidence files one partner may download at the same time. */
const CONCURRENT_DOWNLOADS = 2;

export const attestationRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { attestations, callerOf, deadlineMs } = options;
  const route = pageRoute({ role: "anyone", runsOn: "primary", ...COSTLY }, { querystring: Query });
  const slots = { peers: new Semaphore(CONCURRENT_DOWNLOADS), untrusted: options.untrusted.packages };
  const inquire = async (
    request: FastifyRequest,
    { collection, time: timestamp, url, digest }: Query,
    waitMs: number,
  ) => {
    const view = requestedView(request, collection, options);
    const inquiry = { caller: callerOf(request), view, url, timestamp, digest, waitMs };
    return { inquiry, found: await attestations.inquire(inquiry, deadlineSignal(request, deadlineMs + waitMs)) };
  };

  app.get(ABOUT_PATH, route, async (request, reply) => {
    const { query } = request;
    const { found } = await inquire(request, query, PAGE_WAIT_MS);
    if (found.kind !== "known") return sendUnknown(reply, query, found, options);
    return sendPage(reply, (language) => aboutPage({ ...query, timestamp: query.time }, found.facts, language));
  });

  app.get(EVIDENCE_PATH, route, async (request, reply) => {
    const { inquiry, found: known } = await inquire(request, request.query, REQUEST_MS);
    if (known.kind !== "known") return sendUnknown(reply.code(404), request.query, known, options);
    takeSlot(request, reply, inquiry.caller, slots);
    const signal = requestSignal(request);
    confirmWith(request, async (caller) => {
      const view = options.readerFor(caller).view(request.query.collection);
      for await (const _capture of reopened(view, known, signal)) return true;
      return false;
    });
    reply.headers({
      "content-type": "application/zip",
      "content-disposition": `attachment; filename="evidence-${inquiry.timestamp}-${known.content.sha256.slice(0, 8)}.zip"`,
      "cache-control": "private, no-store",
    });
    if (request.method === "HEAD") return sendHeadOnly(reply);
    const [now, nodeId] = [new Date(), options.nodeId()];
    const issuer = { name: options.peerName(nodeId), nodeId, time: wholeSeconds(now) };
    const summary = summaryPage(known.facts, issuer, languageOf(request));
    return sendBytes(
      reply,
      evidenceFile({ known, summary, signer: attestations.signer(), now, view: inquiry.view }, signal),
    );
  });
});

function sendUnknown(reply: FastifyReply, query: Query, found: Unknown, { peerName }: FeatureNeeds): FastifyReply {
  if (found.kind === "absent" && reportArchives(reply).length > 0)
    throw new HttpProblem("capture-unknown", "this capture is in none of the archives that responded");
  if (found.kind !== "elsewhere")
    return sendPage(reply.code(found.kind === "absent" ? 404 : 503), (language) => unknownPage(found.kind, language));
  const asked = { ...query, timestamp: query.time };
  return sendPage(reply, (language) => elsewherePage(asked, peerName(found.heldBy), language));
}
