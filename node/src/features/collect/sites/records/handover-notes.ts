/**
 * Warns before the handover of a collection about what is lost of its sites' records. The new owner has only what its mirror
 * received: no crawl settings or private notes, and only the descriptions that fit into the collection record. Pure.
 */
import type { SettingsView } from "../../../../archive/settings/settings.ts";
import { PRIVATE_SITE_FIELDS } from "../../../../contract/collections/site-record.ts";
import type { EffectNote } from "../../../../model/collections/effects.ts";
import { wireSites } from "../../../../protocol/record-sites.ts";

export function siteHandoverNotes(settings: Pick<SettingsView, "list">, collection: string): readonly EffectNote[] {
  const notes: EffectNote[] = [];
  const cared = settings.list("siteCare").filter((site) => site.collection === collection);
  if (cared.some((site) => site.draft !== undefined || PRIVATE_SITE_FIELDS.some((field) => field in site)))
    notes.push({ code: "site-care-ends", subject: collection });
  const { omitted_sites: omitted } = wireSites(settings.list("sites"), collection);
  if (omitted !== undefined) notes.push({ code: "site-descriptions-lost", subject: collection });
  return notes;
}
