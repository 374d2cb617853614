/** OpenSeadragon from a CDN, which draws the tiles of a large image from a third host on a canvas. */
import type { Frame } from "playwright-core";
import { htmlPage, INTRODUCTION } from "./handbook.ts";
import { until } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";
import { TILE_PIXELS, terrainTile } from "./terrain.ts";

const HOST = "viewer.openseadragon.example";
const IMAGE_HOST = "images.terrain.example";
const CHARTS = ["north", "south"];
const IMAGE_PIXELS = 4_096;
/** The level of Deep Zoom at which the image is one tile. */
const ONE_TILE_LEVEL = Math.log2(TILE_PIXELS);
const DESCRIPTION = `<Image xmlns="http://schemas.microsoft.com/deepzoom/2008" Format="png" Overlap="0"
 TileSize="${TILE_PIXELS}"><Size Width="${IMAGE_PIXELS}" Height="${IMAGE_PIXELS}"/></Image>`;
const FILES = {
  ...Object.fromEntries(CHARTS.map((name) => [`${IMAGE_HOST}/${name}.xml`, DESCRIPTION])),
  [`${HOST}/index.html`]: htmlPage(
    `<script src="${cdnUrl("openseadragon/build/openseadragon/openseadragon.min.js")}"></script>`,
    `<p>${INTRODUCTION}</p><div id="chart" style="width: 800px; height: 500px"></div>
<script>
var viewer = OpenSeadragon({
  id: "chart", sequenceMode: true, crossOriginPolicy: "Anonymous", autoHideControls: false, drawer: "canvas",
  prefixUrl: "${cdnUrl("openseadragon/build/openseadragon/images/")}",
  tileSources: ${JSON.stringify(CHARTS.map((name) => `https://${IMAGE_HOST}/${name}.xml`))},
});
</script>`,
  ),
};

function tile(path: string): Buffer | undefined {
  const [, name, level, column, row] = /^\/(\w+)_files\/(\d+)\/(\d+)_(\d+)\.png$/.exec(path) ?? [];
  if (name === undefined) return undefined;
  return terrainTile(Number(level) - ONE_TILE_LEVEL, Number(column), Number(row), 3 + 5 * CHARTS.indexOf(name));
}

/** A canvas has no elements to look at, so this asks the viewer what it has drawn. */
const seeLevel = (frame: Frame, chart: number, level: number) =>
  until(
    frame,
    `level ${level} of chart ${chart}`,
    `window.viewer?.currentPage() === ${chart} && viewer.world.getItemAt(0)?.getFullyLoaded() &&
      viewer.world.getItemAt(0).getTilesToDraw().some(({ tile }) => tile.loaded && tile.level === ${level})`,
  );

export const openseadragon = staticSite(
  {
    name: "openseadragon",
    startUrl: `https://${HOST}/`,
    hosts: [HOST, IMAGE_HOST, CDN_HOST],
    pageLimit: 5,
    mainText: INTRODUCTION,
    checkMainContent: (frame) => seeLevel(frame, 0, 9),
    install: () => installWithCdn("openseadragon@6.1.1", FILES),
    actions: [
      {
        name: "zoom in",
        run: async (frame) => {
          await seeLevel(frame, 0, 9);
          await frame.getByTitle("Zoom in").click();
          await seeLevel(frame, 0, 10);
        },
      },
      {
        name: "next image",
        run: async (frame) => {
          await seeLevel(frame, 0, 9);
          await frame.getByTitle("Next page").click();
          await seeLevel(frame, 1, 9);
        },
      },
    ],
  },
  tile,
);
