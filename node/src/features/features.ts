/** The list of features. Its order means nothing. `docs/internals/add-a-feature.md` describes how to add one. */

import { CAMPAIGNS } from "./collect/campaigns/index.ts";
import { CHECKS } from "./collect/checks/index.ts";
import { ARCHIVE_COPIES } from "./collect/copy-from-archives/index.ts";
import { COVERAGE } from "./collect/coverage/index.ts";
import { CRAWLS } from "./collect/crawls/index.ts";
import { SITES } from "./collect/sites/index.ts";
import { SOURCES } from "./collect/sources/index.ts";
import { TRIALS } from "./collect/trials/index.ts";
import { UPLOADS } from "./collect/uploads/index.ts";
import { APPEARANCE } from "./curate/appearance/index.ts";
import { COLLECTION_SETTINGS } from "./curate/collection-settings/index.ts";
import { FILES } from "./curate/files/index.ts";
import { LANGUAGES } from "./curate/languages/index.ts";
import { TAGS } from "./curate/tags/index.ts";
import { TAKEDOWNS } from "./curate/takedowns/index.ts";
import { TRASH } from "./curate/trash/index.ts";
import { COPIES } from "./federate/copies/index.ts";
import { GROUPS } from "./federate/groups/index.ts";
import { HOLDERS } from "./federate/holders/index.ts";
import { INVITATIONS } from "./federate/invitations/index.ts";
import { MIRRORS } from "./federate/mirrors/index.ts";
import { OTHER_ARCHIVES } from "./federate/other-archives/index.ts";
import { PEERS } from "./federate/peers/index.ts";
import { RELAY } from "./federate/relay/index.ts";
import { SYNC_POLICIES } from "./federate/sync-policies/index.ts";
import { AUDIT_LOG } from "./operate/audit-log/index.ts";
import { BACKUPS } from "./operate/backups/index.ts";
import { DECISIONS } from "./operate/decisions/index.ts";
import { IDENTITY } from "./operate/identity/index.ts";
import { JOURNAL } from "./operate/journal/index.ts";
import { LOGIN } from "./operate/login/index.ts";
import { NOTIFICATIONS } from "./operate/notifications/index.ts";
import { REPLICAS } from "./operate/replicas/index.ts";
import { RESTORE } from "./operate/restore/index.ts";
import { SETTINGS_EXPORT } from "./operate/settings-export/index.ts";
import { STAFF_HOME } from "./operate/staff-home/index.ts";
import { STATUS } from "./operate/status/index.ts";
import { TOKENS } from "./operate/tokens/index.ts";
import { ATTESTATIONS } from "./read/attestations/index.ts";
import { CDX } from "./read/cdx/index.ts";
import { CITATIONS } from "./read/citations/index.ts";
import { COLLECTION_PAGES } from "./read/collection-pages/index.ts";
import { COMPARE } from "./read/compare/index.ts";
import { EXPORTS } from "./read/exports/index.ts";
import { MEMENTO } from "./read/memento/index.ts";
import { REPLAY } from "./read/replay/index.ts";
import { SEARCH } from "./read/search/index.ts";
import { SITE_LIST } from "./read/site-list/index.ts";
import { STATISTICS } from "./read/statistics/index.ts";
import { THUMBNAILS } from "./read/thumbnails/index.ts";
import { WATCHES } from "./read/watches/index.ts";

export const FEATURES = [
  ATTESTATIONS,
  CDX,
  CITATIONS,
  COLLECTION_PAGES,
  COMPARE,
  EXPORTS,
  MEMENTO,
  REPLAY,
  SEARCH,
  SITE_LIST,
  STATISTICS,
  THUMBNAILS,
  WATCHES,
  CAMPAIGNS,
  CHECKS,
  ARCHIVE_COPIES,
  COVERAGE,
  CRAWLS,
  SITES,
  SOURCES,
  TRIALS,
  UPLOADS,
  APPEARANCE,
  COLLECTION_SETTINGS,
  FILES,
  LANGUAGES,
  TAGS,
  TAKEDOWNS,
  TRASH,
  COPIES,
  GROUPS,
  HOLDERS,
  INVITATIONS,
  MIRRORS,
  OTHER_ARCHIVES,
  PEERS,
  RELAY,
  SYNC_POLICIES,
  AUDIT_LOG,
  BACKUPS,
  DECISIONS,
  IDENTITY,
  JOURNAL,
  LOGIN,
  NOTIFICATIONS,
  REPLICAS,
  RESTORE,
  SETTINGS_EXPORT,
  STAFF_HOME,
  STATUS,
  TOKENS,
] as const;
