import { expect, test } from "vitest";
import { sniffedFormat } from "../references.ts";
import { readIiif } from "./iiif.ts";

const ID = "https://example.org/leaf";
const info = (version: number, more: object = {}) => ({
  "@context": `http://iiif.io/api/image/${version}/context.json`,
  [version === 2 ? "@id" : "id"]: ID,
  ...{ width: 701, height: 301, tiles: [{ width: 512, scaleFactors: [1, 2] }], ...more },
});
const read = (document: object) => readIiif(JSON.stringify(document), `${ID}/info.json`);
const sizes = [{ width: 350, height: 150 }];

test.each([
  ["version 2", info(2), "full/351, 0,0,512,301/512, 512,0,189,301/189,"],
  ["version 3", info(3), "full/351,151 0,0,512,301/512,301 512,0,189,301/189,301"],
  ["sizes that are rounded down", info(2, { sizes }), "full/350, full/351, 0,0,512,301/512, 512,0,189,301/189,"],
  ["one tile", info(3, { width: 400 }), "full/200,151 full/max"],
  ["only sizes", info(3, { tiles: undefined, profile: "level0", sizes }), "full/350,150"],
])("the tiles of an image with %s", (_name, document, requests) => {
  const embedded = requests.split(" ").map((request) => `${ID}/${request}/0/default.jpg`);
  expect(read(document)).toEqual({ embedded, omissions: [] });
});

test.each([
  { width: 2e9, height: 2e9 },
  { width: 1e300 },
  { height: -1 },
  { tiles: [{ width: 0, scaleFactors: [1] }] },
  { tiles: [{ width: 1, scaleFactors: [0, 1, 1e99] }] },
  { id: { toString: 1 } },
])("an image with %j is reported, and queues nothing", (more) => {
  expect(read(info(3, more))).toMatchObject({ embedded: [], omissions: [{ kind: "stream" }] });
});

test("an image with too many tiles keeps its coarse levels", () => {
  const { embedded, omissions } = read(
    info(3, { width: 2 ** 20, height: 2 ** 20, tiles: [{ width: 256, scaleFactors: [4_096] }] }),
  );
  expect(embedded).toHaveLength((4 ** 8 - 1) / 3);
  expect(omissions).toMatchObject([{ kind: "stream" }]);
});

test("a manifest leads to its images, but not to other works", () => {
  const resource = {
    "@id": "/whole.jpg",
    "@type": "dctypes:Image",
    service: { "@id": ID, profile: "http://iiif.io/api/image/2/level1.json" },
  };
  const second = {
    "@type": "sc:Manifest",
    sequences: [{ canvases: [{ thumbnail: `${ID}.jpg`, images: [{ resource }] }] }],
  };
  const body = [
    { id: `${ID}.jpg`, type: "Image" },
    { type: "Image", service: [{ id: ID, type: "ImageService3" }, null] },
  ];
  const third = {
    type: "Manifest",
    partOf: [{ id: "/all" }],
    items: [{ id: "/canvas", items: [{ items: [{ body }] }] }],
  };
  for (const manifest of [second, third]) expect(read(manifest).embedded).toEqual([`${ID}.jpg`, `${ID}/info.json`]);
  expect(read({ type: "Collection", items: [third] }).embedded).toEqual([]);
  const head = String.raw`{"@context":"http:\/\/iiif.io\/api\/presentation\/2\/context.json"`;
  expect(sniffedFormat(`${ID}/manifest.json`, "application/ld+json", head)).toBe("iiif");
});
