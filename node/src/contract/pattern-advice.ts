/**
 * Gives the advice that a validator's message has in place of a regular expression, which would not tell people what to
 * change. Pure.
 */

/** BCP 47: a language, with an optional script and region. */
export const LANGUAGE_TAG_PATTERN = "^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$";

export function patternAdvice(pattern: string | RegExp): string {
  // Weblate and gettext write language codes with underscores.
  return pattern === LANGUAGE_TAG_PATTERN
    ? 'must be a language code such as fr, pt-BR or zh-Hant, with "-" instead of "_"'
    : "is not in the format that the API reference describes";
}
