/** The node's public contract. This is the only part of the node that the operator may import. */

export * from "./admin/admin-api.ts";
export { PROBLEM_KINDS, type ProblemCode, type ProblemSummary } from "./admin/archive-problems.ts";
export * from "./admin/backup-requests.ts";
export * from "./admin/browser-pods.ts";
export * from "./admin/fencing.ts";
export * from "./admin/peer-objects.ts";
export * from "./admin/primary-assignment.ts";
export * from "./admin/stop-notice.ts";
export type { UserSetting, UserValues } from "./admin/user-settings.ts";
export * from "./coded-error.ts";
export * from "./collections/bare-minutes.ts";
export { costsOf } from "./collections/collection-costs.ts";
export * from "./collections/collection-rules.ts";
export * from "./collections/custody.ts";
export * from "./collections/exclusions.ts";
export * from "./collections/file-name.ts";
export * from "./collections/lifted-restrictions.ts";
export * from "./collections/replay-path.ts";
export { addressOfSite, parseSite } from "./collections/site-address.ts";
export { PUBLIC_SITE_FIELDS, startUrlOf } from "./collections/site-record.ts";
export * from "./collections/visibility-rule.ts";
export * from "./config/access-token.ts";
export * from "./config/archived-sites-check.ts";
export * from "./config/config-schema.ts";
export * from "./config/exit-codes.ts";
export * from "./config/opensearch.ts";
export * from "./config/other-archive-names.ts";
export * from "./config/outgoing-proxy.ts";
export * from "./config/ports.ts";
export * from "./config/public-url.ts";
export * from "./config/redis-url.ts";
export * from "./config/replay-mode.ts";
export * from "./config/s3-key-names.ts";
export * from "./config/source-and-crawl-checks.ts";
export { isTimeZone, type Scheduled, zoneOf } from "./config/time-zone.ts";
export * from "./config/variables.ts";
export * from "./cryptography/canonical-json.ts";
export * from "./cryptography/domains.ts";
export * from "./cryptography/sealing-keys.ts";
export * from "./cryptography/signature.ts";
export * from "./documents/documents.ts";
export { searchPeersMembers } from "./documents/search-peers.ts";
export * from "./documents/sequenced-documents.ts";
export * from "./documents/settings-document.ts";
export * from "./documents/settings-files.ts";
export * from "./documents/stored-documents.ts";
export * from "./identity/delegation.ts";
export * from "./identity/federation-url.ts";
export * from "./identity/invitation.ts";
export * from "./identity/key-export.ts";
export * from "./identity/moves.ts";
export * from "./identity/node-id.ts";
export * from "./identity/peer-name.ts";
export * from "./identity/recovery.ts";
export * from "./identity/succession.ts";
export { dateProblemText, parseBounds } from "./input/date-input.ts";
export * from "./input/duration-input.ts";
export * from "./input/hash-input.ts";
export * from "./input/host-matcher.ts";
export { decodeLeniently } from "./input/saved-text.ts";
export { advisesJournalRepair, saysCannotFollow, withoutJournalRepair } from "./message-phrases.ts";
export * from "./reports/collections-report.ts";
export * from "./reports/copy-map.ts";
export * from "./reports/crawls-report.ts";
export * from "./reports/federation-reports.ts";
export * from "./reports/groups-report.ts";
export * from "./reports/in-place-status.ts";
export { adoptionCommand } from "./reports/lost-members.ts";
export * from "./reports/mirror-status.ts";
export * from "./reports/transfer-progress.ts";
export * from "./settings/accept-entries.ts";
export * from "./settings/appearance.ts";
export * from "./settings/campaign.ts";
export {
  CAPTURE_OPTIONS,
  type CaptureOption,
  captureOptionsOf,
  fetchesMore,
  namedCaptureOptions,
  type WithCaptureOptions,
} from "./settings/capture-options.ts";
export * from "./settings/collections.ts";
export * from "./settings/crawl-fields.ts";
export * from "./settings/crawl-patterns.ts";
export * from "./settings/crawls.ts";
export { GROUP_LIMITS, type GroupSetting } from "./settings/groups.ts";
export * from "./settings/kinds.ts";
export * from "./settings/mirrors.ts";
export * from "./settings/other-archives.ts";
export * from "./settings/participations.ts";
export * from "./settings/pins.ts";
export { copyCountsOf } from "./settings/policies.ts";
export * from "./settings/relay.ts";
export type { SiteCareSetting, SiteFrequency } from "./settings/site-care.ts";
export type { SiteSetting } from "./settings/sites.ts";
export * from "./settings/sources.ts";
export * from "./settings/translations.ts";
