/** Fields and checks that several kinds of entries have. */
import type { FieldProblem } from "./entry-kind.ts";

/** The name of an encoding. */
export const ENCODING = {
  maxLength: 40,
  description: "Of a list that is not UTF-8 and has no byte order mark, such as `windows-1252`.",
} as const;

export const NAME = { pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$", maxLength: 63 };
export const PATH = { minLength: 1, maxLength: 4096 };
export const SCHEDULE = { minLength: 1, maxLength: 128 };

/** Lists of URLs may omit the scheme. */
const STARTS_WITH_HOST = /^(?:[^\s:/@.]+(?:(?:\.[^\s:/@.]+)+\.?|(?=:\d))|\[[\da-f:]+\]|localhost)(?::\d+)?(?:[/?]|$)/;

/** The URL is not quoted, because it may contain a password. */
export function urlProblem(path: string, text: string): FieldProblem | undefined {
  const url = URL.parse(text);
  const isValid = url !== null && /^https?:$/.test(url.protocol) && url.username === "" && url.password === "";
  return isValid ? undefined : { path, problem: "use an http or https URL without a password" };
}

export function urlListProblem(path: string, urls: readonly string[]): FieldProblem | undefined {
  for (const [index, url] of urls.entries()) {
    const found = urlProblem(`${path}/${index}`, STARTS_WITH_HOST.test(url) ? `https://${url}` : url);
    if (found !== undefined) return found;
  }
  return undefined;
}
