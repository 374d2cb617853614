/** The sites of the fidelity bench. */

import { dashJs } from "./dash-js.ts";
import { datasette } from "./datasette.ts";
import { docsify } from "./docsify.ts";
import { docusaurus } from "./docusaurus.ts";
import { doxygen } from "./doxygen.ts";
import { gitea } from "./gitea.ts";
import { jupyterlite } from "./jupyterlite.ts";
import { leaflet } from "./leaflet.ts";
import { mdbook } from "./mdbook.ts";
import { mediawiki } from "./mediawiki.ts";
import { mkdocsMaterial } from "./mkdocs-material.ts";
import { next } from "./next.ts";
import { openseadragon } from "./openseadragon.ts";
import { pdfViewer } from "./pdf-viewer.ts";
import { reveal } from "./reveal.ts";
import { rustdoc } from "./rustdoc.ts";
import { shoelace } from "./shoelace.ts";
import type { Site } from "./site.ts";
import { sphinx } from "./sphinx.ts";
import { sveltekit } from "./sveltekit.ts";
import { swaggerUi } from "./swagger-ui.ts";
import { videoJs } from "./video-js.ts";
import { vitepress } from "./vitepress.ts";

export const SITES: readonly Site[] = [
  sphinx,
  mkdocsMaterial,
  mdbook,
  rustdoc,
  swaggerUi,
  docsify,
  reveal,
  leaflet,
  pdfViewer,
  videoJs,
  datasette,
  mediawiki,
  gitea,
  next,
  sveltekit,
  docusaurus,
  jupyterlite,
  vitepress,
  shoelace,
  dashJs,
  doxygen,
  openseadragon,
];
