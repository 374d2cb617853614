/** Reads and changes the fields of the archive's appearance, for commands and for its page. */
import { entryProblem } from "../../contract/settings/accept-entries.ts";
import { APPEARANCE_FIELDS, type AppearanceField, BUILT_IN_LANGUAGES } from "../../contract/settings/appearance.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { SettingsError } from "../errors.ts";
import type { Settings } from "./settings.ts";

type AppearanceSettings = Pick<Settings, "get" | "save" | "remove">;
/** As typed. An absent field stays as it is, and an empty one returns to its default. */
export type TypedAppearance = { readonly [F in AppearanceField]?: string | undefined };

export interface AppearanceRow {
  readonly field: AppearanceField;
  /** Empty: not set. */
  readonly value: string;
  readonly owner: SettingOwner;
}

export interface AppearanceService {
  rows(): readonly AppearanceRow[];
  /**
   * Saves nothing if one of the fields is refused.
   *
   * @returns the fields that have changed
   * @throws {SettingsError}
   * @throws {StorageError}
   */
  change(typed: TypedAppearance, author: string): Promise<readonly AppearanceField[]>;
}

export function createAppearance(settings: AppearanceSettings): AppearanceService {
  return { rows: () => appearanceRows(settings), change: (typed, author) => changeAppearance(settings, typed, author) };
}

function appearanceRows(settings: Pick<Settings, "get">): readonly AppearanceRow[] {
  return APPEARANCE_FIELDS.map((field) => {
    const entry = settings.get("appearance", field);
    return { field, value: String(entry?.value[field] ?? ""), owner: entry?.owner ?? "user" };
  });
}

function entryOf(field: AppearanceField, typed: string) {
  if (field === "languages") return { languages: tagsIn(typed) };
  return { [field]: field === "rateLimit" && /^\d+$/.test(typed) ? Number(typed) : typed };
}

const tagsIn = (typed: string): string[] => typed.split(/[\s,]+/).filter((tag) => tag !== "");

/** Those of the tags that are neither built in nor added. */
export function unknownLanguages(settings: Pick<Settings, "get">, tags: readonly string[]): readonly string[] {
  return tags.filter((tag) => !BUILT_IN_LANGUAGES.some((one) => one === tag) && !settings.get("translations", tag));
}

function problemOf(settings: AppearanceSettings, field: AppearanceField, typed: string) {
  const [unknown] = field === "languages" ? unknownLanguages(settings, tagsIn(typed)) : [];
  if (unknown !== undefined) return { path: "/languages", problem: `add a translation for "${unknown}" first` };
  return entryProblem("appearance", entryOf(field, typed));
}

async function changeAppearance(
  settings: AppearanceSettings,
  typed: TypedAppearance,
  author: string,
): Promise<readonly AppearanceField[]> {
  const changes = appearanceRows(settings).flatMap((row) => {
    const value = typed[row.field]?.replaceAll("\r\n", "\n").trim();
    return value === undefined || value === row.value ? [] : { ...row, value };
  });
  for (const { field, value, owner } of changes) {
    if (owner !== "user") throw new SettingsError("OTHER_OWNER", { kind: "appearance", key: field, owner });
    const found = value === "" ? undefined : problemOf(settings, field, value);
    if (found !== undefined) throw new SettingsError("INVALID", { kind: "appearance", ...found });
  }
  for (const { field, value } of changes) {
    if (value === "") await settings.remove("appearance", field, author);
    else await settings.save("appearance", entryOf(field, value), author);
  }
  return changes.map(({ field }) => field);
}
