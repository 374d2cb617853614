/** `GET /{collection}/`: a collection, with its sites. `GET /_files`: its files. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { originFor, placeFor } from "../../../archive/access.ts";
import { isViewOfArchives } from "../../../contract/collections/replay-path.ts";
import { SITE_ORDERS } from "../../../model/sites/site-orders.ts";
import { withScheme } from "../../../web/requests/archived-url.ts";
import { PUBLIC, PUBLIC_VIEW } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { mayHaveRestrictedFiles, restrictedFor } from "../../../web/requests/whole-files.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendRedirect } from "../../../web/responses/send-redirect.ts";
import { calendarPath, FILES_PATH, filesPath, pagePath, searchPath } from "../../../web/ui/paths.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { rowLimitOf } from "../exports/row-limit.ts";
import { SITES_PER_PAGE } from "../site-list/site-items.ts";
import { filesPage } from "./files-page.ts";
import { headOf, totalsOf } from "./head.ts";
import { collectionPage, darkCopyPage } from "./pages.ts";

const FILES = 50;
const FilesQuery = Type.Object({ collection: CollectionName, after: Type.Optional(Hash) });
const Query = Type.Object({
  q: Type.Optional(Type.String({ maxLength: 200 })),
  year: Type.Optional(Type.String({ pattern: "^([0-9]{4})?$" })),
  sort: Type.Optional(Type.Enum(SITE_ORDERS)),
  page: Type.Optional(Type.Integer({ minimum: 1, maximum: 1e7 })),
  /** In links to the list of files, which earlier releases had on this page. */
  after: Type.Optional(Hash),
  /** What the reader typed into a field for addresses. */
  url: Type.Optional(Type.String({ minLength: 1, maxLength: 8192 })),
  at: Type.Optional(Type.String({ pattern: "^[0-9]{1,14}$" })),
});

export const collectionPageRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions> = async (app, options) => {
  const { access, callerOf, services, peerName, deadlineMs } = options;

  app.get(
    "/:collection/",
    pageRoute(
      { ...PUBLIC_VIEW, isDescription: true },
      { params: Type.Object({ collection: CollectionName }), querystring: Query },
    ),
    async (request, reply) => {
      const caller = callerOf(request);
      const { url, at, after } = request.query;
      const asked = request.params.collection;
      if (access.isOverseeable(caller, asked) && !access.isReadable(caller, asked)) {
        const dark = { name: asked, mirror: access.overseeable(caller, asked).mirror, peerName };
        const size = await totalsOf(options, asked);
        return sendPage(reply, (language) => darkCopyPage(dark, size, language));
      }
      const { name } = access.view(caller, asked);
      if (url !== undefined) return sendRedirect(reply, placeOf(name, url.trim(), at));
      if (access.spansArchives(name)) return reply.redirect("/");
      const head = await headOf(options, caller, name);
      if (after !== undefined) return reply.redirect(`${filesPath(name)}&after=${after}`);
      const { q, sort, page = 1 } = request.query;
      const link = { q: q?.trim(), sort, page, year: request.query.year ? Number(request.query.year) : undefined };
      const query = { ...link, offset: (page - 1) * SITES_PER_PAGE, limit: SITES_PER_PAGE };
      const listing = await options
        .readerFor(caller)
        .sites(name, query, deadlineSignal(request, deadlineMs))
        .catch((err: unknown) => {
          request.log.warn({ err }, "cannot list the sites of a collection");
          return undefined;
        });
      return sendPage(reply, (language) => collectionPage(head, { collection: name, link, listing }, language));
    },
  );

  app.get(FILES_PATH, pageRoute(PUBLIC, { querystring: FilesQuery }), async (request, reply) => {
    const caller = callerOf(request);
    const { collection: name, after } = request.query;
    const head = {
      ...(await headOf(options, caller, name)),
      isFirst: after === undefined,
      exportRows: rowLimitOf(caller),
      // The lists have hidden captures, which the administrator of a mirror may not see.
      ...(after === undefined &&
        access.isManageable(caller, name) && {
          omissions: services.omissions.list(name, { limit: FILES, after: undefined }),
          hollow: services.hollowRevisits.summaryOf(name),
        }),
    };
    if (!access.isDownloadable(caller, name))
      return sendPage(reply, (language) => filesPage({ ...head, files: undefined, next: undefined }, language));
    const page = await services.blobs.blobs(name, { limit: FILES, after }, deadlineSignal(request, deadlineMs));
    if (page === undefined) return reply.redirect(filesPath(name));
    const rules = { ...services, access, signal: deadlineSignal(request, deadlineMs) };
    const restricted = await restrictedFor(
      caller,
      name,
      page.blobs.map(({ hash }) => hash),
      rules,
    );
    const isEveryFileOpen = restricted.size === 0 && after === undefined && page.next === undefined;
    const hasPackage = isEveryFileOpen || !mayHaveRestrictedFiles(caller, name, rules);
    const files = page.blobs.map((file) => ({
      ...file,
      isRestricted: restricted.has(file.hash),
      origin: originFor(caller, file.origin),
      ...placeFor(caller, file),
      tags: services.tags.of(name, { file: file.hash }),
    }));
    return sendPage(reply, (language) => filesPage({ ...head, files, hasPackage, next: page.next }, language));
  });
};

/** The target for the input: a search for words, or a URL at the timestamp that the reader was viewing. */
function placeOf(collection: string, typed: string, at: string | undefined): string {
  if (/\s/.test(typed) || typed === "") {
    return searchPath({ q: typed, collection: isViewOfArchives(collection) ? undefined : [collection] });
  }
  const url = withScheme(typed);
  return at === undefined || url.endsWith("*") ? calendarPath(collection, url) : pagePath(collection, at, url);
}
