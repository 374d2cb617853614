/** Tiles of an endless landscape with contour lines, for maps and zoomable images. */
import { pngImage } from "../../../testkit/samples/png-image.ts";

export const TILE_PIXELS = 256;

/** @param contours - how many contour lines one hill has */
export function terrainTile(zoom: number, column: number, row: number, contours = 3): Buffer {
  const pixels = Buffer.alloc(TILE_PIXELS ** 2);
  const scale = 60 / (TILE_PIXELS * 2 ** zoom);
  for (let index = 0; index < pixels.length; index++) {
    const x = (column * TILE_PIXELS + (index % TILE_PIXELS)) * scale;
    const y = (row * TILE_PIXELS + Math.floor(index / TILE_PIXELS)) * scale;
    const height = Math.sin(x + Math.sin(y * 1.3)) + Math.cos(y * 0.8 + x * 0.4);
    pixels[index] = 140 + (Math.round(height * contours) * 50) / contours;
  }
  return pngImage(TILE_PIXELS, TILE_PIXELS, pixels);
}
