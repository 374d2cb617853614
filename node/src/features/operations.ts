/** The list of operations. Their names, inputs and results are the wire format of the control socket and of the client. */

import { STRICT_SUFFIX } from "../contract/operation-calls.ts";
import { type AnyOperation, type InputOf, type ResultOf, timeoutOf } from "../operations/operation.ts";
import { operationIn } from "../operations/preview.ts";
import { CAMPAIGN_OPERATIONS } from "./collect/campaigns/operations.ts";
import { CHECK_OPERATIONS } from "./collect/checks/operations.ts";
import { ARCHIVE_COPY_OPERATIONS } from "./collect/copy-from-archives/operations.ts";
import { COVERAGE_OPERATIONS } from "./collect/coverage/operations.ts";
import { CRAWL_OPERATIONS } from "./collect/crawls/operations.ts";
import { SESSION_OPERATIONS } from "./collect/crawls/sessions/operations.ts";
import { SITE_CARE_OPERATIONS } from "./collect/sites/care/operations.ts";
import { SITE_RECORD_OPERATIONS } from "./collect/sites/records/operations.ts";
import { SITE_REPORT_OPERATIONS } from "./collect/sites/report/operations.ts";
import { SITE_TABLE_OPERATIONS } from "./collect/sites/table/operations.ts";
import { SOURCE_OPERATIONS } from "./collect/sources/operations.ts";
import { APPEARANCE_OPERATIONS } from "./curate/appearance/operations.ts";
import { COLLECTION_OPERATIONS } from "./curate/collection-settings/operations.ts";
import { HOLLOW_REVISIT_OPERATIONS } from "./curate/files/hollow-revisits/operations.ts";
import { FILE_OPERATIONS } from "./curate/files/operations.ts";
import { TRANSLATION_OPERATIONS } from "./curate/languages/operations.ts";
import { TAG_OPERATIONS } from "./curate/tags/operations.ts";
import { ERASURE_OPERATIONS } from "./curate/takedowns/erasures/operations.ts";
import { WITHDRAWN_PAGE_OPERATIONS } from "./curate/takedowns/pages/operations.ts";
import { TAKEDOWN_RECORD_OPERATIONS } from "./curate/takedowns/records/operations.ts";
import { WITHDRAWAL_REQUEST_OPERATIONS } from "./curate/takedowns/requests/operations.ts";
import { TRASH_OPERATIONS } from "./curate/trash/operations.ts";
import { COPY_OPERATIONS } from "./federate/copies/operations.ts";
import { GROUP_OPERATIONS } from "./federate/groups/operations.ts";
import { HOLDER_OPERATIONS } from "./federate/holders/operations.ts";
import { INVITATION_OPERATIONS } from "./federate/invitations/operations.ts";
import { MIRROR_OPERATIONS } from "./federate/mirrors/operations.ts";
import { OTHER_ARCHIVE_OPERATIONS } from "./federate/other-archives/operations.ts";
import { PEER_OPERATIONS } from "./federate/peers/operations.ts";
import { RELAY_OPERATIONS } from "./federate/relay/operations.ts";
import { POLICY_OPERATIONS } from "./federate/sync-policies/operations.ts";
import { AUDIT_LOG_OPERATIONS } from "./operate/audit-log/operations.ts";
import { BACKUP_OPERATIONS } from "./operate/backups/operations.ts";
import { DECISION_OPERATIONS } from "./operate/decisions/operations.ts";
import { IDENTITY_OPERATIONS } from "./operate/identity/operations.ts";
import { JOURNAL_OPERATIONS } from "./operate/journal/operations.ts";
import { LOGIN_ROLE_OPERATIONS } from "./operate/login/roles/operations.ts";
import { NOTIFICATION_OPERATIONS } from "./operate/notifications/operations.ts";
import { REPLICA_OPERATIONS } from "./operate/replicas/operations.ts";
import { RESTORE_OPERATIONS } from "./operate/restore/operations.ts";
import { UNKNOWN_FILE_OPERATIONS } from "./operate/restore/unknown-files/operations.ts";
import { USER_SETTING_OPERATIONS } from "./operate/settings-export/operations.ts";
import { STATUS_OPERATIONS } from "./operate/status/operations.ts";
import { TOKEN_OPERATIONS } from "./operate/tokens/operations.ts";
import type { FeatureOptions } from "./options.ts";
import { ATTESTATION_OPERATIONS } from "./read/attestations/operations.ts";
import { CITATION_OPERATIONS } from "./read/citations/operations.ts";
import { EXPORT_OPERATIONS } from "./read/exports/operations.ts";
import { OMISSION_OPERATIONS } from "./read/search/omissions/operations.ts";
import { SEARCH_OPERATIONS } from "./read/search/operations.ts";
import { SITE_OPERATIONS } from "./read/site-list/operations.ts";
import { WATCH_OPERATIONS } from "./read/watches/operations.ts";

export const OPERATIONS = {
  ...APPEARANCE_OPERATIONS,
  ...TRANSLATION_OPERATIONS,
  ...ARCHIVE_COPY_OPERATIONS,
  ...AUDIT_LOG_OPERATIONS,
  ...BACKUP_OPERATIONS,
  ...CAMPAIGN_OPERATIONS,
  ...CHECK_OPERATIONS,
  ...CITATION_OPERATIONS,
  ...ATTESTATION_OPERATIONS,
  ...COLLECTION_OPERATIONS,
  ...COPY_OPERATIONS,
  ...COVERAGE_OPERATIONS,
  ...SESSION_OPERATIONS,
  ...CRAWL_OPERATIONS,
  ...DECISION_OPERATIONS,
  ...EXPORT_OPERATIONS,
  ...FILE_OPERATIONS,
  ...HOLLOW_REVISIT_OPERATIONS,
  ...OMISSION_OPERATIONS,
  ...GROUP_OPERATIONS,
  ...HOLDER_OPERATIONS,
  ...IDENTITY_OPERATIONS,
  ...INVITATION_OPERATIONS,
  ...JOURNAL_OPERATIONS,
  ...LOGIN_ROLE_OPERATIONS,
  ...MIRROR_OPERATIONS,
  ...NOTIFICATION_OPERATIONS,
  ...OTHER_ARCHIVE_OPERATIONS,
  ...PEER_OPERATIONS,
  ...POLICY_OPERATIONS,
  ...RELAY_OPERATIONS,
  ...REPLICA_OPERATIONS,
  ...RESTORE_OPERATIONS,
  ...SEARCH_OPERATIONS,
  ...SITE_CARE_OPERATIONS,
  ...SITE_REPORT_OPERATIONS,
  ...SITE_TABLE_OPERATIONS,
  ...SITE_OPERATIONS,
  ...SITE_RECORD_OPERATIONS,
  ...SOURCE_OPERATIONS,
  ...STATUS_OPERATIONS,
  ...TAG_OPERATIONS,
  ...TOKEN_OPERATIONS,
  ...ERASURE_OPERATIONS,
  ...TRASH_OPERATIONS,
  ...UNKNOWN_FILE_OPERATIONS,
  ...USER_SETTING_OPERATIONS,
  ...WATCH_OPERATIONS,
  ...WITHDRAWAL_REQUEST_OPERATIONS,
  ...WITHDRAWN_PAGE_OPERATIONS,
  ...TAKEDOWN_RECORD_OPERATIONS,
} satisfies Readonly<Record<string, AnyOperation<FeatureOptions>>>;

export type OperationName = keyof typeof OPERATIONS;
export type OperationInput<N extends OperationName> = InputOf<(typeof OPERATIONS)[N]>;
export type OperationResult<N extends OperationName> = ResultOf<(typeof OPERATIONS)[N]>;
export type Operations = {
  readonly [N in OperationName]: { readonly input: OperationInput<N>; readonly result: OperationResult<N> };
};
export type Call = <N extends OperationName>(name: N, input: OperationInput<N>) => Promise<OperationResult<N>>;

export function operationNamed(name: string): AnyOperation<FeatureOptions> | undefined {
  return operationIn<FeatureOptions>(OPERATIONS, name);
}

export const timeoutOfNamed = (name: string): number => timeoutOf(operationNamed(name.replace(STRICT_SUFFIX, "")));
