/** The forms of addresses. Unlike a shape, a form leaves out titles, so one tool has the same form for all pages. Pure. */
import { withoutSession } from "../../../archive/captures/session-ids.ts";

/** Parameters whose values say what to do with a page, rather than which page. */
const VERB = /^(?:a|act|action|cmd|do|feed|format|mode|op|output|tab|task|view)$/i;
const SCRIPT = /\.(?:php|aspx?|jsp|cgi|pl|cfm)$/i;
/** Stands for its folder. */
const INDEX = /^(?:index|default)\.\w+$/i;
/** Such as `Talk:` in `Talk:Ferns`. */
const NAMESPACE = /^[^:\d]{1,30}:/;
const MAX_PARAMETERS = 20;

export interface AddressForms {
  /** `example.org/wiki/*` or `example.org/index.php?action=edit&title=*`. */
  readonly form: string;
  /** For addresses that may have their title in the middle, and the name of a tool at the end. */
  readonly ending: string | undefined;
  /** With several parameters: the group of all such addresses of the host, which combine into any number of forms. */
  readonly combinations: string | undefined;
  /** What sets it apart within that group: its script, each parameter, and a leading title with a namespace. */
  readonly traits: readonly string[];
}

export function formsOf(url: string): AddressForms {
  const { host, pathname, search, searchParams } = new URL(withoutSession(url));
  const segments = segmentsOf(pathname, search);
  const last = segments.pop() ?? "";
  const folders = segments.map((segment) => (/\d/.test(segment) ? "*" : segment));
  const file = last === "" || SCRIPT.test(last) ? last : `${NAMESPACE.exec(last)?.[0] ?? ""}*`;
  const path = [host, ...folders, file].join("/");
  const pairs = [...searchParams].slice(0, MAX_PARAMETERS);
  const parameters = [...new Set(pairs.map(parameterForm))].toSorted();
  if (parameters.length === 0) {
    const hasEnding = folders.length > 0 && !/[\d*]/.test(last);
    const ending = hasEnding ? [host, ...folders.map(() => "*"), last].join("/") : undefined;
    return { form: path, ending, combinations: undefined, traits: [] };
  }
  const titles = pairs
    .slice(0, 1)
    .flatMap(([name, value]) => (/^[A-Z]\w*:\w/.test(value) ? `${name}=${value.split("/", 1)[0]}` : []));
  const scripts = SCRIPT.test(last) ? [last] : [];
  const isCombined = parameters.length > 1;
  return {
    form: `${path}?${parameters.join("&")}`,
    ending: undefined,
    combinations: isCombined ? `${host}/*?*&*` : undefined,
    traits: isCombined ? [...scripts, ...parameters, ...titles].map((trait) => `${host} ${trait}`) : [],
  };
}

/** Whether an address asks for a page in another format. */
export const isFormat = (url: string): boolean => /[?&](?:format|fmt|output|export)=/i.test(url);

const ITEM = /id$|^(?:name|page|slug|title)$/i;
/** Orders, formats and switches have words, 0 or 1 as values. */
const namesItem = ([name, value]: readonly [string, string]): boolean =>
  /^(?:[2-9]|\d\d)/.test(value) || ITEM.test(name);

/** Whether an address may be that of a page itself. Those of tools name an action, or have several parameters and no item. */
export function isOwnAddress(url: string): boolean {
  const pairs = [...new URL(withoutSession(url)).searchParams];
  return pairs.some(namesItem) || (pairs.length <= 1 && !pairs.some(([name]) => VERB.test(name)));
}

/** In the name of a group, it stands for the parameters of the page. */
export const VIEW = "?…";

/**
 * A view is an address that differs from that of a page only in its query, and names no other item, as with another order or format.
 *
 * @returns the group of the views that set the same parameters: `example.org/report/*?…&sort=*`
 */
export function viewOf(url: string, from: string): string | undefined {
  const [view, page] = [new URL(withoutSession(url)), URL.parse(withoutSession(from))];
  if (view.searchParams.size < 2 && isOwnAddress(url)) return undefined;
  if (view.host !== page?.host || view.pathname !== page.pathname) return undefined;
  const known = new Set(page.search.slice(1).split("&"));
  const changed = view.search
    .slice(1)
    .split("&")
    .filter((pair) => pair !== "" && !known.has(pair));
  view.search = changed.join("&");
  const pairs = [...view.searchParams];
  if (pairs.length === 0 || pairs.some(([name]) => ITEM.test(name))) return undefined;
  const [path, parameters] = formsOf(view.href).form.split("?");
  // An action is the same for all pages of a folder, but each table has its own orders.
  if (pairs.some(([name]) => VERB.test(name))) return `${path}${VIEW}&${parameters}`;
  if (pairs.some(namesItem)) return undefined;
  return `${view.host}${view.pathname.replace(/\d+/g, "*")}${VIEW}&${parameters}`;
}

function segmentsOf(pathname: string, search: string): string[] {
  const segments = pathname.replace(/%3a/gi, ":").split("/").filter(Boolean);
  if (search === "" && INDEX.test(segments.at(-1) ?? "")) segments.pop();
  // What follows a namespace is a title, which may have slashes and a namespace of its own.
  const named = segments.findIndex((segment) => NAMESPACE.test(segment));
  if (named >= 0 && named < segments.length - 1) segments.splice(named + 1, segments.length, "*");
  return segments;
}

const parameterForm = ([name, value]: readonly [string, string]): string =>
  `${name.replace(/\d+/g, "0")}=${VERB.test(name) && /^[a-z_-]{1,30}$/i.test(value) ? value : "*"}`;
