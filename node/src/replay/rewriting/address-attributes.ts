/** The HTML and SVG attributes that contain URLs, and the kind of resource that each refers to. Pure. */
import type { Purpose } from "../../contract/collections/replay-path.ts";

/** Applies to any element. */
const BY_ATTRIBUTE: Readonly<Record<string, Purpose>> = {
  action: "mp",
  background: "im",
  cite: "mp",
  formaction: "mp",
  href: "mp",
  longdesc: "mp",
  lowsrc: "im",
  poster: "im",
  src: "oe",
  "xlink:href": "mp",
};
export const WITH_ADDRESS: ReadonlySet<string> = new Set(["data", ...Object.keys(BY_ATTRIBUTE)]);
const BY_ELEMENT: ReadonlyMap<string, Readonly<Record<string, Purpose>>> = new Map(
  Object.entries<Readonly<Record<string, Purpose>>>({
    feimage: { href: "im" },
    frame: { src: "if" },
    iframe: { src: "if" },
    image: { href: "im" },
    img: { src: "im" },
    input: { src: "im" },
    object: { data: "oe" },
    script: { href: "js", src: "js" },
    use: { href: "im" },
  }),
);
const BY_RELATION: readonly (readonly [RegExp, Purpose])[] = [
  [/\bstylesheet\b/i, "cs"],
  [/\bicon\b/i, "im"],
  [/\bmodulepreload\b/i, "js"],
  [/\bmanifest\b/i, "oe"],
];
const BY_PRELOAD: Readonly<Record<string, Purpose>> = { image: "im", script: "js", style: "cs", worker: "wkr" };

/** Precedes the name of an attribute that holds the original text of a rewritten one (`in-page-elements.js`). */
export const ORIGINAL_PREFIX = "data-archived-";
/** Attributes with a list of URLs, each followed by a descriptor. */
export const CANDIDATE_LISTS: ReadonlySet<string> = new Set(["imagesrcset", "srcset"]);
/** These would break replay: digests of files that are rewritten, and click tracking. */
export const DROPPED: ReadonlySet<string> = new Set(["attributionsrc", "integrity", "ping"]);

/** Whether the attribute holds a URL on any element. @param attribute - lower case */
export const holdsAddress = (attribute: string): boolean => WITH_ADDRESS.has(attribute);

/**
 * @param attribute - lower case, as the element
 * @param other - the value of another attribute of the element
 */
export function purposeOf(
  element: string,
  attribute: string,
  other: (name: string) => string | undefined,
): Purpose | undefined {
  if (element === "link" && attribute === "href") return linkPurpose(other("rel") ?? "", other("as") ?? "");
  const plain = attribute === "xlink:href" ? "href" : attribute;
  return BY_ELEMENT.get(element)?.[plain] ?? BY_ATTRIBUTE[attribute];
}

function linkPurpose(relation: string, as: string): Purpose {
  if (/\bpreload\b/i.test(relation)) return BY_PRELOAD[as.toLowerCase()] ?? "oe";
  return BY_RELATION.find(([pattern]) => pattern.test(relation))?.[1] ?? "mp";
}
