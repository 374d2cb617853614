/** The list of the routes of features. `docs/internals/add-a-page.md` describes how to add one. */

import { addOperationRoutes } from "../web/operation-routes.ts";
import { addForms } from "../web/requests/forms.ts";
import { crawlPageRoutes } from "./collect/crawls/routes.ts";
import { sessionPageRoutes } from "./collect/crawls/sessions/routes.ts";
import { urlListRoutes } from "./collect/crawls/url-lists-api.ts";
import { siteReportRoutes } from "./collect/sites/report/api.ts";
import { siteReportPageRoutes } from "./collect/sites/report/routes.ts";
import { siteExportRoutes } from "./collect/sites/table/api.ts";
import { siteImportRoutes } from "./collect/sites/table/import-routes.ts";
import { siteTableRoutes } from "./collect/sites/table/routes.ts";
import { uploadRoutes } from "./collect/uploads/api.ts";
import { uploadPageRoutes } from "./collect/uploads/routes.ts";
import { partialUploadRoutes } from "./collect/uploads/tus-api.ts";
import { logoRoutes } from "./curate/appearance/logo-routes.ts";
import { appearancePageRoutes } from "./curate/appearance/routes.ts";
import { custodyRoutes } from "./curate/collection-settings/custody-routes.ts";
import { collectionDeletionRoutes } from "./curate/collection-settings/delete-routes.ts";
import { collectionImageFormRoutes, collectionImageRoutes } from "./curate/collection-settings/image-routes.ts";
import { collectionListRoutes } from "./curate/collection-settings/list-routes.ts";
import { publicNameRoutes } from "./curate/collection-settings/public-name-routes.ts";
import { collectionSettingsRoutes } from "./curate/collection-settings/routes.ts";
import { warcRoutes } from "./curate/files/api.ts";
import { damagedFileRoutes } from "./curate/files/damaged-api.ts";
import { wasapiRoutes } from "./curate/files/wasapi-api.ts";
import { translationRoutes } from "./curate/languages/routes.ts";
import { languageRoutes } from "./curate/languages/switch-routes.ts";
import { tagPageRoutes } from "./curate/tags/routes.ts";
import { withdrawPageRoutes } from "./curate/takedowns/files/routes.ts";
import { withdrawnPageRoutes } from "./curate/takedowns/pages/api.ts";
import { withdrawnPagesRoutes } from "./curate/takedowns/pages/routes.ts";
import { takedownRecordRoutes } from "./curate/takedowns/records/routes.ts";
import { withdrawalRequestPageRoutes } from "./curate/takedowns/requests/routes.ts";
import { trashRoutes } from "./curate/trash/routes.ts";
import type { Routes } from "./feature.ts";
import { copyRoutes } from "./federate/copies/api.ts";
import { copyPageRoutes } from "./federate/copies/routes.ts";
import { holderPageRoutes } from "./federate/holders/routes.ts";
import { connectedRoutes } from "./federate/invitations/connected-routes.ts";
import { invitationPageRoutes } from "./federate/invitations/routes.ts";
import { mirrorOfferRoutes } from "./federate/mirrors/offer-routes.ts";
import { mirrorRoutes } from "./federate/mirrors/routes.ts";
import { otherArchivePageRoutes } from "./federate/other-archives/routes.ts";
import { peerRoutes } from "./federate/peers/routes.ts";
import { relayPageRoutes } from "./federate/relay/routes.ts";
import { policyRoutes } from "./federate/sync-policies/routes.ts";
import { changePageRoutes } from "./operate/audit-log/routes.ts";
import { decisionRoutes } from "./operate/decisions/routes.ts";
import { identityPageRoutes } from "./operate/identity/routes.ts";
import { loginRolePageRoutes } from "./operate/login/roles/routes.ts";
import { loginRoutes } from "./operate/login/routes.ts";
import { restorePageRoutes } from "./operate/restore/routes.ts";
import { unknownFileRoutes } from "./operate/restore/unknown-files/routes.ts";
import { managePageRoutes } from "./operate/staff-home/routes.ts";
import { statePageRoutes } from "./operate/status/routes.ts";
import { tokenPageRoutes } from "./operate/tokens/routes.ts";
import { OPERATIONS } from "./operations.ts";
import type { FeatureOptions } from "./options.ts";
import { OUTER } from "./outer.ts";
import { cdxRoutes } from "./read/cdx/api.ts";
import { homeRoutes } from "./read/collection-pages/home-routes.ts";
import { collectionPageRoutes } from "./read/collection-pages/routes.ts";
import { compareRoutes } from "./read/compare/api.ts";
import { comparePageRoutes } from "./read/compare/routes.ts";
import { capturePageRoutes } from "./read/replay/routes.ts";
import { searchRoutes } from "./read/search/api.ts";
import { resultsFilesRoutes } from "./read/search/download-routes.ts";
import { resultsRoutes } from "./read/search/routes.ts";
import { siteListRoutes } from "./read/site-list/api.ts";
import { siteListPageRoutes } from "./read/site-list/routes.ts";
import { chartRoutes } from "./read/statistics/routes.ts";

/** Routes for browsers, whose bodies are forms. The navigation shows their cards in this order. */
const pageRoutes = async (): Promise<readonly Routes[]> => [
  managePageRoutes,
  uploadPageRoutes,
  crawlPageRoutes,
  sessionPageRoutes,
  collectionListRoutes,
  collectionSettingsRoutes,
  custodyRoutes,
  publicNameRoutes,
  holderPageRoutes,
  collectionDeletionRoutes,
  collectionImageRoutes,
  collectionImageFormRoutes,
  copyPageRoutes,
  peerRoutes,
  invitationPageRoutes,
  connectedRoutes,
  otherArchivePageRoutes,
  mirrorRoutes,
  mirrorOfferRoutes,
  policyRoutes,
  statePageRoutes,
  decisionRoutes,
  withdrawPageRoutes,
  trashRoutes,
  withdrawnPagesRoutes,
  takedownRecordRoutes,
  withdrawalRequestPageRoutes,
  appearancePageRoutes,
  translationRoutes,
  logoRoutes,
  ...(await outerRoutes("pages")),
  changePageRoutes,
  loginRolePageRoutes,
  tokenPageRoutes,
  identityPageRoutes,
  relayPageRoutes,
  restorePageRoutes,
  unknownFileRoutes,
  loginRoutes,
  languageRoutes,
  homeRoutes,
  collectionPageRoutes,
  siteReportPageRoutes,
  siteTableRoutes,
  siteImportRoutes,
  siteListPageRoutes,
  tagPageRoutes,
  resultsRoutes,
  resultsFilesRoutes,
  chartRoutes,
  comparePageRoutes,
  capturePageRoutes,
];

/** Routes for programs. */
const apiRoutes = async (): Promise<readonly Routes[]> => [
  uploadRoutes,
  damagedFileRoutes,
  warcRoutes,
  withdrawnPageRoutes,
  partialUploadRoutes,
  copyRoutes,
  urlListRoutes,
  siteReportRoutes,
  siteExportRoutes,
  siteListRoutes,
  searchRoutes,
  cdxRoutes,
  compareRoutes,
  wasapiRoutes,
  ...(await outerRoutes("apis")),
];

async function outerRoutes(kind: "pages" | "apis"): Promise<readonly Routes[]> {
  return (await Promise.all(OUTER.map(async (feature) => (await feature[kind]?.()) ?? []))).flat();
}

export const featureRoutes: Routes = async (app, options) => {
  addOperationRoutes<FeatureOptions>(app, options, OPERATIONS);
  for (const routes of await apiRoutes()) await app.register(routes, options);
  await app.register(async (pages) => {
    addForms(pages, options.logins);
    for (const routes of await pageRoutes()) await pages.register(routes, options);
  });
};
