/**
 * Parses the head of an HTTP/1 response as tolerantly as Chromium does, and finds out where the body ends. In the
 * texts, each character stands for a byte. Pure.
 */
import { type Field, hasBody, type ResponseHead } from "./exchange.ts";
import { siteFailure } from "./site-failure.ts";

/** So many bytes show whether a response has a status line, which may follow four bytes of anything. */
export const START_BYTES = 8;
const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/;
const BLANKS = " \t";

/** A length in bytes, or how else the end of the body is marked. */
export type Framing = number | "chunked" | "close";

/** @returns -1 if there is none */
export const statusLineOffset = (start: string): number => start.slice(0, START_BYTES).search(/http/i);

/** @param text - from the status line to the empty line */
export function parseHead(text: string): ResponseHead {
  const [statusLine = "", ...lines] = text.replaceAll("\0", " ").split(/[\r\n]+/);
  const [, major = "1", minor = "0"] = /^http[^/ ]*\/(\d)[^. ]*\.(\d)/i.exec(statusLine) ?? [];
  const version = Number(`${major}.${minor}`) >= 1.1 ? "1.1" : "1.0";
  const rest = trimmed(statusLine.replace(/^[^ \t]*/, ""));
  const code = /^[1-9]\d\d(?!\d)/.exec(rest)?.[0] ?? "";
  // Browsers show a response without a valid status like one with 200.
  return {
    version,
    status: Number(code || 200),
    statusText: trimmed(rest.slice(code.length)),
    fields: fieldsOf(lines),
  };
}

/** Joins folded lines, and leaves out lines that are not header fields. */
function fieldsOf(lines: readonly string[]): readonly Field[] {
  const fields: [name: string, parts: string[]][] = [];
  let parts: string[] | undefined;
  for (const line of lines) {
    if (/^[ \t]/.test(line)) {
      parts?.push(trimmed(line));
      continue;
    }
    const colon = line.indexOf(":");
    const name = trimmed(line.slice(0, Math.max(0, colon)));
    parts = TOKEN.test(name) ? [trimmed(line.slice(colon + 1))] : undefined;
    if (parts !== undefined) fields.push([name, parts]);
  }
  return fields.map(([name, value]) => [name, trimmed(value.join(" "))]);
}

/** `String.trim` would also remove the byte 0xA0, which ends many characters in UTF-8. */
function trimmed(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && BLANKS.includes(text.charAt(start))) start += 1;
  while (end > start && BLANKS.includes(text.charAt(end - 1))) end -= 1;
  return text.slice(start, end);
}

/** The members of a list, from all fields of that name, in lower case. */
function valuesOf({ fields }: Pick<ResponseHead, "fields">, name: string): readonly string[] {
  return fields
    .flatMap(([one, value]) => (one.toLowerCase() === name ? value.toLowerCase().split(",") : []))
    .map(trimmed);
}

/** @throws {PeerError} if the head states different lengths, which browsers refuse too */
export function framingOf(method: string, head: ResponseHead): Framing {
  if (!hasBody(method, head.status)) return 0;
  if (head.version === "1.1" && valuesOf(head, "transfer-encoding").includes("chunked")) return "chunked";
  const [length = "", ...others] = new Set(valuesOf(head, "content-length").filter((value) => value !== ""));
  if (others.length > 0) throw siteFailure("invalid-response", "its response states several different lengths");
  return /^\d{1,15}$/.test(length) ? Number(length) : "close";
}

/** The fields that describe the body without its transfer coding: at most one length, and only one that applies. */
export function unframedFields({ fields }: ResponseHead, framing: Framing): readonly Field[] {
  const isLength = ([name]: Field) => name.toLowerCase() === "content-length";
  const first = typeof framing === "number" ? fields.find(isLength) : undefined;
  return fields.flatMap((field): Field[] => {
    if (field !== first) return isLength(field) || field[0].toLowerCase() === "transfer-encoding" ? [] : [field];
    // A response without a body may state the length of the resource.
    return [[field[0], /^\d+$/.test(field[1]) ? field[1] : String(framing)]];
  });
}

export function isKeptAlive(head: ResponseHead): boolean {
  const options = [...valuesOf(head, "connection"), ...valuesOf(head, "proxy-connection")];
  return !options.includes("close") && (head.version === "1.1" || options.includes("keep-alive"));
}
