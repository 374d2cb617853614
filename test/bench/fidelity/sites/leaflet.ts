/** A Leaflet map from a CDN, with two layers from a tile server and markers from a GeoJSON file. */
import type { Frame } from "playwright-core";
import { htmlPage, INTRODUCTION } from "./handbook.ts";
import { button, see, seeImages } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";
import { terrainTile } from "./terrain.ts";

const HOST = "map.leaflet.example";
const TILE_HOST = "tiles.terrain.example";
const POPUP = "Eddystone, first lit in 1698";
const FILES = {
  [`${HOST}/lights.json`]: JSON.stringify({
    type: "Feature",
    properties: { name: POPUP },
    geometry: { type: "Point", coordinates: [-4.27, 50.18] },
  }),
  [`${HOST}/index.html`]: htmlPage(
    `<link rel="stylesheet" href="${cdnUrl("leaflet/dist/leaflet.css")}">
<script src="${cdnUrl("leaflet/dist/leaflet.js")}"></script>`,
    `<p>${INTRODUCTION}</p><div id="map" style="width: 900px; height: 520px"></div>
<script>
const layer = (name) => L.tileLayer("https://${TILE_HOST}/" + name + "-{z}/{x}/{y}.png", { maxZoom: 12 });
const layers = { Relief: layer("relief"), Depths: layer("depths") };
const map = L.map("map", { center: [50, -4], zoom: 5, layers: [layers.Relief] });
L.control.layers(layers).addTo(map);
fetch("lights.json").then((response) => response.json()).then((lights) =>
  L.geoJSON(lights).bindPopup((marker) => marker.feature.properties.name).addTo(map));
</script>`,
  ),
};

function tile(path: string): Buffer | undefined {
  const [, layer, zoom, column, row] = /^\/(relief|depths)-(\d+)\/(\d+)\/(\d+)\.png$/.exec(path) ?? [];
  return layer === undefined
    ? undefined
    : terrainTile(Number(zoom), Number(column), Number(row), layer === "relief" ? 3 : 8);
}

const seeTiles = (frame: Frame, level: string) => seeImages(frame, `img.leaflet-tile[src*="/${level}/"]`);

export const leaflet = staticSite(
  {
    name: "leaflet",
    startUrl: `https://${HOST}/`,
    hosts: [HOST, TILE_HOST, CDN_HOST],
    pageLimit: 5,
    mainText: INTRODUCTION,
    checkMainContent: (frame) => seeTiles(frame, "relief-5"),
    install: () => installWithCdn("leaflet@1.9.4", FILES),
    actions: [
      {
        name: "zoom in",
        run: async (frame) => {
          await button(frame, "Zoom in").click();
          await seeTiles(frame, "relief-6");
        },
      },
      {
        name: "open a marker",
        run: async (frame) => {
          await seeImages(frame, "img.leaflet-marker-icon");
          await button(frame, "Marker").click();
          await see(frame, POPUP);
        },
      },
      {
        name: "change the layer",
        run: async (frame) => {
          // The list opens under the pointer, and covers the button.
          await frame.locator(".leaflet-control-layers").hover();
          await frame.getByLabel("Depths").check();
          await seeTiles(frame, "depths-5");
        },
      },
    ],
  },
  tile,
);
