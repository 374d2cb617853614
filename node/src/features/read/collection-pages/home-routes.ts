/** `GET /`: the home page; programs get the location of the API. */

import { isShownInLists } from "../../../archive/access.ts";
import type { Caller } from "../../../archive/caller.ts";
import type { Reader } from "../../../archive/reader.ts";
import { linkTo } from "../../../web/links.ts";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { OnAnyMember, Routes } from "../../member-routes.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { type HomePage, homePage, isFeatured, type ShownCollection } from "./home-page.ts";
import type { FeatureNeeds } from "./needs.ts";

const CALLS = {
  search: "/api/v1/search?q=example",
  collections: "/api/v1/collections",
  api: "/api/v1/openapi.json",
} as const;

const PREVIEWED_COLLECTIONS = 24;
/** Enough to start the thread that lists sites. */
const PREVIEW_DEADLINE_MS = 2_000;

const NO_FILES = { files: 0, lostFiles: 0, captures: 0, bytes: 0, from: undefined, to: undefined };

export const homeRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
  const { access, callerOf } = options;
  // A read replica does not forward it, because the primary could not tell that a reader is in a reading room.
  app.get("/", pageRoute({ ...PUBLIC, isDescription: true }), async (request, reply) => {
    const partners = await options.partnerNames();
    const caller = callerOf(request);
    reply.header("vary", "Accept");
    if (request.headers.accept?.includes("text/html") !== true) {
      const lookUps = access
        .allReadable(caller)
        .filter(isShownInLists)
        .map(({ name }) => linkTo(request, `/${name}/cdx?url=example.org`));
      const calls = Object.entries(CALLS).map(([name, path]) => [name, linkTo(request, path)] as const);
      return reply.send({ title: "A web archive", ...Object.fromEntries(calls), lookUps, partners });
    }
    const collections = await shownCollections(options, caller);
    const previews = await previewsOf(
      collections,
      options.readerFor(caller),
      options,
      deadlineSignal(request, PREVIEW_DEADLINE_MS),
    );
    const page = { collections, previews, partners, appearance: appearanceOf(request) };
    return sendPage(reply, (language) => homePage(page, language));
  });
};

/** Previews are decoration, so the page is shown without those that are late or fail. */
async function previewsOf(
  collections: readonly ShownCollection[],
  reader: Reader,
  { logger }: Pick<FeatureNeeds, "logger">,
  signal: AbortSignal,
): Promise<HomePage["previews"]> {
  const wanted = collections
    .filter(({ totals }) => totals?.files !== 0)
    .toSorted((a, b) => Number(isFeatured(b)) - Number(isFeatured(a)))
    .slice(0, PREVIEWED_COLLECTIONS);
  const previewOf = async (collection: ShownCollection) => {
    try {
      const listing = await reader.sites(collection.name, { limit: isFeatured(collection) ? 3 : 1 }, signal);
      return [[collection.name, listing] as const];
    } catch (error) {
      logger.debug({ err: error, collection: collection.name }, "the home page has no preview of a collection");
      return [];
    }
  };
  return new Map((await Promise.all(wanted.map(previewOf))).flat());
}

/** The collections that the caller may read, without the unlisted ones that this archive keeps for a group. */
export async function shownCollections(
  { access, services }: Pick<ConsoleRoutesOptions, "access" | "services">,
  caller: Caller,
): Promise<readonly ShownCollection[]> {
  const totals = await services.collections.totals();
  const whole = new Set(access.allDownloadable(caller));
  return access
    .allReadable(caller)
    .filter(isShownInLists)
    .map((collection) => ({
      name: collection.name,
      access: collection.access,
      totals: whole.has(collection) ? (totals.get(collection.name) ?? NO_FILES) : undefined,
      description: services.collectionList.descriptionOf(collection.name),
      imageHash: services.collectionList.images.hashOf(collection.name),
    }));
}
