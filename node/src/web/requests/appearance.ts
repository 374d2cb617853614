/** Gives each request the current appearance of the archive that it was sent to. */

import type { FastifyInstance, FastifyRequest } from "fastify";
import type { SettingsView } from "../../archive/settings/settings.ts";
import type { AppearanceSetting } from "../../contract/settings/appearance.ts";
import type { TranslationSetting } from "../../contract/settings/translations.ts";
import { type Appearance, shownAppearance } from "../ui/appearance.ts";

declare module "fastify" {
  interface FastifyRequest {
    /** Read it with `appearanceOf`. */
    readonly appearance?: Appearance;
  }
}

const DEFAULT_APPEARANCE = shownAppearance([], []);

export function addAppearance(app: FastifyInstance, settings: Pick<SettingsView, "list">): void {
  let entries: readonly AppearanceSetting[] = [];
  let translations: readonly TranslationSetting[] = [];
  let shown = DEFAULT_APPEARANCE;
  app.decorateRequest("appearance", {
    getter: () => {
      if (entries !== settings.list("appearance") || translations !== settings.list("translations")) {
        entries = settings.list("appearance");
        translations = settings.list("translations");
        shown = shownAppearance(entries, translations);
      }
      return shown;
    },
  });
}

/** Listeners without settings, such as that of a node that is starting, have the default. */
export function appearanceOf({ appearance }: Pick<FastifyRequest, "appearance">): Appearance {
  return appearance ?? DEFAULT_APPEARANCE;
}
