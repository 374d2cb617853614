/** Swagger UI from a CDN. The description is on the API's host, and has its schemas in a second file. */
import { CHAPTERS, htmlPage, INTRODUCTION, TITLE } from "./handbook.ts";
import { see, visible } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";

const HOST = "developer.swagger.example";
const API_HOST = "api.swagger.example";
const STATION = {
  type: "object",
  properties: { heightInMetres: { type: "integer", description: "Above high water" } },
};
const RESPONSE = {
  description: "Found",
  content: { "application/json": { schema: { $ref: "schemas.json#/Station" } } },
};
const PATHS = CHAPTERS.map(
  ({ slug, title, lead }) =>
    [`/${slug}`, { get: { summary: `List ${title}`, description: lead, responses: { 200: RESPONSE } } }] as const,
);
const FILES = {
  [`${API_HOST}/openapi.json`]: JSON.stringify({
    openapi: "3.0.3",
    info: { title: TITLE, description: INTRODUCTION, version: "1" },
    paths: Object.fromEntries(PATHS),
    components: { schemas: { Lamp: { type: "object", properties: { candela: { type: "number" } } } } },
  }),
  [`${API_HOST}/schemas.json`]: JSON.stringify({ Station: STATION }),
  [`${HOST}/index.html`]: htmlPage(
    `<link rel="stylesheet" href="${cdnUrl("swagger-ui-dist/swagger-ui.css")}">`,
    `<div id="api"></div><script src="${cdnUrl("swagger-ui-dist/swagger-ui-bundle.js")}" crossorigin></script>
<script>SwaggerUIBundle({ url: "https://${API_HOST}/openapi.json", dom_id: "#api", deepLinking: true });</script>`,
  ),
};

export const swaggerUi = staticSite({
  name: "swagger-ui",
  startUrl: `https://${HOST}/`,
  hosts: [HOST, API_HOST, CDN_HOST],
  pageLimit: 8,
  mainText: INTRODUCTION,
  install: () => installWithCdn("swagger-ui-dist@5.35.0", FILES),
  actions: [
    {
      name: "open an operation",
      run: async (frame) => {
        await visible(frame.getByText("List Optics")).click();
        await see(frame, "heightInMetres");
      },
    },
    {
      name: "open a schema",
      run: async (frame) => {
        await visible(frame.locator(".models").getByText("Lamp")).click();
        await see(frame, "candela");
      },
    },
  ],
});
