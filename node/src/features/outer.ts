/** The list of outer features. `docs/internals/add-a-feature.md` describes how to add one. */

import { CAMPAIGNS } from "./collect/campaigns/index.ts";
import { CHECKS } from "./collect/checks/index.ts";
import { ARCHIVE_COPIES } from "./collect/copy-from-archives/index.ts";
import { COVERAGE } from "./collect/coverage/index.ts";
import { SOURCES } from "./collect/sources/index.ts";
import type { Feature } from "./feature.ts";
import { GROUPS } from "./federate/groups/index.ts";
import { NOTIFICATIONS } from "./operate/notifications/index.ts";
import { ATTESTATIONS } from "./read/attestations/index.ts";
import { CITATIONS } from "./read/citations/index.ts";
import { EXPORTS } from "./read/exports/index.ts";
import { THUMBNAILS } from "./read/thumbnails/index.ts";
import { WATCHES } from "./read/watches/index.ts";

export const OUTER: readonly Feature[] = [
  GROUPS,
  CAMPAIGNS,
  COVERAGE,
  CHECKS,
  ARCHIVE_COPIES,
  SOURCES,
  NOTIFICATIONS,
  WATCHES,
  THUMBNAILS,
  CITATIONS,
  ATTESTATIONS,
  EXPORTS,
];
