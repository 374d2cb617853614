/** The admin API of `contract/admin/admin-api.ts`: status and reports with ETag, documents. */
import { createHash } from "node:crypto";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply, FastifyRequest } from "fastify";
import Type, { type TSchema } from "typebox";
import {
  ADMIN_PATHS,
  type AdminDeparture,
  AdminDepartureSchema,
  type AdminStatus,
  AdminStatusSchema,
  SeedListSchema,
} from "../../../contract/admin/admin-api.ts";
import {
  type ConfirmationRequest,
  ConfirmationRequestSchema,
  type ConfirmationResponse,
  ConfirmationResponseSchema,
} from "../../../contract/admin/fencing.ts";
import {
  type StopQuestion,
  StopQuestionSchema,
  type StopResponse,
  StopResponseSchema,
} from "../../../contract/admin/stop-notice.ts";
import { DOCUMENT_NAMES, DOCUMENTS, type DocumentName } from "../../../contract/documents/sequenced-documents.ts";
import { type AdminCollections, AdminCollectionsSchema } from "../../../contract/reports/collections-report.ts";
import { type AdminCrawls, AdminCrawlsSchema } from "../../../contract/reports/crawls-report.ts";
import {
  type AdminDiscoveries,
  AdminDiscoveriesSchema,
  type AdminPeers,
  AdminPeersSchema,
  type AdminPolicies,
  AdminPoliciesSchema,
} from "../../../contract/reports/federation-reports.ts";
import { type AdminGroups, AdminGroupsSchema } from "../../../contract/reports/groups-report.ts";

/** A report that is the same object as before has not changed, and is not hashed again. */
export interface AdminReports {
  readonly peers: () => AdminPeers;
  readonly policies: () => AdminPolicies;
  readonly discoveries: () => AdminDiscoveries;
}

interface SettingsDelivery {
  /** @throws {IdentityError} */
  readonly offer: (document: unknown) => Promise<void>;
  readonly addSeedList: (content: Uint8Array) => Promise<void>;
}

export interface AdminRoutesOptions {
  readonly status: () => AdminStatus;
  /** The part of the status that has to be read from the archive. Never rejects. */
  readonly storedStatus?: () => Promise<Partial<AdminStatus>>;
  /** @throws {IdentityError} */
  readonly offer: (name: DocumentName, document: unknown) => Promise<void>;
  /** Absent if the node takes no settings document. */
  readonly settings?: SettingsDelivery | undefined;
  readonly reports: AdminReports;
  /** Absent on read replicas. */
  readonly collections?: () => Promise<AdminCollections>;
  /** Absent on read replicas. */
  readonly crawls?: () => Promise<AdminCrawls>;
  /** Absent on read replicas. */
  readonly groups?: () => Promise<AdminGroups>;
  /** Absent on read replicas. */
  readonly confirm?: ((request: ConfirmationRequest) => ConfirmationResponse) | undefined;
  /** Responds when the process is told to stop, or after a while. */
  readonly awaitStop?: ((question: StopQuestion) => Promise<StopResponse>) | undefined;
  /** Notifies peers that the node is leaving. */
  readonly depart: () => Promise<AdminDeparture>;
}

const REPORT_SCHEMAS: Readonly<Record<keyof AdminReports, TSchema>> = {
  peers: AdminPeersSchema,
  policies: AdminPoliciesSchema,
  discoveries: AdminDiscoveriesSchema,
};

const PRIMARY_SCHEMAS = { collections: AdminCollectionsSchema, crawls: AdminCrawlsSchema, groups: AdminGroupsSchema };

const OPERATOR = { role: "operator", runsOn: "any" } as const;

export const adminRoutes: FastifyPluginAsyncTypebox<AdminRoutesOptions> = async (app, options) => {
  app.get(
    ADMIN_PATHS.status,
    { config: OPERATOR, schema: { response: { 200: AdminStatusSchema, 304: Type.Null() } } },
    async (request, reply) =>
      sendWithETag(request, reply, { ...(await options.storedStatus?.()), ...options.status() }),
  );

  for (const name of Object.keys(REPORT_SCHEMAS) as (keyof AdminReports)[]) {
    app.get(
      ADMIN_PATHS[name],
      { config: OPERATOR, schema: { response: { 200: REPORT_SCHEMAS[name], 304: Type.Null() } } },
      async (request, reply) => sendWithETag(request, reply, options.reports[name]()),
    );
  }

  for (const name of ["collections", "crawls", "groups"] as const) {
    const report = options[name];
    if (report === undefined) continue;
    app.get(
      ADMIN_PATHS[name],
      { config: OPERATOR, schema: { response: { 200: PRIMARY_SCHEMAS[name], 304: Type.Null() } } },
      async (request, reply) => sendWithETag(request, reply, await report()),
    );
  }

  app.post(ADMIN_PATHS.departure, { config: OPERATOR, schema: { response: { 200: AdminDepartureSchema } } }, () =>
    options.depart(),
  );

  const { confirm } = options;
  if (confirm !== undefined) {
    const schema = { body: ConfirmationRequestSchema, response: { 200: ConfirmationResponseSchema } };
    app.post(ADMIN_PATHS.confirmation, { config: OPERATOR, schema }, async (request) => confirm(request.body));
  }

  const { awaitStop } = options;
  if (awaitStop !== undefined) {
    const schema = { body: StopQuestionSchema, response: { 200: StopResponseSchema } };
    app.post(ADMIN_PATHS.stopNotice, { config: OPERATOR, schema }, (request) => awaitStop(request.body));
  }

  for (const name of DOCUMENT_NAMES) {
    app.put(DOCUMENTS[name].adminPath, { config: OPERATOR, bodyLimit: DOCUMENT_LIMIT_BYTES }, async (request) => {
      await options.offer(name, request.body);
      return options.status()[name];
    });
  }

  const { settings } = options;
  if (settings === undefined) return;
  app.put(ADMIN_PATHS.settings, { config: OPERATOR, bodyLimit: DOCUMENT_LIMIT_BYTES }, async (request) => {
    await settings.offer(request.body);
    return options.status().settings?.document;
  });
  app.put(
    ADMIN_PATHS.seedLists,
    { config: OPERATOR, bodyLimit: DOCUMENT_LIMIT_BYTES, schema: { body: SeedListSchema } },
    async (request) => {
      await settings.addSeedList(Buffer.from(request.body.base64, "base64"));
      return options.status().settings?.document;
    },
  );
};

/** Enough for a few thousand peers, each named by many policies. */
const DOCUMENT_LIMIT_BYTES = 64 * 2 ** 20;

const etags = new WeakMap<object, string>();

function sendWithETag(request: FastifyRequest, reply: FastifyReply, report: object): FastifyReply {
  const etag = etags.get(report) ?? `"${createHash("sha256").update(JSON.stringify(report)).digest("base64url")}"`;
  etags.set(report, etag);
  reply.header("etag", etag);
  if (request.headers["if-none-match"] === etag) return reply.code(304).send(null);
  return reply.send(report);
}
