/** Saves and removes what curators say about sites, for the pages, the API and the commands. */
import { type SiteSetting, siteEntryKey } from "../../contract/settings/sites.ts";
import type { AuditLogService } from "../edits/audit-log.ts";
import { SettingsError } from "../errors.ts";
import type { Settings } from "../settings/settings.ts";

export interface Curator {
  readonly author: string;
  readonly changes: Pick<AuditLogService, "record">;
}

/** Its methods throw `SettingsError` and `StorageError`. */
export interface SiteNoteService {
  /** Replaces the note. Empty texts and `false` are not stored. */
  save(note: SiteSetting, curator: Curator): Promise<SiteSetting>;
  /** @returns whether there was a note */
  remove(site: Pick<SiteSetting, "collection" | "host">, curator: Curator): Promise<boolean>;
}

/** Of all collections but mirrors, whose owners must not use them up. They are kept in memory. */
const MAX_NOTES = 2_000;

export function siteNoteService(settings: Pick<Settings, "get" | "list" | "save" | "remove">): SiteNoteService {
  const isOwn = ({ collection }: SiteSetting) => settings.get("collections", collection)?.value.mirror === undefined;
  return {
    async save(written, { author, changes }) {
      const { collection, host, featured, unlisted } = written;
      const [title, description] = [written.title?.trim(), written.description?.replaceAll("\r\n", "\n").trim()];
      const isNew = settings.get("sites", siteEntryKey(collection, host)) === undefined;
      if (isNew && settings.list("sites").filter(isOwn).length >= MAX_NOTES)
        throw new SettingsError("INVALID", { kind: "sites", path: "", problem: `at most ${MAX_NOTES} are allowed` });
      const texts = { ...(title && { title }), ...(description && { description }) };
      const note = { collection, host, ...texts, ...(featured && { featured }), ...(unlisted && { unlisted }) };
      await settings.save("sites", note, author);
      await changes.record(author, { action: "describe-site", collection, subject: host });
      return note;
    },
    async remove({ collection, host }, { author, changes }) {
      const key = siteEntryKey(collection, host);
      if (settings.get("sites", key) === undefined) return false;
      await settings.remove("sites", key, author);
      await changes.record(author, { action: "reset-site", collection, subject: host });
      return true;
    },
  };
}
