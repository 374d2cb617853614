/**
 * `GET /_cite`. With `url`, `time` and `digest` it is the permanent link of a capture; with `collection` in place of the
 * digest it makes that link; otherwise it is the form for the links of other archives, which are never requested.
 */

import type { FastifyReply } from "fastify";
import Type, { type Static } from "typebox";
import { ALL_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { originOf } from "../../../web/links.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { reportArchives } from "../../../web/responses/missing-archives.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendRedirect } from "../../../web/responses/send-redirect.ts";
import { CITE_PATH } from "../../../web/ui/paths.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import { citationIn, citationOf, citationPath, MAX_URL_CHARS } from "./link.ts";
import type { FeatureNeeds } from "./needs.ts";
import { type Asked, type CitedCollection, citationPage, pastePage, unresolvedPage } from "./pages.ts";
import { referencesOf } from "./references.ts";
import { type Copy, findShown, type Resolution, resolveCitation } from "./resolve.ts";

const Query = Type.Object({
  url: Type.Optional(Type.String({ maxLength: MAX_URL_CHARS })),
  time: Type.Optional(Type.String()),
  digest: Type.Optional(Type.String()),
  collection: Type.Optional(CollectionName),
  /** What the reader pasted. */
  link: Type.Optional(Type.String()),
  format: Type.Optional(Type.Enum(["bibtex", "ris"])),
});
type Query = Static<typeof Query>;

const DOWNLOADS = {
  bibtex: { type: "application/x-bibtex", extension: "bib" },
  ris: { type: "application/x-research-info-systems", extension: "ris" },
} as const;
const STATUS = { absent: 404, different: 409, redirect: 422, unconfirmed: 424, unreadable: 503 } as const;

export const citationRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, pages, logger, deadlineMs } = options;
  app.get(
    CITE_PATH,
    pageRoute({ role: "anyone", runsOn: "primary-if-reachable" }, { querystring: Query }),
    async (request, reply) => {
      const { query } = request;
      const lookup = { pages, access, logger, signal: deadlineSignal(request, deadlineMs) };
      const cited = citationOf(query);
      if (cited !== undefined) {
        const found = await resolveCitation(lookup, requestedView(request, ALL_ARCHIVES, options), cited);
        return sendResolution(reply, cited, found, query.format, options);
      }
      const shown = shownCaptureOf(query);
      if (shown === undefined) return sendForm(reply, query);
      const found = await findShown(lookup, requestedView(request, shown.collection, options), shown);
      return sendResolution(reply, shown, found, query.format, options);
    },
  );
};

/** It takes a collection, so that a link that has lost its digest never passes for a complete one. */
function shownCaptureOf({ collection, url, time = "", digest }: Query) {
  if (collection === undefined || !url || digest !== undefined || !/^\d{14}$/.test(time)) return undefined;
  return { collection, url, timestamp: time };
}

function sendForm(reply: FastifyReply, { link, url, time, digest }: Query): FastifyReply {
  const pasted = citationIn(link ?? "");
  if (pasted !== undefined) return sendRedirect(reply, citationPath(pasted));
  const isInvalid = (link ?? url ?? time ?? digest) !== undefined;
  return sendPage(reply.code(isInvalid ? 400 : 200), (language) => pastePage(link ?? "", isInvalid, language));
}

function sendResolution(
  reply: FastifyReply,
  asked: Asked,
  found: Resolution,
  format: Query["format"],
  { access, callerOf, peerName }: OnAnyMember<FeatureNeeds>,
): FastifyReply {
  const caller = callerOf(reply.request);
  const collectionOf = ({ shownIn: name }: Copy): CitedCollection | undefined => {
    if (name === undefined || !access.isReadable(caller, name)) return undefined;
    return { name, owner: access.readable(caller, name).mirror?.owner };
  };
  const names = { peerName, collectionOf };
  const language = languageOf(reply.request);
  if (found.kind !== "found") {
    const page = { asked, ...found, ...names, missing: reportArchives(reply) };
    return sendPage(reply.code(STATUS[found.kind]), unresolvedPage(page, language));
  }
  const { copy } = found;
  const path = citationPath(copy);
  const { name, isNamed } = appearanceOf(reply.request);
  const archive = isNamed ? name[language] : undefined;
  const references = referencesOf({ ...copy, archive, link: originOf(reply.request) + path }, language);
  if (format === undefined) {
    const isVerified = asked.digest !== undefined;
    return sendPage(reply, citationPage({ copy, path, references, isVerified, ...names }, language));
  }
  const { type, extension } = DOWNLOADS[format];
  return reply
    .headers({
      "content-type": `${type}; charset=utf-8`,
      "content-disposition": `attachment; filename="${references.fileName}.${extension}"`,
      "cache-control": "no-store",
    })
    .send(references[format]);
}
