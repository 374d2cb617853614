/** What pages show of the archive itself: its name, logo, colours, introduction and links. Pure. */

import { createHash } from "node:crypto";
import { withoutMetadata } from "../../contract/collections/image-metadata.ts";
import { checkImage, type ImageType } from "../../contract/collections/raster-image.ts";
import { parseDurationMs } from "../../contract/input/duration-input.ts";
import {
  APPEARANCE_DEFAULTS,
  type AppearanceSetting,
  BUILT_IN_LANGUAGES,
  LINK_FIELDS,
  type LinkField,
  type SearchEngineMode,
} from "../../contract/settings/appearance.ts";
import type { TranslationSetting } from "../../contract/settings/translations.ts";
import { digestOf } from "./assets.ts";
import { catalog } from "./catalog.ts";
import { Html } from "./html.ts";
import { baseOf, type Catalog, type Language, perLanguage, tagOf } from "./language.ts";
import { paletteStyle, solidShade } from "./palette.ts";
import { translationOf } from "./texts/translation.ts";

export const LOGO_PATH = "/_logo";
/** A wider or taller logo cannot be recognised in a browser's tab. */
const ICON_ASPECT = 1.5;

export interface Logo {
  /** Changes with the image. */
  readonly path: string;
  readonly hash: string;
  readonly type: ImageType;
  readonly bytes: Buffer;
  readonly width: number;
  readonly height: number;
}

export interface Appearance {
  /** Those that readers can choose. The first is the default. */
  readonly languages: readonly Language[];
  /** "Web archive" until the archive has a name. */
  readonly name: Catalog<string>;
  readonly isNamed: boolean;
  /** Paragraphs of plain text; empty: none is set. */
  readonly introduction: Catalog<readonly string[]>;
  readonly logo: Logo | undefined;
  /** `#rrggbb`: a shade of the accent colour on which white text is readable. */
  readonly color: string;
  /** A path, or a data URL. */
  readonly icon: string;
  /** Sets the colours of `base.css`. */
  readonly style: Html;
  readonly styleDigest: string;
  readonly links: readonly { readonly field: LinkField; readonly url: string }[];
  readonly searchEngines: SearchEngineMode;
  /** How long caches may reuse public captures. */
  readonly cacheSeconds: number;
  /** Expensive requests a minute from one address. */
  readonly rateLimit: number;
}

export function shownAppearance(
  fields: readonly AppearanceSetting[],
  translations: readonly TranslationSetting[],
): Appearance {
  const setting = Object.assign({}, ...fields) as AppearanceSetting;
  const { name, germanName, introduction, germanIntroduction, accentColor, searchEngines, cacheLifetime } = {
    ...APPEARANCE_DEFAULTS,
    ...setting,
  };
  const logo = setting.logo === undefined ? undefined : logoOf(Buffer.from(setting.logo, "base64"));
  const style = paletteStyle(accentColor);
  const color = solidShade(accentColor);
  const german = { name: germanName, introduction: germanIntroduction };
  const translated = (language: Language, field: "name" | "introduction") =>
    translations.find((one) => one.language === tagOf(language))?.[field] ??
    (baseOf(language) === "de" ? german[field] : undefined);
  const anyName = name ?? germanName ?? translations.find((one) => one.name !== undefined)?.name;
  return {
    languages: offeredLanguages(setting.languages ?? [], translations),
    name: perLanguage((language) => translated(language, "name") ?? anyName ?? catalog("layout")[language].name),
    isNamed: anyName !== undefined,
    introduction: perLanguage((language) => paragraphsOf(translated(language, "introduction") ?? introduction)),
    logo,
    color,
    icon: iconOf(logo, color),
    style: new Html(style),
    styleDigest: digestOf(style),
    links: LINK_FIELDS.flatMap((field) => {
      const url = setting[field];
      return url === undefined ? [] : { field, url };
    }),
    searchEngines,
    cacheSeconds: (parseDurationMs(cacheLifetime) ?? 0) / 1000,
    rateLimit: setting.rateLimit ?? APPEARANCE_DEFAULTS.rateLimit,
  };
}

function offeredLanguages(chosen: readonly string[], translations: readonly TranslationSetting[]): readonly Language[] {
  const known = new Map<string, Language>(BUILT_IN_LANGUAGES.map((tag) => [tag, tag]));
  for (const entry of translations) known.set(entry.language, translationOf(entry).added.language);
  const offered = [...new Set(chosen)].flatMap((tag) => known.get(tag) ?? []);
  return offered.length > 0 ? offered : [...known.values()];
}

function paragraphsOf(text = ""): readonly string[] {
  return text.split(/\n\s*\n/).flatMap((paragraph) => paragraph.trim() || []);
}

function logoOf(bytes: Buffer): Logo | undefined {
  const image = checkImage(bytes);
  if ("problem" in image) return undefined;
  const hash = createHash("sha256").update(bytes).digest("hex").slice(0, 16);
  return { ...image, bytes: withoutMetadata(image.type, bytes), hash, path: `${LOGO_PATH}?v=${hash}` };
}

function iconOf(logo: Logo | undefined, color: string): string {
  if (logo !== undefined && Math.max(logo.width / logo.height, logo.height / logo.width) <= ICON_ASPECT)
    return logo.path;
  return `data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32'%3E%3Crect width='32' height='32' rx='7' fill='%23${color.slice(1)}'/%3E%3Cpath d='M7 9h18M7 16h18M7 23h11' stroke='%23fff' stroke-width='3' stroke-linecap='round'/%3E%3C/svg%3E`;
}
