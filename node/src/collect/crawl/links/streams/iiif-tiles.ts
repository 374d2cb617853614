/**
 * The requests by which a viewer shows a IIIF image at every zoom level. The Image API allows several spellings of each.
 * These are the ones of OpenSeadragon, which is also inside Mirador and the Universal Viewer. Pure.
 */

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** All numbers are positive integers. */
export interface TiledImage extends Size {
  readonly version: number;
  readonly format: string;
  /** The server has only the tiles and sizes that it declares. */
  readonly isStatic: boolean;
  readonly tiles: readonly (Size & { readonly factors: readonly number[] })[];
  readonly sizes: readonly Size[];
}

interface Level {
  readonly factor: number;
  readonly tile: Size;
  /** Of the whole image at this level. */
  readonly size: Size;
}

/** A map of 30,000 by 30,000 pixels has 18,600 tiles of 256 pixels. */
const MAX_TILES = 25_000;

/** @returns paths below the image's id, from the coarsest level to the last one that fits the limit */
export function imageRequests(image: TiledImage): { readonly paths: readonly string[]; readonly isWhole: boolean } {
  const paths = new Set<string>();
  const add = (request: string) => paths.add(`${request}/0/default.${image.format}`);
  const levels = levelsOf(image);
  // Beside tiles, viewers use only the small sizes, as thumbnails.
  const widest = levels[0]?.tile.width ?? Number.POSITIVE_INFINITY;
  for (const size of image.sizes.filter(({ width }) => width <= widest)) add(`full/${sizeText(image, size)}`);
  let count = 0;
  for (const level of levels) {
    count += Math.ceil(level.size.width / level.tile.width) * Math.ceil(level.size.height / level.tile.height);
    if (count > MAX_TILES) return { paths: [...paths], isWhole: false };
    for (const size of roundingsOf(image, level)) for (const tile of tilesOf(image, { ...level, size })) add(tile);
  }
  if (paths.size === 0) add(`full/${fullSize(image)}`);
  return { paths: [...paths], isWhole: true };
}

function levelsOf(image: TiledImage): readonly Level[] {
  const { width, height, isStatic } = image;
  const side = [1_024, 512, 256].find((one) => one <= Math.min(width, height)) ?? Math.min(width, height);
  const tiles = image.tiles.length > 0 || isStatic ? image.tiles : [{ width: side, height: side, factors: [] }];
  const declared = tiles.flatMap(({ factors }) => factors);
  const halvings =
    declared.length > 0 ? Math.round(Math.log2(Math.max(...declared))) : Math.ceil(Math.log(Math.max(width, height)));
  // Viewers halve the image at each level, even if the server does not list that factor.
  return Array.from({ length: halvings + 1 }, (_, at) => 2 ** (halvings - at)).flatMap((factor) => {
    const tile = tiles.findLast(({ factors }) => factors.includes(factor)) ?? tiles[0];
    return tile ? { factor, tile, size: { width: Math.ceil(width / factor), height: Math.ceil(height / factor) } } : [];
  });
}

/** Older viewers round up, and newer ones take the declared size. Only the tiles at the edges differ. */
function roundingsOf({ sizes }: TiledImage, { size }: Level): readonly Size[] {
  const isRounded = (declared: number, own: number) => declared === own || declared === own - 1;
  const declared = sizes.find(({ width, height }) => isRounded(width, size.width) && isRounded(height, size.height));
  return declared === undefined ? [size] : [size, declared];
}

function* tilesOf(image: TiledImage, { factor, tile, size }: Level): Generator<string, void> {
  for (let top = 0; top < size.height; top += tile.height) {
    for (let left = 0; left < size.width; left += tile.width) {
      const [x, y] = [left * factor, top * factor];
      const width = Math.min(tile.width * factor, image.width - x);
      const height = Math.min(tile.height * factor, image.height - y);
      const region = width === image.width && height === image.height ? "full" : `${x},${y},${width},${height}`;
      const scaled = {
        width: Math.min(tile.width, size.width - left),
        height: Math.min(tile.height, size.height - top),
      };
      yield* tileSizeTexts(image, scaled).map((text) => `${region}/${text}`);
    }
  }
}

function tileSizeTexts(image: TiledImage, size: Size): readonly string[] {
  const isFull = size.width === image.width && (image.version === 2 || size.height === image.height);
  // OpenSeadragon 2.4 also writes `max` for version 2.
  return isFull ? [fullSize(image), ...(image.isStatic ? [] : ["max"])] : [sizeText(image, size)];
}

const fullSize = ({ version }: TiledImage): string => (version === 2 ? "full" : "max");
const sizeText = ({ version }: TiledImage, { width, height }: Size): string =>
  `${width},${version === 2 ? "" : height}`;
