/** The sites of the fidelity bench. */

import { datasette } from "./datasette.ts";
import { docsify } from "./docsify.ts";
import { gitea } from "./gitea.ts";
import { leaflet } from "./leaflet.ts";
import { mdbook } from "./mdbook.ts";
import { mediawiki } from "./mediawiki.ts";
import { mkdocsMaterial } from "./mkdocs-material.ts";
import { next } from "./next.ts";
import { pdfViewer } from "./pdf-viewer.ts";
import { reveal } from "./reveal.ts";
import { rustdoc } from "./rustdoc.ts";
import type { Site } from "./site.ts";
import { sphinx } from "./sphinx.ts";
import { sveltekit } from "./sveltekit.ts";
import { swaggerUi } from "./swagger-ui.ts";
import { videoJs } from "./video-js.ts";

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
];
