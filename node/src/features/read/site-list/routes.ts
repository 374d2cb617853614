/** `/_site`: the page of a site. */

import Type from "typebox";
import type { ViewReader } from "../../../archive/reader.ts";
import { parseSite } from "../../../contract/collections/site-address.ts";
import { plainHost } from "../../../contract/settings/sites.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { typedHost } from "../../../model/input/typed-host.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { sendRedirect } from "../../../web/responses/send-redirect.ts";
import { searchPath } from "../../../web/ui/paths.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { SITE_PATH, sitePath } from "./paths.ts";
import { sitePage, unknownSitePage } from "./site-page.ts";

const Site = { collection: CollectionName, host: Type.String({ minLength: 1, maxLength: 2048 }) };
const SiteQuery = Type.Object({ ...Site, q: Type.Optional(Type.String({ maxLength: 700 })) });

const filterOf = (host: string, path: string): string =>
  path === "" ? `host:${plainHost(host).replace(/:\d+$/, "")}` : `site:${plainHost(host)}${path}`;

export const siteListPageRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, callerOf, readerFor, deadlineMs } = options;

  app.get(
    SITE_PATH,
    pageRoute({ ...PUBLIC, isDescription: true }, { querystring: SiteQuery }),
    async (request, reply) => {
      const caller = callerOf(request);
      const { name } = access.readable(caller, request.query.collection);
      const [host, { q }] = [typedHost(request.query.host), request.query];
      const path = parseSite(request.query.host).site?.path ?? "";
      if (q !== undefined)
        return sendRedirect(reply, searchPath({ q: `${filterOf(host, path)} ${q}`, collection: [name] }));
      const signal = deadlineSignal(request, deadlineMs);
      const { site, isUpdating, continuesAt } = await readerFor(caller).site(name, host + path, signal);
      if (site === undefined && continuesAt !== undefined && !isUpdating)
        return sendRedirect(reply, sitePath(continuesAt.collection, continuesAt.address));
      // A whole URL may be any page of a host. The permanent link of a prefix has no scheme, and leads to no other site.
      if (site === undefined && path !== "" && /^https?:\/\//i.test(request.query.host))
        return sendRedirect(reply, sitePath(name, host));
      if (site === undefined)
        return sendPage(reply.code(404), (language) => unknownSitePage({ collection: name }, isUpdating, language));
      const rights = {
        isWritable: access.isWritable(caller, name),
        isDownloadable: access.isDownloadable(caller, name),
      };
      const hasEnded = await isGone(readerFor(caller).local(name), site.front.url, signal);
      const page = { collection: name, site, hasEnded, ...rights };
      return sendPage(reply, (language) => sitePage(page, language));
    },
  );
};

/** Whether the latest capture of a page is an error or a redirect. Only its record tells what a revisit shows. */
async function isGone(view: ViewReader, url: string, signal: AbortSignal): Promise<boolean> {
  const now = timestampOf(new Date());
  await using opened = await view.nearest(now, url, signal).catch(() => undefined);
  // An index-only mirror has no files.
  const { status = 200 } = opened ?? (await view.bestLocal(url, now, signal)) ?? {};
  return status >= 300 && status !== 304;
}
