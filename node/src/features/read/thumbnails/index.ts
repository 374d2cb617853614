/** Thumbnails of pages: from recorded screenshots, or rendered in a browser while no crawl waits for one. */

import { defineFeature } from "../../feature.ts";
import { NEEDS } from "./needs.ts";
import type { Thumbnails } from "./thumbnails.ts";

declare module "../../primary-services.ts" {
  interface PrimaryServices {
    readonly thumbnails: Pick<Thumbnails, "of">;
  }
}

export const THUMBNAILS = defineFeature({
  needs: NEEDS,
  pages: async () => [(await import("./routes.ts")).thumbnailRoutes],
});
