/**
 * `GET /{collection}/`: a collection, with its files.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { originFor, placeFor } from "../../../archive/access.ts";
import { isViewOfArchives } from "../../../contract/replay-path.ts";
import { withScheme } from "../../requests/archived-url.ts";
import { PUBLIC_VIEW } from "../../requests/declarations.ts";
import { pageRoute } from "../../requests/page-routes.ts";
import { deadlineSignal } from "../../requests/request-signal.ts";
import { CollectionName, Hash } from "../../responses/schemas.ts";
import { sendPage } from "../../responses/send-page.ts";
import { sendRedirect } from "../../responses/send-redirect.ts";
import { calendarPath, pagePath, searchPath } from "../../ui/paths.ts";
import { rowLimitOf } from "../exports/row-limit.ts";
import type { ConsoleRoutesOptions } from "../options.ts";
import { collectionPage, darkCopyPage } from "./pages.ts";

const FILES = 50;
const Query = Type.Object({
  after: Type.Optional(Hash),
  /** What the reader typed into a field for addresses. */
  url: Type.Optional(Type.String({ minLength: 1, maxLength: 8192 })),
  at: Type.Optional(Type.String({ pattern: "^[0-9]{1,14}$" })),
});

export const collectionPageRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions> = async (app, options) => {
  const { access, callerOf, services, peerName, deadlineMs } = options;
  const totalsOf = async (name: string) => (await services.collections.totals()).get(name) ?? NOTHING;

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
        const size = await totalsOf(asked);
        return sendPage(reply, (language) => darkCopyPage(dark, size, language));
      }
      const { name } = access.view(caller, asked);
      if (url !== undefined) return sendRedirect(reply, placeOf(name, url.trim(), at));
      if (access.spansArchives(name)) return reply.redirect("/");
      const collection = access.readable(caller, name);
      const isWritable = access.isWritable(caller, name);
      const isManageable = access.isManageable(caller, name);
      const isWhole = access.allDownloadable(caller).includes(collection);
      const description = services.collectionList.descriptionOf(name);
      const imageHash = services.collectionList.images.hashOf(name);
      const isFirst = after === undefined;
      const shown = {
        name: collection.name,
        access: collection.access,
        mirror: collection.mirror,
        peerName,
        isFirst,
        exportRows: rowLimitOf(caller),
        description,
        imageHash,
        isWritable,
        isManageable,
        isOverseeable: access.isOverseeable(caller, name),
      };
      if (!isWhole)
        return sendPage(reply, (language) =>
          collectionPage({ ...shown, totals: undefined, files: undefined, next: undefined }, language),
        );
      const signal = deadlineSignal(request, deadlineMs);
      const page = await services.blobs.blobs(collection.name, { limit: FILES, after }, signal);
      if (page === undefined) return reply.redirect(`/${collection.name}/`);
      const { blobs, next } = page;
      const files = blobs.map((file) => ({
        ...file,
        origin: originFor(caller, file.origin),
        ...placeFor(caller, file),
        tags: services.tags.of(name, { file: file.hash }),
      }));
      const totals = await totalsOf(name);
      return sendPage(reply, (language) => collectionPage({ ...shown, totals, files, next }, language));
    },
  );
};

const NOTHING = { files: 0, lostFiles: 0, captures: 0, bytes: 0, from: undefined, to: undefined };

/** The target for the input: a search for words, or a URL at the timestamp that the reader was viewing. */
function placeOf(collection: string, typed: string, at: string | undefined): string {
  if (/\s/.test(typed) || typed === "") {
    return searchPath({ q: typed, collection: isViewOfArchives(collection) ? undefined : [collection] });
  }
  const url = withScheme(typed);
  return at === undefined || url.endsWith("*") ? calendarPath(collection, url) : pagePath(collection, at, url);
}
