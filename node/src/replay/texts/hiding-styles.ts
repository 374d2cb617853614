/**
 * Decides whether the declarations of a style hide text, and whether they may undo what another style hides. The search
 * index may take a doubtful style for hidden. A comparison may not, because it would miss a change. Pure.
 */

/** The value of each property that is in force, in lower case. */
type Values = ReadonlyMap<string, string>;

export interface Style {
  readonly values: Values;
  /** Properties that win over those of other styles. Animations do too. */
  readonly forced: readonly string[];
}

/** One way to hide text. */
export interface Hiding {
  readonly hides: (values: Values) => boolean;
  /** The properties that may show the text again. */
  readonly undoneBy: RegExp;
  /** Inner elements inherit it, and can undo it for themselves. */
  readonly isInherited: boolean;
}

const ZERO = /^(?:0+(?:\.0*)?|\.0+)(?:px|r?em|pt|v[wh]|%)?$/;
const FAR = /^-(?:999|\d{4,})(?:px|r?em|pt|%)$/;
const NO_AREA = /^rect\((?:[01](?:px)?[, ]*){4}\)$/;
const PLAIN_COLOUR = /^(?:#(?:[\da-f]{3}){1,2}|white|black|rgb\([\d, ]+\))$/;
const ANIMATION = /^(?:-\w+-)?animation/;
/** Comments, strings and addresses may contain what looks like declarations. An escape may look like their start. */
const LITERALS =
  /\\.|\/\*.*?(?:\*\/|$)|"[^"\\\n]*(?:\\.[^"\\\n]*)*"?|'[^'\\\n]*(?:\\.[^'\\\n]*)*'?|url\((?!\s*["'])[^)]*\)?/gis;
/** Browsers ignore one with another priority. An escape may spell the right one. */
const DECLARATION = /^([^:]*):([^!]*)(?:![ \t\n\f\r]*(important[ \t\n\f\r]*|[a-z]*\\.*))?$/is;
const ESCAPE = /\\(?:([\da-f]{1,6})\s?|(.))/gis;

const is = (values: Values, name: string, pattern: RegExp): boolean => pattern.test(values.get(name) ?? "");
const hasAny = (values: Values, names: RegExp): boolean => [...values.keys()].some((name) => names.test(name));
const hasNoSize = (values: Values, name: string): boolean => is(values, name, ZERO) || values.get(name) === "1px";
const isPlaced = (values: Values): boolean => is(values, "position", /^(?:absolute|fixed)$/);

const hiding = (undoneBy: string, hides: Hiding["hides"], isInherited = false): Hiding => ({
  hides: (values) => hides(values) && !values.has("all") && !hasAny(values, ANIMATION),
  undoneBy: new RegExp(`^(?:-\\w+-)?(?:all$|animation|${undoneBy})`),
  isInherited,
});

export const NOT_DISPLAYED: Hiding = {
  hides: (values) => values.get("display") === "none" && !values.has("all"),
  undoneBy: /^(?:all|display)$/,
  isInherited: false,
};
export const TRANSPARENT = hiding("opacity", (values) => is(values, "opacity", /^(?:0+(?:\.0+)?|\.0+)%?$/));
export const TINY = hiding("font(?:-size)?$", (values) => hasNoSize(values, "font-size") && !values.has("font"), true);

export const HIDINGS: readonly Hiding[] = [
  NOT_DISPLAYED,
  TRANSPARENT,
  TINY,
  hiding("visibility", (values) => is(values, "visibility", /^(?:hidden|collapse)$/), true),
  hiding(
    "position|left|top|inset|margin|transform|translate",
    (values) =>
      isPlaced(values) &&
      (is(values, "left", FAR) || is(values, "top", FAR)) &&
      !hasAny(values, /^(?:inset|margin|padding|transform|translate|right|bottom)/),
  ),
  hiding(
    "position|clip",
    (values) => (isPlaced(values) && is(values, "clip", NO_AREA)) || is(values, "clip-path", /^inset\((?:50|100)%\)$/),
  ),
  // Frames of videos have no height but that of their padding.
  hiding(
    "(?:m..-)?(?:width|height)|overflow|padding|flex",
    (values) =>
      ["width", "height", "max-width", "max-height"].some((name) => hasNoSize(values, name)) &&
      is(values, "overflow", /^(?:hidden|clip)$/) &&
      ![...values].some(([name, value]) => /^(?:padding|min-|flex|overflow-)/.test(name) && !ZERO.test(value)),
  ),
  // Transparent letters may show a gradient or an outline.
  hiding(
    "color|background|text-(?:shadow|stroke|fill)",
    (values) =>
      !hasAny(values, /background-(?:clip|image)|text-(?:shadow|stroke|fill)/) &&
      (values.get("color") === "transparent"
        ? !values.has("background")
        : is(values, "color", PLAIN_COLOUR) &&
          values.get("color") === (values.get("background-color") ?? values.get("background"))),
    true,
  ),
];

export function withoutLiterals(css: string): string {
  return css.replace(LITERALS, (literal) => (literal[0] === "\\" ? literal : literal[0] === "/" ? " " : '""'));
}

export function unescaped(name: string): string {
  return name.replace(ESCAPE, (_all, hex: string | undefined, character: string) =>
    hex === undefined ? character : String.fromCodePoint(Math.min(Number.parseInt(hex, 16), 0x10ffff)),
  );
}

/** Removes only what CSS takes for spaces. Any other makes a declaration invalid. */
export function trimmed(css: string): string {
  const start = css.search(/[^ \t\n\f\r]/);
  return start < 0 ? "" : css.slice(start, start + css.slice(start).search(/(?<![ \t\n\f\r])[ \t\n\f\r]*$/));
}

/** @param declarations - without literals */
export function styleOf(declarations: string): Style {
  const values = new Map<string, string>();
  const important = new Set<string>();
  for (const declaration of declarations.split(";")) {
    const [, property, value = "", priority] = DECLARATION.exec(declaration) ?? [];
    if (property === undefined) continue;
    const name = unescaped(trimmed(property)).toLowerCase();
    if (priority !== undefined) important.add(name);
    if (priority !== undefined || !important.has(name)) values.set(name, trimmed(value).toLowerCase());
  }
  return { values, forced: [...values.keys()].filter((name) => important.has(name) || ANIMATION.test(name)) };
}
