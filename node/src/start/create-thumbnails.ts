/** Connects thumbnails to replay, to the crawls that share their browsers, and to their setting. */

import type { ArchiveServices } from "../archive/archive.ts";
import type { CrawlLifecycle } from "../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { FrontPageThumbnails } from "../features/thumbnails/front-page-thumbnails.ts";
import { Thumbnails, type ThumbnailsParts } from "../features/thumbnails/thumbnails.ts";
import type { PublicAppOptions } from "./apps/public-app.ts";
import { openReplaySource } from "./apps/replay-source.ts";

interface Parts extends Pick<ThumbnailsParts, "config" | "browsers" | "registry" | "logger"> {
  readonly services: ArchiveServices;
  readonly routes: () => Omit<PublicAppOptions, "listener">;
  readonly crawls: CrawlLifecycle["all"];
}

export function createThumbnails({ routes, crawls, ...parts }: Parts) {
  const { services, browsers, logger } = parts;
  const mayRender = async () => {
    const mode = services.settings.get("appearance", "renderThumbnails")?.value.renderThumbnails ?? "Automatic";
    const isAllowed = mode === "Always" || (mode === "Automatic" && browsers.isIsolated);
    return isAllowed && (await browsers.canGetBrowser());
  };
  const service = new Thumbnails({
    ...parts,
    mayRender,
    openReplay: () => {
      // What other holders withdraw is not known here, so their captures are left out.
      const mementos: PublicAppOptions["mementos"] = {
        ...services.captures,
        holderOutcomes: () => [],
        listAll: (...lookup) => routes().mementos.listAll(...lookup),
      };
      // On the shared replay host, a page could show another collection in a frame.
      return openReplaySource({ ...routes(), services, mementos }, () => "SiteHosts");
    },
    isBrowserWanted: async () => (await crawls()).some(({ obstacle }) => obstacle?.kind === "browser"),
  });
  const frontPages = new FrontPageThumbnails({ services, thumbnails: service, browsers, mayRender, logger });
  return { service, components: [service, frontPages] };
}
