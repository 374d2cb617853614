/**
 * Detects hidden elements by their names and attributes alone. Pages hide words to attract searches, but also hide
 * sections that a script expands later. Such words are therefore searchable, but do not add to the score and are not
 * used for phrases or snippets. Style sheets are not read. Pure.
 */

/** Longer styles hold data, such as pictures. */
const STYLE_CHARS = 2_000;

const ZERO = "(?:0+(?:\\.0*)?|\\.0+)(?:[a-z]+|%)?";
/** Pages use one pixel where a size of zero would be detected. */
const NO_SIZE = `(?:${ZERO}|1px)`;
/** Each matches a whole declaration of a style without spaces. */
const HIDING = [
  "display:none",
  "visibility:(?:hidden|collapse)",
  `opacity:${ZERO}`,
  `font-size:${NO_SIZE}`,
  "(?:left|right|top|bottom|text-indent):-(?:999|\\d{4})[^;]*",
  "clip:rect\\((?:0|1px)[^;]*",
  "clip-path:inset\\((?:50|100)%\\)",
  "color:transparent",
];
const HIDES = new RegExp(`;(?:${HIDING.join("|")})(?=;)`);
const HAS_NO_SIZE = new RegExp(`;(?:max-)?(?:width|height):${NO_SIZE}(?=;)`);
const CUTS_OFF = /;overflow(?:-[xy])?:(?:hidden|clip)(?=;)/;
const COLOUR = /;color:([^;]+)/;
const BACKGROUND = /;background(?:-color)?:([^;]+)/;

/** A style as `;name:value;name:value;` without spaces, comments and `!important`. */
function declarations(style: string): string {
  const [first = "", ...others] = style.slice(0, STYLE_CHARS).split("/*");
  const afterComments = others.map((part) => part.split("*/").slice(1).join("*/"));
  const bare = [first, ...afterComments].join("");
  return `;${bare.toLowerCase().replace(/\s+|!important/g, "")};`;
}

function isHiddenByStyle(style: string): boolean {
  const declared = declarations(style);
  if (HIDES.test(declared) || (HAS_NO_SIZE.test(declared) && CUTS_OFF.test(declared))) return true;
  const colour = COLOUR.exec(declared)?.[1];
  return colour !== undefined && colour === BACKGROUND.exec(declared)?.[1];
}

/**
 * Whether an element's content is hidden.
 *
 * @param name - lower case
 */
export function isConcealed(name: string, attributes: Readonly<Record<string, string>>): boolean {
  // Many pages hide the whole document until their scripts have run.
  if (name === "html" || name === "body") return false;
  if (name === "dialog" && attributes["open"] === undefined) return true;
  const { hidden, style } = attributes;
  // With `until-found`, browsers search the text and unfold it.
  if (hidden !== undefined && hidden.toLowerCase() !== "until-found") return true;
  return style !== undefined && isHiddenByStyle(style);
}
