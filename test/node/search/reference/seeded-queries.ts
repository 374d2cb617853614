/** Random queries from the words of real pages, each as a tree for the judge and as a reader would type it. */
import { YEARS } from "./crawls.ts";
import { type Capture, formOf, type Query } from "./reference-search.ts";

export interface SeededQuery {
  readonly tree: Query;
  readonly q: string;
  /** Whether a search by relevance may add pages that lack some words. */
  readonly mayRelax: boolean;
}

/** With brackets around each combination. */
export function typed(query: Query): string {
  switch (query.is) {
    case "all":
    case "any":
      return `(${query.of.map(typed).join(query.is === "all" ? " AND " : " OR ")})`;
    case "not":
      return `NOT ${typed(query.of)}`;
    case "years":
      return query.from === query.to ? `year:${query.from}` : `year:${query.from}-${query.to}`;
    case "word":
    case "quoted":
    case "prefix": {
      const text = { word: query.text, quoted: `"${query.text}"`, prefix: `${query.text}*` }[query.is];
      return query.inTitle ? `title:${text}` : text;
    }
    case "host":
    case "site":
    case "url":
    case "lang":
    case "type":
      return `${query.is}:${query.text}`;
  }
}

const OPERATOR = /^(AND|OR|NOT)$/;
const JAPANESE = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}ー]/u;

export class QueryMaker {
  readonly #captures: readonly Capture[];
  readonly #random: () => number;
  /** Most parts of a query are from one capture, or few queries would have a match. */
  #source: Capture;

  constructor(captures: readonly Capture[], random: () => number) {
    this.#captures = captures.filter(({ text }) => this.#runs(text).length > 0);
    this.#random = random;
    this.#source = this.#pick(this.#captures);
  }

  next(): SeededQuery {
    this.#source = this.#pick(this.#captures);
    const years = this.#random() < 0.25 ? [this.#years()] : [];
    if (this.#random() < 0.35) {
      const parts = [this.#combination(2), ...years];
      return { tree: { is: "all", of: parts }, q: parts.map(typed).join(" "), mayRelax: false };
    }
    const wanted = this.#some(
      this.#pick([1, 1, 1, 2, 2, 3]),
      (): Query => (this.#random() < 0.15 ? { is: "any", of: this.#some(2, () => this.#words()) } : this.#words()),
    );
    const filters = this.#random() < 0.25 ? [this.#filter()] : [];
    const excluded = this.#random() < 0.25 ? [this.#elsewhere(() => this.#leaf())] : [];
    const parts = [...wanted, ...filters, ...years];
    const plain = parts.map((part) => (part.is === "any" ? part.of.map(typed).join(" OR ") : typed(part)));
    return {
      tree: { is: "all", of: [...parts, ...excluded.map((of) => ({ is: "not", of }) as const)] },
      q: [...plain, ...excluded.map((part) => `-${typed(part)}`)].join(" "),
      mayRelax: wanted.length > 1,
    };
  }

  /** Different unquoted words, each of any page. */
  plainWords(count: number): Query[] {
    const words = new Map<string, Query>();
    while (words.size < count) {
      const text = this.#pick(this.#runs(this.#pick(this.#captures).text));
      if (!JAPANESE.test(text)) words.set(formOf(text.toLowerCase()), { is: "word", text });
    }
    return [...words.values()];
  }

  /** Two words that follow each other in a page, and its URL. */
  neighbours(): { readonly words: readonly [string, string]; readonly url: URL } {
    for (;;) {
      const { text, url } = this.#pick(this.#captures);
      const runs = this.#runs(text);
      const at = Math.floor(this.#random() * runs.length);
      const [first = "", second] = runs.slice(at, at + 2);
      if (second !== undefined && !JAPANESE.test(first + second)) return { words: [first, second], url: new URL(url) };
    }
  }

  #combination(depth: number): Query {
    const part = () => (depth > 1 && this.#random() < 0.4 ? this.#combination(depth - 1) : this.#leaf());
    const first = this.#words();
    return this.#pick<() => Query>([
      () => ({ is: "all", of: [first, part()] }),
      () => ({ is: "any", of: [first, this.#elsewhere(part)] }),
      () => ({ is: "all", of: [first, { is: "not", of: this.#elsewhere(part) }] }),
    ])();
  }

  #leaf(): Query {
    return this.#random() < 0.25 ? this.#filter() : this.#words();
  }

  #words(): Query {
    const inTitle = this.#random() < 0.1 && this.#runs(this.#source.title).length > 0;
    const runs = this.#runs(inTitle ? this.#source.title : this.#source.text);
    const at = Math.floor(this.#random() * runs.length);
    const run = runs[at] ?? "";
    if (JAPANESE.test(run)) {
      const start = Math.floor(this.#random() * (run.length - 1));
      return { is: this.#pick(["word", "quoted"]), text: run.slice(start, start + this.#pick([2, 3, 5])), inTitle };
    }
    const text = this.#pick([run, run, run, formOf(run.toLowerCase()), `${run.toUpperCase()}`.replace(OPERATOR, run)]);
    const prefix = text.slice(0, this.#pick([2, 3, 4, 6, 8]));
    return this.#pick<Query>([
      { is: "word", text, inTitle },
      { is: "word", text, inTitle },
      { is: "word", text: this.#pick([`${text}s`, text.replace(/(?<=....).$/u, "")]), inTitle },
      { is: "word", text: runs.slice(at, at + 2).join("-"), inTitle },
      { is: "quoted", text, inTitle },
      { is: "quoted", text: runs.slice(at, at + this.#pick([2, 3])).join(" "), inTitle },
      formOf(prefix).length < 2 ? { is: "quoted", text, inTitle } : { is: "prefix", text: prefix, inTitle },
    ]);
  }

  #filter(): Query {
    const { url, language, mime } = this.#source;
    const { hostname } = new URL(url);
    return this.#pick<Query>([
      { is: "host", text: this.#pick([hostname, hostname, hostname.replace(/^[^.]+\./, "")]) },
      { is: "lang", text: language ?? "en" },
      { is: "type", text: this.#pick([mime, ...mime.split("/")]) },
      { is: "url", text: url },
      { is: "site", text: this.#pick([new URL(".", url).href, url.slice(0, -1)]) },
    ]);
  }

  #years(): Query {
    const from = this.#pick(YEARS);
    return { is: "years", from, to: from + this.#pick([0, 0, 1, 20]) };
  }

  #runs(text: string): string[] {
    return (text.match(/[\p{L}\p{N}\p{M}]+/gu) ?? []).filter((run) => run.length <= 40 && !OPERATOR.test(run));
  }

  #elsewhere(make: () => Query): Query {
    const source = this.#source;
    this.#source = this.#pick(this.#captures);
    const made = make();
    this.#source = source;
    return made;
  }

  #some(count: number, make: () => Query): Query[] {
    return Array.from({ length: count }, make);
  }

  #pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random() * choices.length)] as T;
  }
}
