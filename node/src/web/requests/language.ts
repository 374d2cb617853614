/** Chooses the language of a page: the one selected with the switch, else the browser's preference. Pure. */
import type { FastifyRequest } from "fastify";
import { baseOf, type Language, tagOf } from "../ui/language.ts";
import { appearanceOf } from "./appearance.ts";

const COOKIE = "archive-language";
const COOKIE_LIFE_SECONDS = 365 * 24 * 60 * 60;

/** The request headers that `languageOf` reads, for `Vary`. */
export const LANGUAGE_HEADERS = "Accept-Language, Cookie";

export function languageOf(request: Pick<FastifyRequest, "headers" | "appearance">): Language {
  const { languages } = appearanceOf(request);
  const accepted = request.headers["accept-language"] ?? "";
  return selectedLanguage(request) ?? preferredLanguage(accepted, languages) ?? languages[0] ?? "en";
}

/** `undefined` unless the reader has used the switch. */
export function selectedLanguage(request: Pick<FastifyRequest, "headers" | "appearance">): Language | undefined {
  const cookies = request.headers.cookie?.split(/; */) ?? [];
  return appearanceOf(request).languages.find((language) => cookies.includes(`${COOKIE}=${tagOf(language)}`));
}

export function languageCookie(tag: string, pathPrefix: string): string {
  return `${COOKIE}=${tag}; Path=${pathPrefix || "/"}; HttpOnly; SameSite=Lax; Max-Age=${COOKIE_LIFE_SECONDS}`;
}

/** RFC 9110, 12.5.4. */
function preferredLanguage(header: string, languages: readonly Language[]): Language | undefined {
  const accepted = header.split(",").flatMap((range) => {
    const [tag = "", weight = "q=1"] = range.split(";").map((part) => part.trim().toLowerCase());
    const language = matchLanguage(tag, languages);
    const quality = Number(weight.slice("q=".length));
    return language !== undefined && quality > 0 ? [{ language, quality }] : [];
  });
  return accepted.toSorted((first, second) => second.quality - first.quality)[0]?.language;
}

/** `de-CH` selects `de-CH`, else `de`, else `de-AT`. */
export function matchLanguage(tag: string, languages: readonly Language[]): Language | undefined {
  const related = languages.filter((language) => baseOf(language) === baseOf(tag));
  const named = (wanted: string) => related.find((language) => tagOf(language).toLowerCase() === wanted.toLowerCase());
  return named(tag) ?? named(baseOf(tag)) ?? related[0];
}
