/** Matches a search against the public description of a site. Pure. */
import { domainToUnicode } from "node:url";
import type { Expression } from "../../archive/services/search-services.ts";
import { asciiHost } from "../../contract/ascii-host.ts";
import { plainHost, type SiteSetting } from "../../contract/settings/sites.ts";
import { typedHost } from "../../model/input/typed-host.ts";
import { fold, joined, leavesOf } from "../syntax/expression.ts";
import { kindOf, type Part, readQuery } from "../syntax/typed-query.ts";
import { folded } from "./site-rows.ts";

/**
 * The texts of a site's description, prepared for matching. `title` and `all` have a space before and after each word, so
 * that a substring search can find whole words. `host` begins with a dot, so that a suffix test finds whole labels.
 */
interface Searched {
  readonly host: string;
  readonly path: string;
  readonly title: string;
  readonly all: string;
}
type Test = (site: Searched) => boolean;

/** These scripts have no spaces between words, so each of their characters is treated as a word. */
const UNSPACED = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]/gu;
/**
 * An unquoted query word of at least this length also matches longer words: "concert" finds "concerts". A shorter one needs a
 * `*` for that, because it begins too many unrelated words.
 */
const MIN_PREFIX_CHARS = 4;

const spaced = (text: string): string =>
  ` ${folded(text.replace(/\s/g, " ")).replaceAll("ß", "ss").replace(UNSPACED, " $& ")} `.replace(
    /[^\p{L}\p{N}]+/gu,
    " ",
  );

const searchedTexts = new WeakMap<SiteSetting, Searched>();

function searchedOf(note: SiteSetting): Searched {
  const known = searchedTexts.get(note);
  if (known !== undefined) return known;
  const { title = "", description = "", creator = "", subjects = [], path = "" } = note;
  const host = plainHost(note.host).replace(/:\d+$/, "");
  const all = [title, description, creator, ...subjects, domainToUnicode(host) + path].map(spaced).join("");
  const searched = { host: `.${host}`, path: `${path.toLowerCase()}/`, title: spaced(title), all };
  searchedTexts.set(note, searched);
  return searched;
}

function partTest(part: Part, field: "title" | "all"): Test {
  const { value, isQuoted, negated } = part;
  if (kindOf(part) === "host") {
    const [name = "", ...folders] = value.split("/");
    const end = `.${plainHost(asciiHost(typedHost(name).replace(/:\d+$/, "")))}`;
    const below = `/${folders.join("/")}`.toLowerCase();
    return ({ host, path }) =>
      (folders.length === 0 ? host.endsWith(end) : host === end && path.startsWith(below)) !== negated;
  }
  const words = spaced(plainHost(value.replace(/^https?:\/\//i, "")));
  const isPrefix = !isQuoted && (value.endsWith("*") || (!negated && words.trim().length >= MIN_PREFIX_CHARS));
  const wanted = isPrefix ? words.trimEnd() : words;
  return (site) => site[part.field === "title" ? "title" : field].includes(wanted) !== negated;
}

function queryTest(query: Expression<Part>, field: "title" | "all"): Test {
  return fold<Part, Test>(
    query,
    (part) => partTest(part, field),
    (operator, tests) => (site) => tests[operator === "AND" ? "every" : "some"]((test) => test(site)),
  );
}

/**
 * Builds a function that scores the description of a site for the query `q`: 0 without a match, otherwise 1, plus 2 if the
 * title alone matches, plus 1 if the site is featured.
 *
 * @returns `undefined` if the query has no words to look for, or a filter other than by host, which only captures can meet
 * @throws {SearchError} `BAD_QUERY`
 */
export function descriptionScorer(q: string): ((note: SiteSetting) => number) | undefined {
  const query = joined("AND", readQuery(q).required);
  const parts = leavesOf(query);
  const hasWords = parts.some((part) => kindOf(part) === "words" && !part.negated && spaced(part.value) !== " ");
  if (!hasWords || parts.some((part) => !["words", "host"].includes(kindOf(part)))) return undefined;
  const [matches, matchesTitle] = [queryTest(query, "all"), queryTest(query, "title")];
  return (note) => {
    const site = searchedOf(note);
    return matches(site) ? 1 + 2 * Number(matchesTitle(site)) + Number(note.featured === true) : 0;
  };
}
