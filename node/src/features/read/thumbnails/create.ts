/** Creates the services of thumbnails on the primary. */

import type { Core } from "../../feature.ts";
import { FrontPageThumbnails } from "./front-page-thumbnails.ts";
import { Thumbnails, type ThumbnailsParts } from "./thumbnails.ts";

type Needs = Pick<Core, "config" | "services" | "browsers" | "allCrawls" | "activeSites" | "registry" | "logger">;

export function createThumbnails(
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
}
