/** Decides which controls of a page are tried. Pure. */

import { type Form, onlyReads } from "../safety/reading-forms.ts";
import type { Cause } from "../safety/request-rule.ts";
import { commandIn, isActionLabel, isActionUrl, namesAction } from "../safety/site-actions.ts";
import { wordsOf } from "../safety/words.ts";

/** As `in-page-controls.js` describes it. */
export interface Control {
  /** The same on each page that has this control. */
  readonly key: string;
  /** The same for controls that differ only in their labels, such as those of the rows of a list. */
  readonly kind: string;
  readonly role: "field" | "option" | "submit" | "link" | "disclosure" | "item" | "button";
  readonly label: string;
  /** The text of an option of a list. */
  readonly choice?: string;
  /** The key of that list. */
  readonly list?: string;
  /** Its page has more controls of this kind than are listed. */
  readonly isLastListed?: boolean;
  /** Its identifier, classes and the like. */
  readonly names: string;
  /** Values of attributes that look like URLs. */
  readonly addresses: readonly string[];
  /** Where a link leads. */
  readonly url?: string | undefined;
  /** Its markup says that it changes something. */
  readonly isWriter?: boolean;
  /** Its markup says that it selects one of several views. */
  readonly isSwitch?: boolean;
  /** A field that shows a list or a calendar when it is pressed. */
  readonly isPicker?: boolean;
  /** A link to its own page, or the number of a day that does not look like a control. */
  readonly isPlain?: boolean;
  /** The form that it submits, or of which it is an option. */
  readonly form?: Form | undefined;
  readonly isInSearch: boolean;
  /** It is in the site's header, footer or navigation. */
  readonly isOfSite: boolean;
}

/** In the order in which they are tried. Each is more likely than the next to leave the page as it was. */
export const PURPOSES = [
  "search",
  "link",
  "zoom-in",
  "zoom-out",
  "play",
  "next",
  "open",
  "show",
  "filter",
  "other",
  "item",
] as const;
export type Purpose = (typeof PURPOSES)[number];

/** Nothing says what such a control does. */
const isUnknown = (purpose: Purpose): boolean => purpose === "other" || purpose === "item";

export const causeOfTrial = (purpose: Purpose): Cause => (isUnknown(purpose) ? "unknown-control" : "known-control");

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
  // In either direction.
  [
    "next",
    /(?:^| )(?:next|nächste[rs]?|suivante?|siguiente|volgende|prev|previous|vorherige[rs]?|précédente?|anterior|vorige)(?= |$)/,
  ],
];
/** Labels and names of controls that reveal something, but do not declare that in their markup. */
const SHOWS =
  /(?:^| )(?:show|view|open|load|more|expand|preview|details?|tabs?|menu|dropdown|accordion|collapse|modal|dialog|gallery|lightbox|pagination|filters?|sort(?:ing)?|layers?|\S*anzeigen|mehr|öffnen|afficher|voir|mostrar|ver)(?= |$)/;
const IMAGE_URL = /\.(?:jpe?g|png|gif|webp|avif)(?:\?|$)/i;
const EMBEDDED: ReadonlySet<Purpose> = new Set(["zoom-in", "zoom-out", "play"]);
/** They would hide what has just been opened, or only take time. */
const USELESS = /^(?:close|dismiss|hide|schließen|fermer|cerrar|copy|print|share|skip|back)(?= |$)|full ?screen/;
/** A longer label is content, such as the heading of a section, and its verbs are not commands. */
const MAX_COMMAND_WORDS = 6;
const MAX_NAME_CHARS = 60;

/** @returns `undefined`: it is left alone */
export function purposeOf(control: Control, { isLoggedIn, isForeign, mayFollow }: ChoiceRules): Purpose | undefined {
  if (
    control.isWriter === true ||
    namesAction(`${commandIn(control.label)} ${control.names} ${control.choice ?? ""}`) ||
    control.addresses.some(isActionUrl)
  )
    return undefined;
  const purpose =
    control.url === undefined ? purposeOfControl(control) : purposeOfLink(control, control.url, mayFollow);
  if (purpose === undefined || (isForeign && !EMBEDDED.has(purpose))) return undefined;
  return isLoggedIn && (purpose === "show" || purpose === "filter" || isUnknown(purpose)) ? undefined : purpose;
}

/** For a control that is left alone: whether that may leave something out. The crawl reports links by itself. */
export function isHeldBack({ role, label, url, isInSearch }: Control): boolean {
  return url === undefined && role !== "field" && !(role === "submit" && isInSearch) && !USELESS.test(wordsOf(label));
}

/**
 * For a control that is held back: whether readers would use it to see more. That is so for a menu, and for one that only
 * a login or the method of its request keeps from being tried, such as "Next page" in a form with `POST`.
 */
export function showsMore(control: Control, rules: ChoiceRules): boolean {
  const isSender = control.role === "submit" || control.isWriter === true;
  const plain = isSender ? ({ ...control, role: "button", isWriter: false, names: "" } as const) : control;
  // The label of a menu, such as "Order", is no command.
  const named = control.choice === undefined ? plain : { ...plain, label: "" };
  const purpose = purposeOf(named, { ...rules, isLoggedIn: false });
  return purpose !== undefined && !(isSender && isUnknown(purpose));
}

/** How reports name a control. */
export const nameOf = ({ label, choice = label, role, kind }: Control): string =>
  choice === ""
    ? `${role === "field" ? "field" : "control"} without a label (${kind.replace(/^.*>|\.(?=#)|#$/g, "")})`
    : `"${String(choice).slice(0, MAX_NAME_CHARS)}"`;

/** Scripts turn a link with such a label into a search dialog. */
const opensSearch = (label: string): boolean => label.length < 30 && SEARCH.test(wordsOf(label).split(" ", 1)[0] ?? "");

/**
 * What a crawl remembers a control by. The link to a site's search may have another address on each page, and on each
 * page another entry of its navigation links to the page itself.
 */
export function identityOf({ key, kind, label, url, names, isPlain, isOfSite }: Control): string {
  if (isPlain === true && isOfSite) return `own page ${kind} ${names}`;
  return url !== undefined && opensSearch(label) ? `${kind} ${label}` : key;
}

function purposeOfLink(
  { label, role }: Control,
  url: string,
  mayFollow: ChoiceRules["mayFollow"],
): Purpose | undefined {
  if (isActionUrl(url) || !URL.canParse(url)) return undefined;
  if (opensSearch(label)) return "search";
  // It opens a dialog or a larger image, and leads somewhere only for browsers without scripts.
  if ((role === "disclosure" && !isActionLabel(label)) || IMAGE_URL.test(url)) return "open";
  return mayFollow(url) ? "link" : undefined;
}

function purposeOfControl({ role, isInSearch, isPicker, form, ...control }: Control): Purpose | undefined {
  const label = wordsOf(commandIn(control.label));
  const words = `${label} ${wordsOf(control.names)}`;
  if (role === "field" && (isInSearch || namesSearchField(words))) return "search";
  if (role === "field") return isPicker === true ? "open" : undefined;
  // Such as "Save as my default". The label of a list only names it, as "Order" does.
  const isCommand = role === "option" && control.choice === undefined && isActionLabel(label);
  if (form !== undefined && !isCommand && onlyReads(form)) return "filter";
  if (role === "submit" || USELESS.test(label)) return undefined;
  return purposeOfButton(role, label, words);
}

function purposeOfButton(role: Control["role"], label: string, words: string): Purpose | undefined {
  if (label.split(" ").length > MAX_COMMAND_WORDS) {
    return role !== "disclosure" && isActionLabel(label) ? undefined : purposeOfOpener(role, "");
  }
  const known = role === "option" ? undefined : PATTERNS.find(([, pattern]) => pattern.test(words))?.[0];
  // Before a video, "watch" is not a subscription.
  const command = known === "play" ? label.replace(/^watch(?= |$)/, "") : label;
  return isActionLabel(command) ? undefined : (known ?? purposeOfOpener(role, words));
}

const namesSearchField = (words: string): boolean => SEARCH.test(words) || SEARCH_FIELD.test(words);

function purposeOfOpener(role: Control["role"], words: string): Purpose {
  if (SEARCH.test(words) && role !== "option") return "search";
  if (role === "disclosure") return "open";
  if (SHOWS.test(words)) return "show";
  return role === "item" ? "item" : "other";
}
