/** Finds the files that IIIF documents declare: the images of a manifest, and the tiles of an image. Pure. */
import { imageRequests, type Size, type TiledImage } from "./iiif-tiles.ts";
import { StreamLinks } from "./stream-links.ts";

type Json = Readonly<Record<string, unknown>>;

/** Entries of `tiles`, `scaleFactors` and `sizes`. */
const MAX_LEVELS = 32;
const MAX_ID_CHARS = 1_900;
const MAX_NESTING = 16;
/** The members that lead to what a viewer shows. Others lead to further works, or to downloads. */
const PARTS = [
  "thumbnail",
  "logo",
  "sequences",
  "canvases",
  "images",
  "resource",
  "default",
  "item",
  "items",
  "body",
  "source",
  "full",
];

/** @param head - the beginning of the body. Some servers write `@context` last, or escape slashes */
export const isIiif = (url: string, head: string): boolean =>
  /^\s*\{/.test(head) && (/iiif\.io\\?\/api\\?\/(?:image|presentation)/.test(head) || url.endsWith("/info.json"));

/** Versions 2 and 3 of the Image API and the Presentation API. Collections are not followed. */
export function readIiif(text: string, url: string): StreamLinks["result"] {
  const links = new StreamLinks();
  const document = parsed(text);
  const version = /iiif\.io\/api\/image\/([23])\//.exec(textOf(document["@context"]))?.[1];
  if (/^(?:sc:)?Manifest$/.test(typeOf(document))) addParts(document, url, links, 0);
  else if (version !== undefined) addTiles(imageOf(document, Number(version)), idOf(document), url, links);
  return links.result;
}

function addTiles(image: TiledImage | undefined, id: string | undefined, url: string, links: StreamLinks): void {
  if (image === undefined || id === undefined) {
    links.leaveOut();
    return;
  }
  const { paths, isWhole } = imageRequests(image);
  if (!isWhole) links.leaveOut();
  for (const path of paths) if (links.step()) links.add(`${id}/${path}`, url);
}

function addParts(part: Json, url: string, links: StreamLinks, nesting: number, member = ""): void {
  if (nesting > MAX_NESTING || !links.step()) return;
  const services = objectsOf(part["service"])
    .filter(isImageService)
    .flatMap((service) => idOf(service) ?? []);
  for (const id of services) links.add(`${id.replace(/\/$/, "")}/info.json`, url);
  // A viewer shows the tiles of a leaf instead of its whole file.
  const isShown = services.length === 0 && /^(?:dctypes:)?(?:Image|Sound|Video)$/.test(typeOf(part));
  if (isShown || member === "thumbnail" || member === "logo") links.add(idOf(part), url);
  for (const name of PARTS) for (const inner of objectsOf(part[name])) addParts(inner, url, links, nesting + 1, name);
}

const isImageService = (service: Json): boolean =>
  typeOf(service).startsWith("ImageService") ||
  ["@context", "profile"].some((name) => textOf(service[name]).includes("iiif.io/api/image/"));

function imageOf(info: Json, version: number): TiledImage | undefined {
  const [size] = sizeOf(info);
  const first = (name: string) => objectsOf(info[name]).slice(0, MAX_LEVELS);
  const tiles = first("tiles").flatMap((tile) => {
    const factors = listOf(tile["scaleFactors"]).slice(0, MAX_LEVELS).filter(isCount);
    return sizeOf({ ...tile, height: tile["height"] ?? tile["width"] }).map((one) => ({ ...one, factors }));
  });
  if (size === undefined || tiles.length < first("tiles").length) return undefined;
  const format = /\b(?:jpe?g|png|webp|avif)\b/.exec(textOf(info["preferredFormats"]))?.[0] ?? "jpg";
  const isStatic = textOf(info["profile"]).includes("level0");
  return { ...size, version, format, isStatic, tiles, sizes: first("sizes").flatMap(sizeOf) };
}

function parsed(text: string): Json {
  try {
    return objectsOf(JSON.parse(text))[0] ?? {};
  } catch {
    return {};
  }
}

const isCount = (value: unknown): value is number =>
  Number.isInteger(value) && Number(value) > 0 && Number(value) < 2 ** 31;
const sizeOf = ({ width, height }: Json): readonly Size[] =>
  isCount(width) && isCount(height) ? [{ width, height }] : [];
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [value]);
const textOf = (value: unknown): string =>
  listOf(value)
    .filter((one) => typeof one === "string")
    .join(" ");
const typeOf = (part: Json): string => textOf(part["type"] ?? part["@type"]);

/** In JSON-LD, a single value stands for a list, and a URL for an object. */
const objectsOf = (value: unknown): readonly Json[] =>
  listOf(value).flatMap<Json>((one) => {
    if (typeof one === "string") return { id: one };
    return typeof one === "object" && one !== null && !Array.isArray(one) ? (one as Json) : [];
  });

function idOf(part: Json): string | undefined {
  const id = part["@id"] ?? part["id"];
  return typeof id === "string" && id.length <= MAX_ID_CHARS ? id : undefined;
}
