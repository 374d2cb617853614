/** The permanent link of a capture. It names no collection, so it means the same at every archive. Pure. */
import { CITE_PATH } from "../../../web/ui/paths.ts";

export interface Citation {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
  /** `sha256:` and the hash of the recorded body, in lower-case hex. */
  readonly digest: string;
}

export const MAX_URL_CHARS = 8192;

/** The digest comes last: its length is fixed, so punctuation after the link does no harm, and a cut link is noticed. */
export function citationPath({ url, timestamp, digest }: Citation): string {
  const escaped = encodeURIComponent(url.toWellFormed())
    .replace(/%3A|%2F/g, decodeURIComponent)
    .replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
  return `${CITE_PATH}?url=${escaped}&time=${timestamp}&digest=${digest}`;
}

/** @returns `undefined` unless all three parts are valid. What follows the digest is ignored. */
export function citationOf(parts: {
  readonly url?: string;
  readonly time?: string;
  readonly digest?: string;
}): Citation | undefined {
  const { url = "", time = "" } = parts;
  const digest = /^sha256:[0-9a-f]{64}/i.exec(parts.digest ?? "")?.[0].toLowerCase();
  const isValid = digest !== undefined && url !== "" && url.length <= MAX_URL_CHARS && /^\d{14}$/.test(time);
  return isValid ? { url, timestamp: time, digest } : undefined;
}

/**
 * Finds the link in pasted text, such as a whole reference with the line breaks of a PDF file. Its host is ignored. The
 * last link counts, because the title before it may imitate one.
 */
export function citationIn(text: string): Citation | undefined {
  const joined = text.replace(/[\s\p{Cf}]/gu, "").replace(/&amp;|\\&/g, "&");
  const start = joined.lastIndexOf(`${CITE_PATH}?`);
  if (start === -1) return undefined;
  return citationOf(Object.fromEntries(new URLSearchParams(joined.slice(start + CITE_PATH.length))));
}
