/**
 * Words the error message for a value that does not match the regular expression of its schema. The expression itself is not
 * shown, because it would not tell people what to change. Pure.
 */

/** BCP 47: a language, with an optional script and region. */
export const LANGUAGE_TAG_PATTERN = "^[a-z]{2,3}(-[A-Z][a-z]{3})?(-[A-Z]{2}|-[0-9]{3})?$";

export function patternAdvice(pattern: string | RegExp): string {
  // The advice mentions "_", because translation tools such as Weblate and gettext write language codes like `pt_BR`.
  return pattern === LANGUAGE_TAG_PATTERN
    ? 'must be a language code such as fr, pt-BR or zh-Hant, with "-" instead of "_"'
    : "is not in the format that the API reference describes";
}
