/**
 * Entries of the kind `appearance`: how the archive presents itself to readers and search engines. Each field is an entry
 * of its own. So it has its own owner, and a mistake in one field does not hold back the others.
 */
import Type, { type Static } from "typebox";
import { checkImage } from "../collections/raster-image.ts";
import { LANGUAGE_TAG_PATTERN } from "../schemas/pattern-advice.ts";
import type { EntryKind, FieldProblem, Members } from "./entry-kind.ts";
import { urlProblem } from "./fields.ts";

export const APPEARANCE_DEFAULTS = {
  accentColor: "#1f5f8b",
  searchEngines: "Descriptions",
  renderThumbnails: "Automatic",
  cacheLifetime: "1m",
  rateLimit: 3_000,
} as const;
/** As base64 it fits into a journal line, and into the annotation in which kubectl keeps an applied object. */
export const LOGO_BYTES = 120_000;
export const APPEARANCE_LIMITS = {
  name: 100,
  introduction: 2_000,
  url: 2_048,
  rateLimit: 1_000_000,
  languages: 16,
} as const;
export const BUILT_IN_LANGUAGES = ["en", "de"] as const;
export const LANGUAGE_TAG = {
  pattern: LANGUAGE_TAG_PATTERN,
  examples: ["fr", "pt-BR"],
};
export const SEARCH_ENGINE_MODES = ["None", "Descriptions", "All"] as const;
export const THUMBNAIL_MODES = ["Automatic", "Always", "Never"] as const;
export type SearchEngineMode = (typeof SEARCH_ENGINE_MODES)[number];

/** The links in the footer of every page, in their order. */
export const LINK_FIELDS = [
  "websiteUrl",
  "contactUrl",
  "imprintUrl",
  "privacyUrl",
  "accessibilityUrl",
  "termsUrl",
] as const;
export type LinkField = (typeof LINK_FIELDS)[number];

const text = (maxLength: number, description: string, absent: string) =>
  Type.Optional(Type.String({ minLength: 1, maxLength, description, "x-absent": absent }));
const link = (description: string) => text(APPEARANCE_LIMITS.url, description, "no link");

export const AppearanceSchema = Type.Object(
  {
    name: text(
      APPEARANCE_LIMITS.name,
      "The name in the header, in titles and in citations.",
      "its name in another language, or else Web archive",
    ),
    germanName: text(APPEARANCE_LIMITS.name, "The name on German pages.", "`name`"),
    introduction: text(
      APPEARANCE_LIMITS.introduction,
      "Plain text for the home page. An empty line starts a paragraph.",
      "a general sentence",
    ),
    germanIntroduction: text(APPEARANCE_LIMITS.introduction, "The introduction on German pages.", "`introduction`"),
    logo: Type.Optional(
      Type.String({ description: "A PNG, JPEG or WebP image of at most 120 kB, in base64.", "x-absent": "no logo" }),
    ),
    accentColor: Type.Optional(
      Type.String({
        pattern: "^#[0-9a-fA-F]{6}$",
        examples: ["#8a1538"],
        description: "Such as `#8a1538`. Links and buttons use shades of it that have enough contrast.",
        "x-absent": `\`${APPEARANCE_DEFAULTS.accentColor}\``,
      }),
    ),
    websiteUrl: link("The website of the institution."),
    contactUrl: link("A contact page, or a `mailto:` address."),
    imprintUrl: link("The imprint or legal notice."),
    privacyUrl: link("The privacy policy."),
    accessibilityUrl: link("The accessibility statement."),
    termsUrl: link("The terms of use."),
    searchEngines: Type.Optional(
      Type.Union([Type.Literal("None"), Type.Literal("Descriptions"), Type.Literal("All")], {
        description:
          "What search engines may index: nothing, the pages that describe collections and sites, or archived pages too.",
        "x-absent": "`Descriptions`",
      }),
    ),
    renderThumbnails: Type.Optional(
      Type.Union([Type.Literal("Automatic"), Type.Literal("Always"), Type.Literal("Never")], {
        description:
          "Whether Chromium renders the [thumbnails](sites-and-thumbnails.md#thumbnails) of pages without a screenshot. " +
          "`Automatic`: unless it would run as root beside the node, without its sandbox.",
        "x-absent": "`Automatic`",
      }),
    ),
    cacheLifetime: Type.Optional(
      Type.String({
        pattern: "^([0-9]{1,3}[smh]|[1-3]?[0-9]d|[0-5]w)$",
        examples: ["30s", "5m", "24h"],
        description:
          "How long browsers and shared caches may reuse public archived pages, such as `30s`, `5m` or `1h`. Withdrawals reach them that much later. `0s` turns the caching of pages off.",
        "x-absent": `\`${APPEARANCE_DEFAULTS.cacheLifetime}\``,
      }),
    ),
    languages: Type.Optional(
      Type.Array(Type.String(LANGUAGE_TAG), {
        minItems: 1,
        maxItems: APPEARANCE_LIMITS.languages,
        description: "The languages of the pages, such as `[cy, en]`. The first is the default.",
        "x-absent": "English, German and all `translations`",
      }),
    ),
    rateLimit: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: APPEARANCE_LIMITS.rateLimit,
        description:
          "Searches, comparisons and other expensive requests that anonymous readers may send a minute from one IP address.",
        "x-absent": String(APPEARANCE_DEFAULTS.rateLimit),
      }),
    ),
  },
  {
    description: "How the archive presents itself. A field that is set here is read-only in the browser.",
    "x-absent": "administrators decide in the browser or by command",
  },
);
export type AppearanceSetting = Static<typeof AppearanceSchema>;
export type AppearanceField = keyof AppearanceSetting;
export const APPEARANCE_FIELDS = Object.keys(AppearanceSchema.properties) as readonly AppearanceField[];

export const APPEARANCE: EntryKind<AppearanceSetting> = {
  schema: AppearanceSchema,
  editKind: "appearance",
  keyOf: (written) => Object.keys(written)[0],
  problemOf,
  // The mistake may be in an attempt to keep search engines or caches out, or to stop the browser.
  fallback: (valid, written) => {
    if ("cacheLifetime" in written) return { cacheLifetime: "0s" };
    if ("renderThumbnails" in written) return { renderThumbnails: "Never" };
    return "searchEngines" in written ? { searchEngines: "None" } : valid;
  },
};

/** One entry for each field. */
export function appearanceEntries(fields: Members): readonly Members[] {
  const present = Object.entries(fields).filter(([, value]) => value !== undefined);
  return present.map(([field, value]) => ({ [field]: value }));
}

/** The name of a field in an ArchiveNode, where acronyms are in capitals. */
export function archiveNodeField(field: string): string {
  return field.replace(/Url$/, "URL");
}

function problemOf(entry: AppearanceSetting): FieldProblem | undefined {
  const [[field, value] = ["", ""], ...others] = Object.entries(entry);
  if (others.length > 0) return { path: "", problem: "write one field in each entry" };
  if (typeof value !== "string") return undefined;
  const path = `/${field}`;
  if (field === "logo") return logoProblem(value);
  if (field === "contactUrl" && /^mailto:[^\s@]+@[^\s@]+$/.test(value)) return undefined;
  if (field.endsWith("Url")) return linkProblem(path, value);
  return field === "name" || field === "germanName" ? nameProblem(path, value) : undefined;
}

export function nameProblem(path: string, value: string): FieldProblem | undefined {
  const isInvalid = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/u.test(value) || value.trim() === "";
  return isInvalid ? { path, problem: "write one line of visible text" } : undefined;
}

/** Browsers resolve `https:page` against the address of the archive, so the slashes are required. */
function linkProblem(path: string, url: string): FieldProblem | undefined {
  return urlProblem(path, /^https?:\/\/\S+$/i.test(url) ? url : "");
}

function logoProblem(base64: string): FieldProblem | undefined {
  const bytes = Buffer.from(base64, "base64");
  const isImage =
    bytes.length <= LOGO_BYTES && bytes.toString("base64") === base64.replace(/\s/g, "") && "type" in checkImage(bytes);
  const problem = "use a PNG, JPEG or WebP image of at most 120 kB and 4,096 pixels on each side";
  return isImage ? undefined : { path: "/logo", problem };
}
