/** Random queries in the spellings of the manual, and in the syntax of Lucene, around the words of real pages. */
import { YEARS } from "./crawls.ts";
import type { Query } from "./reference-search.ts";
import { type QueryMaker, typed } from "./seeded-queries.ts";

/** A part of a query. Without a tree, the judge cannot search for it, and nor can the archive. */
interface Spelt {
  readonly q: string;
  readonly tree?: Query | undefined;
}

export interface SyntaxQuery extends Spelt {
  /** Whether it has only the syntax of the manual. */
  readonly isOwn: boolean;
}

const all = (...of: Query[]): Query => ({ is: "all", of });
const any = (...of: Query[]): Query => ({ is: "any", of });
const not = (of: Query): Query => ({ is: "not", of });
const year = (from: number, to = from): Query => ({ is: "years", from, to });

/** What the spellings are made of: two neighbouring words of a page, a word and a URL of others, and two years. */
interface Material {
  readonly a: string;
  readonly b: string;
  readonly c: string;
  readonly url: URL;
  readonly other: URL;
  readonly early: number;
  readonly late: number;
}

function spellingsOf({ a, b, c, url, other, early, late }: Material): Record<"own" | "lucene", readonly Spelt[]> {
  const [A, B, C] = [a, b, c].map((text): Query => ({ is: "word", text })) as [Query, Query, Query];
  const phrase: Query = { is: "quoted", text: `${a} ${b}` };
  const inTitle = (text: string): Query => ({ is: "word", text, inTitle: true });
  const { host } = url;
  const folder = new URL(".", url).href;
  const ofHost = (text: string): Query => ({ is: "host", text });
  const below = (text: string): Query => ({ is: "site", text });
  const own: [string, Query][] = [
    [`“${a} ${b}”`, phrase],
    [`${b} OR ${c}`, any(B, C)],
    [`–${c}`, not(C)],
    [`-"${a} ${b}"`, not(phrase)],
    [`-(${b} AND ${c})`, not(all(B, C))],
    [`NOT (${b} OR ${c})`, not(any(B, C))],
    [`NOT (${c} NOT ${b})`, not(all(C, not(B)))],
    [`title:(${b} OR ${c})`, any(inTitle(b), inTitle(c))],
    [`-intitle:${b}`, not(inTitle(b))],
    [`(${c} OR site:${url.href})`, any(C, below(url.href))],
    [`site:${folder} site:${other.href}`, any(below(folder), below(other.href))],
    [`site:${url.href.toUpperCase()} host:${other.host}`, any(below(url.href), ofHost(other.host))],
    [`site:https://www.${host}:443${url.pathname.slice(0, -1)}*`, below(url.href.slice(0, -1))],
    [`-site:${other.href}`, not(below(other.href))],
    [`site:*.${host}`, ofHost(host)],
    ["filetype:html", { is: "type", text: "html" }],
    [`year:${late} year:${early}`, any(year(early), year(late))],
    [`year:${early} OR year:${late}..${late + 1}`, any(year(early), year(late, late + 1))],
    [`year:${early}–${late} -year:${early + 1}`, all(year(early, late), not(year(early + 1)))],
    [`NOT year:${early}`, not(year(early))],
  ];
  const lucene: [string, Query?][] = [
    [`+${b}`, B],
    [`+"${a} ${b}"`, phrase],
    [`+site:${host}`, ofHost(host)],
    [`${b}^2`, B],
    [`"${a} ${b}"^0.5`, phrase],
    [`(${b} OR ${c})^3`, any(B, C)],
    [`site:${host}^2`, ofHost(host)],
    ["type:html^2", { is: "type", text: "html" }],
    [`${a} && ${b}`, all(A, B)],
    [`(${b} || ${c})`, any(B, C)],
    [`!${c}`, not(C)],
    [`! ${c}`, not(C)],
    [`!(${b} OR ${c})`, not(any(B, C))],
    [`!"${a} ${b}"`, not(phrase)],
    [`title:(+${b} -${c})`, all(inTitle(b), not(inTitle(c)))],
    [`${a}\\-${b}`, { is: "word", text: `${a}-${b}` }],
    [`year:[${early} TO ${late}]`, year(early, late)],
    [`year:{${early} TO ${late + 1}}`, year(early + 1, late)],
    [`year:>=${early}`, year(early, 9_999)],
    ["*:*", all()],
    ...[
      ...[`${b}~`, `${b}~1`, `"${a} ${c}"~10`, `${a} NEAR ${c}`, `${a} NEAR/3 ${c}`, `${a} W/2 ${c}`],
      ...[
        `${a}?${b}`,
        `${a}*${b}`,
        `*${b}`,
        `?${b}`,
        `/${b}.+/`,
        `title:/${b}/`,
        `[${a} TO ${c}]`,
        `title:{${a} TO *}`,
      ],
      ...[`author:${b}`, `author:"${a} ${b}"`, `author:(${b} OR ${c})`, `dc.title:${b}`, "_exists_:title", "title:*"],
      ...[`site:${host.slice(0, 2)}*`, `site:${host}/*/1`, `site:?${host.slice(1)}`, `site:${url.href}?page=2`],
      ...[`site:${host}:8080`, `url:${folder}*`, "type:ht*", "lang:e?", "lang:/e./", "type:html~"],
    ].map((q): [string] => [q]),
  ];
  const spelt = ([q, tree]: [string, Query?]): Spelt => ({ q, tree });
  return { own: own.map(spelt), lucene: lucene.map(spelt) };
}

/** Filters of one field that stand side by side are alternatives, so two parts must not have the same. */
const fieldsIn = (q: string): readonly string[] => q.replace("host:", "site:").match(/site:|year:|type:/g) ?? [];

/** Each spelling in turn, among a word and up to one other spelling of the manual. */
export function syntaxQueries(maker: QueryMaker, random: () => number, rounds: number): SyntaxQuery[] {
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)] as T;
  const make = (at: number): SyntaxQuery | undefined => {
    const [{ words, url }, other, early] = [maker.neighbours(), maker.neighbours(), pick(YEARS)];
    const material = { a: words[0], b: words[1], c: other.words[0], url, other: other.url, early };
    const { own, lucene } = spellingsOf({ ...material, late: early + pick([1, 2, 3]) });
    const chosen = [...own, ...lucene][at];
    if (chosen === undefined) return undefined;
    const word: Query = { is: "word", text: words[0] };
    const fitting = own.filter(({ q }) => !fieldsIn(q).some((field) => fieldsIn(chosen.q).includes(field)));
    const others = random() < 0.5 ? [pick(fitting)] : [];
    const parts = [{ q: typed(word), tree: word }, ...(random() < 0.5 ? [chosen, ...others] : [...others, chosen])];
    const tree = chosen.tree && all(...parts.flatMap((part) => part.tree ?? []));
    return { q: parts.map(({ q }) => q).join(" "), tree, isOwn: at < own.length };
  };
  const queries: SyntaxQuery[] = [];
  for (let round = 0; round < rounds; round += 1)
    for (let at = 0, query = make(0); query !== undefined; query = make(++at)) queries.push(query);
  return queries;
}
