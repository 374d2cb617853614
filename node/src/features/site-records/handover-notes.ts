/** Warns of the parts of site records that a new owner does not get, because it has only a mirror's. Pure. */
import type { SettingsView } from "../../archive/settings/settings.ts";
import type { EffectNote } from "../../contract/effects.ts";
import { PRIVATE_SITE_FIELDS } from "../../contract/site-record.ts";
import { wireSites } from "../../protocol/record-sites.ts";

export function siteHandoverNotes(settings: Pick<SettingsView, "list">, collection: string): readonly EffectNote[] {
  const notes: EffectNote[] = [];
  const cared = settings.list("siteCare").filter((site) => site.collection === collection);
  if (cared.some((site) => PRIVATE_SITE_FIELDS.some((field) => field in site)))
    notes.push({ code: "site-care-ends", subject: collection });
  const { sites = [], more_sites: more, omitted_sites: omitted } = wireSites(settings.list("sites"), collection);
  if (omitted !== undefined) notes.push({ code: "site-descriptions-lost", subject: collection });
  // A released owner signs records without these, and this archive then follows it.
  const needsRelease =
    more !== undefined || sites.some((one) => one.creator ?? one.subjects ?? one.language ?? one.rights);
  if (needsRelease) notes.push({ code: "site-descriptions-need-release", subject: collection });
  return notes;
}
