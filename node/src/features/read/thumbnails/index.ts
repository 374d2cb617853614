/** Thumbnails of pages: from recorded screenshots, or rendered in a browser while no crawl waits for one. */

import { type Core, defineFeature } from "../../feature.ts";
import { FrontPageThumbnails } from "./front-page-thumbnails.ts";
import { NEEDS } from "./needs.ts";
import { Thumbnails, type ThumbnailsParts } from "./thumbnails.ts";

type Needs = Pick<Core, "config" | "services" | "browsers" | "allCrawls" | "activeSites" | "registry" | "logger">;

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly thumbnails: Pick<Thumbnails, "of">;
  }
}

export const THUMBNAILS = defineFeature({
  needs: NEEDS,
  pages: async () => [(await import("./routes.ts")).thumbnailRoutes],
  create(
    { config, services, browsers, allCrawls, activeSites, registry, logger }: Needs,
    openReplay: ThumbnailsParts["openReplay"],
  ) {
    const mayRender = async () => {
      const mode = services.settings.get("appearance", "renderThumbnails")?.value.renderThumbnails ?? "Automatic";
      const isAllowed = mode === "Always" || (mode === "Automatic" && browsers.isIsolated);
      return isAllowed && (await browsers.canGetBrowser());
    };
    const isBrowserWanted = async () =>
      [...(await allCrawls()), ...activeSites()].some(({ obstacle }) => obstacle?.kind === "browser");
    const parts = { services, browsers, mayRender, logger };
    const thumbnails = new Thumbnails({ ...parts, config, registry, openReplay, isBrowserWanted });
    return { services: { thumbnails }, components: [thumbnails, new FrontPageThumbnails({ ...parts, thumbnails })] };
  },
});
