/** Decides which controls of a page are tried, and remembers the results for the other pages of the crawl. */
import { hash } from "node:crypto";
import { isActionLabel, isActionUrl, namesAction, wordsOf } from "./site-actions.ts";

/** As `in-page-controls.js` describes it. */
export interface Control {
  /** The same on each page that has this control. */
  readonly key: string;
  /** The same for controls that differ only in their labels, such as those of the rows of a list. */
  readonly kind: string;
  readonly role: "field" | "option" | "submit" | "link" | "disclosure" | "button";
  readonly label: string;
  /** Its identifier, classes and the like. */
  readonly names: string;
  /** Values of attributes that look like URLs. */
  readonly addresses: readonly string[];
  /** Where a link leads. */
  readonly url?: string | undefined;
  readonly isInSearch: boolean;
  /** It is in the site's header, footer or navigation. */
  readonly isOfSite: boolean;
}

/** In the order in which they are tried. Each is more likely than the next to leave the page as it was. */
export const PURPOSES = ["search", "link", "zoom-in", "zoom-out", "play", "next", "open", "other"] as const;
export type Purpose = (typeof PURPOSES)[number];

export interface ChoiceRules {
  /** Then only controls with a known purpose are tried. */
  readonly isLoggedIn: boolean;
  /** Its frame is embedded from another site, and may be an advertisement. */
  readonly isForeign: boolean;
  readonly mayFollow: (url: string) => boolean;
}

const SEARCH =
  /(?:^| )(?:\S*search\S*|suche?n?|\S*recherche\S*|buscar|búsqueda|cerca|ricerca|pesquisar?|zoek\S*|sök|søk|szukaj|поиск)(?= |$)|搜索|搜尋|検索|검색/u;
const SEARCH_FIELD = /(?:^| )(?:q|s|query|keywords?|find|filter|combobox)(?= |$)/;
const PATTERNS: readonly (readonly [Purpose, RegExp])[] = [
  ["zoom-in", /(?:^| )(?:zoom ?in|vergrößern|hineinzoomen|zoom avant|acercar)(?= |$)/],
  ["zoom-out", /(?:^| )(?:zoom ?out|verkleinern|herauszoomen|zoom arrière|alejar)(?= |$)/],
  ["play", /(?:^| )(?:play|abspielen|lecture|reproducir|watch (?:the )?video)(?= |$)/],
  ["next", /(?:^| )(?:next|nächste[rs]?|suivante?|siguiente|volgende)(?= |$)/],
];
const IMAGE_URL = /\.(?:jpe?g|png|gif|webp|avif)(?:\?|$)/i;
const EMBEDDED: ReadonlySet<Purpose> = new Set(["zoom-in", "zoom-out", "play"]);
/** They would hide what has just been opened, or only take time. */
const USELESS = /^(?:close|dismiss|hide|schließen|fermer|cerrar|copy|print|share|skip|back)(?= |$)|full ?screen/;
/** A longer label is content, such as the heading of a section, and its verbs are not commands. */
const MAX_COMMAND_WORDS = 6;

/** @returns `undefined`: it is left alone */
export function purposeOf(control: Control, { isLoggedIn, isForeign, mayFollow }: ChoiceRules): Purpose | undefined {
  if (namesAction(`${control.label} ${control.names}`) || control.addresses.some(isActionUrl)) return undefined;
  const purpose =
    control.url === undefined ? purposeOfControl(control) : purposeOfLink(control, control.url, mayFollow);
  if (purpose === undefined || (isForeign && !EMBEDDED.has(purpose))) return undefined;
  return isLoggedIn && purpose === "other" ? undefined : purpose;
}

function purposeOfLink(
  { label, role }: Control,
  url: string,
  mayFollow: ChoiceRules["mayFollow"],
): Purpose | undefined {
  if (isActionUrl(url) || !URL.canParse(url)) return undefined;
  // Scripts turn such a link into a search dialog.
  if (label.length < 30 && SEARCH.test(wordsOf(label).split(" ", 1)[0] ?? "")) return "search";
  // It opens a dialog or a larger image, and leads somewhere only for browsers without scripts.
  if ((role === "disclosure" && !isActionLabel(label)) || IMAGE_URL.test(url)) return "open";
  return mayFollow(url) ? "link" : undefined;
}

function purposeOfControl({ role, isInSearch, ...control }: Control): Purpose | undefined {
  const label = wordsOf(control.label);
  const words = `${label} ${wordsOf(control.names)}`;
  if (role === "field") return isInSearch || namesSearchField(words) ? "search" : undefined;
  if (role === "submit" || USELESS.test(label)) return undefined;
  return purposeOfButton(role, label, words);
}

function purposeOfButton(role: Control["role"], label: string, words: string): Purpose | undefined {
  if (label.split(" ").length > MAX_COMMAND_WORDS) {
    return role !== "disclosure" && isActionLabel(label) ? undefined : purposeOfOpener(role, false);
  }
  const known = PATTERNS.find(([, pattern]) => pattern.test(words))?.[0];
  // Before a video, "watch" is not a subscription.
  const command = known === "play" ? label.replace(/^watch(?= |$)/, "") : label;
  return isActionLabel(command) ? undefined : (known ?? purposeOfOpener(role, SEARCH.test(words)));
}

const namesSearchField = (words: string): boolean => SEARCH.test(words) || SEARCH_FIELD.test(words);

function purposeOfOpener(role: Control["role"], isSearch: boolean): Purpose {
  if (isSearch && role !== "option") return "search";
  return role === "disclosure" ? "open" : "other";
}

/** After this many controls of a kind in a row have loaded nothing, the others are skipped. */
const MAX_IN_VAIN = { link: 3, control: 8, shape: 24 };
const DONE = Number.POSITIVE_INFINITY;
const MAX_REMEMBERED = 200_000;

/** A set of texts of any length, which forgets the oldest when it is full. */
class Remembered<Value> {
  readonly #values = new Map<string, Value>();

  get(text: string): Value | undefined {
    return this.#values.get(hash("sha1", text, "base64"));
  }

  set(text: string, value: Value): void {
    if (this.#values.size >= MAX_REMEMBERED) this.#values.delete(this.#values.keys().next().value ?? "");
    this.#values.set(hash("sha1", text, "base64"), value);
  }
}

export interface Trial {
  /** It loaded or revealed something new. For a link: a script handled it. */
  readonly isUseful: boolean;
  /** It may load something else on another page. */
  readonly isRepeated: boolean;
  /** On how many pages at most. */
  readonly maxTrials?: number;
}

/** The second group is for sites that give each control an identifier of its own, and so a kind of its own. */
const groupsOf = (origin: string, { kind, role }: Control): readonly (readonly [string, number])[] => [
  [`${origin} ${role} ${kind}`, MAX_IN_VAIN[role === "link" ? "link" : "control"]],
  [`${origin} ${role} shape ${kind.split("#", 1)[0]}`, MAX_IN_VAIN.shape],
];

/** What one crawl has tried. */
export class TriedControls {
  /** How often each control was tried, or `DONE`. */
  readonly #trials = new Remembered<number>();
  readonly #inVain = new Remembered<number>();
  readonly #seen = new Remembered<true>();

  isDue(origin: string, control: Control): boolean {
    const isPromising = groupsOf(origin, control).every(([group, most]) => (this.#inVain.get(group) ?? 0) < most);
    return isPromising && this.#trials.get(`${origin} ${control.key}`) !== DONE;
  }

  record(origin: string, control: Control, { isUseful, isRepeated, maxTrials = DONE }: Trial): void {
    const key = `${origin} ${control.key}`;
    const trials = (this.#trials.get(key) ?? 0) + 1;
    this.#trials.set(key, isRepeated && trials < maxTrials ? trials : DONE);
    for (const [group] of groupsOf(origin, control)) {
      this.#inVain.set(group, isUseful ? 0 : (this.#inVain.get(group) ?? 0) + 1);
    }
  }

  /** @returns those of the URLs or words that no earlier call had */
  takeNew(texts: readonly string[]): readonly string[] {
    return texts.filter((text) => {
      const isNew = this.#seen.get(text) === undefined;
      if (isNew) this.#seen.set(text, true);
      return isNew;
    });
  }
}
