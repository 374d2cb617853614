/** Saves and removes what curators say about sites, for the pages, the API and the commands. */
import { type SiteSetting, siteEntryKey } from "../../contract/settings/sites.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { SettingsError } from "../errors.ts";
import type { Settings } from "../settings/settings.ts";

export interface SiteNoteParts {
  readonly settings: Pick<Settings, "get" | "list" | "save" | "remove">;
  readonly changes: Pick<AuditLogService, "record">;
}

/** Of all collections but mirrors, whose owners must not use them up. They are kept in memory. */
const MAX_NOTES = 2_000;

/** The host of a typed URL or host. Anything else is returned as it is, and refused when it is saved. */
export function typedHost(typed: string): string {
  const text = typed.trim();
  return URL.parse(text.includes("://") ? text : `http://${text}`)?.host || text;
}

/**
 * Replaces the note. Empty texts and `false` are not stored.
 *
 * @throws {SettingsError}
 * @throws {StorageError}
 */
export async function saveSiteNote(parts: SiteNoteParts, written: SiteSetting, author: string): Promise<SiteSetting> {
  const { settings, changes } = parts;
  const { collection, host, featured, unlisted } = written;
  const [title, description] = [written.title?.trim(), written.description?.replaceAll("\r\n", "\n").trim()];
  const isNew = settings.get("sites", siteEntryKey(collection, host)) === undefined;
  const isOwn = (one: SiteSetting) => settings.get("collections", one.collection)?.value.mirror === undefined;
  if (isNew && settings.list("sites").filter(isOwn).length >= MAX_NOTES)
    throw new SettingsError("INVALID", { kind: "sites", path: "", problem: `at most ${MAX_NOTES} are allowed` });
  const texts = { ...(title && { title }), ...(description && { description }) };
  const note = { collection, host, ...texts, ...(featured && { featured }), ...(unlisted && { unlisted }) };
  await settings.save("sites", note, author);
  await changes.record(author, { action: "describe-site", collection, subject: host });
  return note;
}

/**
 * @returns whether there was a note
 * @throws {SettingsError}
 * @throws {StorageError}
 */
export async function removeSiteNote(
  { settings, changes }: SiteNoteParts,
  { collection, host }: Pick<SiteSetting, "collection" | "host">,
  author: string,
): Promise<boolean> {
  const key = siteEntryKey(collection, host);
  if (settings.get("sites", key) === undefined) return false;
  await settings.remove("sites", key, author);
  await changes.record(author, { action: "reset-site", collection, subject: host });
  return true;
}
