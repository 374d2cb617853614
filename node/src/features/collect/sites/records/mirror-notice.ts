/**
 * Tells the staff how many descriptions of sites do not reach the mirrors of a collection. The descriptions travel in the
 * collection record, which has limited room.
 */
import { wireSites } from "../../../../protocol/record-sites.ts";
import { html, type Part } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { COPY_TEXTS } from "../../../federate/copies/map-items.ts";
import type { Services } from "../../../services.ts";

/**
 * Renders a notice with the number of site descriptions that mirrors do not get, or nothing if they get all. For a collection
 * that is itself a mirror, it counts those that the owner has left out. Call this only on the primary.
 */
export function lackingDescriptions(
  { settings, mirrors }: Pick<Services, "settings" | "mirrors">,
  collection: string,
  language: Language,
): Part {
  const t = COPY_TEXTS[language].descriptions;
  if (settings.get("collections", collection)?.value.mirror !== undefined) {
    const omitted = mirrors.followed.get(collection)?.omittedSites;
    return omitted === undefined ? undefined : html`<p class="notice">${t.notHere(omitted)}</p>`;
  }
  const { omitted_sites: omitted } = wireSites(settings.list("sites"), collection);
  return omitted === undefined ? undefined : html`<p class="notice">${t.omitted(omitted)}</p>`;
}
