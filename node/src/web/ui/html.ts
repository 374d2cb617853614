/** Builds HTML from templates. Every value is escaped unless it is the result of another template. Pure. */
import { escapeUTF8 } from "entities/escape";

export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Part = Html | string | number | undefined | readonly Part[];

/** Attribute values must be quoted, because they are escaped only for that context. */
export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Html {
  return new Html(strings.reduce((before, text, at) => before + written(parts[at - 1]) + text));
}

function written(part: Part): string {
  if (part === undefined) return "";
  if (part instanceof Html) return part.text;
  return typeof part === "object" ? part.map(written).join("") : escapeUTF8(String(part));
}

const ESCAPED: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** The text of a template's result, without its tags. */
export function plainText({ text }: Html): string {
  return text.replace(/<[^>]*>/g, "").replace(/&(\w+);/g, (entity, name: string) => ESCAPED[name] ?? entity);
}

/** Escaped text with `<mark>` around matches, as returned by searches; nothing else in it becomes an element. */
export function markedText(snippet: string): Html {
  const parts = snippet.split(/(<\/?mark>)/);
  return new Html(parts.map((part, at) => (at % 2 === 1 ? part : part.replace(/[<>]/g, escapeUTF8))).join(""));
}
