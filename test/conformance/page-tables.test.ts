/** The tables in the protocol reference match what this program accepts. */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { TSchema } from "typebox";
import { describe, expect, test } from "vitest";
import { PlacementSchema } from "../../node/src/contract/collections/placement.ts";
import { CapabilitySchema } from "../../node/src/contract/config/config-schema.ts";
import { DOMAINS } from "../../node/src/contract/cryptography/domains.ts";
import { DelegationSchema } from "../../node/src/contract/identity/delegation.ts";
import { InvitationSchema } from "../../node/src/contract/identity/invitation.ts";
import { SignedRecoverySchema } from "../../node/src/contract/identity/recovery.ts";
import { SignedSuccessionSchema } from "../../node/src/contract/identity/succession.ts";
import {
  AttestationRequestSchema,
  AttestationResponseSchema,
  SignedAttestationSchema,
} from "../../node/src/protocol/attestation.ts";
import { AuditFindingsSchema, AuditRequestSchema } from "../../node/src/protocol/audit.ts";
import { AvailabilitySchema } from "../../node/src/protocol/availability.ts";
import { CaptureListQuery, CaptureListSchema } from "../../node/src/protocol/capture-messages.ts";
import { AdoptionSchema } from "../../node/src/protocol/collection-adoption.ts";
import { SignedHandoverSchema } from "../../node/src/protocol/collection-handover.ts";
import { OffersSchema, RecordResponseSchema } from "../../node/src/protocol/collection-messages.ts";
import { SignedCollectionRecordSchema } from "../../node/src/protocol/collection-record.ts";
import {
  CollectionRefSchema,
  CopyListsResponseSchema,
  VerificationSchema,
} from "../../node/src/protocol/copy-lists.ts";
import {
  FileSourceSchema,
  WithheldRequestSchema,
  WithheldResponseSchema,
} from "../../node/src/protocol/copy-sources.ts";
import { CoverageRequestSchema, CoverageResponseSchema } from "../../node/src/protocol/coverage-messages.ts";
import { WaitResponseSchema } from "../../node/src/protocol/document-messages.ts";
import { FileIndexPageSchema, IndexedCaptureSchema } from "../../node/src/protocol/file-index.ts";
import { OriginalsRequestSchema, SelectRequestSchema } from "../../node/src/protocol/file-selection.ts";
import { SignedGroupListSchema } from "../../node/src/protocol/group-list.ts";
import { MemberStatusSchema } from "../../node/src/protocol/group-status.ts";
import {
  AcceptedSchema,
  DocumentHandshakeSchema,
  FirstResponseSchema,
  FirstRoundSchema,
  PresentedCertificateSchema,
  SessionSchema,
} from "../../node/src/protocol/handshake.ts";
import { InventorySchema } from "../../node/src/protocol/inventory.ts";
import { InvitationRequestSchema, InvitationResponseSchema } from "../../node/src/protocol/invitation-messages.ts";
import { ASFP_FEATURES } from "../../node/src/protocol/limits.ts";
import { PeerRecordSchema } from "../../node/src/protocol/peer-record.ts";
import { PeersPageSchema, PeersPushSchema } from "../../node/src/protocol/peers-page.ts";
import { SignedPieceListSchema } from "../../node/src/protocol/piece-list.ts";
import { ProfileSchema } from "../../node/src/protocol/profile.ts";
import {
  IndexPageSchema,
  IndexRequestSchema,
  LookupHeadSchema,
  VersionLineSchema,
} from "../../node/src/protocol/read-messages.ts";
import { SignedReceiptSchema } from "../../node/src/protocol/receipt.ts";
import { SignedRevocationSchema } from "../../node/src/protocol/revocation.ts";
import {
  FeaturesSchema,
  LevelSchema,
  SearchFiltersSchema,
  SearchRequestSchema,
  SearchResponseSchema,
  SearchResultSchema,
  StatsSchema,
} from "../../node/src/protocol/search-messages.ts";
import { SharedCrawlSchema } from "../../node/src/protocol/shared-crawl.ts";
import { SignedSuspicionSchema } from "../../node/src/protocol/suspicion.ts";
import {
  ChangeSchema,
  ChangesResponseSchema,
  CollectionsResponseSchema,
  StopNoticeSchema,
  SyncRequestSchema,
} from "../../node/src/protocol/sync-messages.ts";
import { SignedWithdrawalRequestSchema } from "../../node/src/protocol/withdrawal-request.ts";
import { PROBLEMS } from "../../node/src/web/responses/problem.ts";

const FOLDER = resolve(import.meta.dirname, "../../docs/reference/protocol");

/** By the name in the comment before the table. */
const MESSAGES: Readonly<Record<string, TSchema>> = {
  "file index": FileIndexPageSchema,
  "indexed capture": IndexedCaptureSchema,
  delegation: DelegationSchema.properties.delegation,
  record: PeerRecordSchema,
  succession: SignedSuccessionSchema.properties.succession,
  recovery: SignedRecoverySchema.properties.recovery,
  revocation: SignedRevocationSchema.properties.revocation,
  "first round": FirstRoundSchema,
  "first answer": FirstResponseSchema,
  accepted: AcceptedSchema,
  session: SessionSchema,
  "short form": DocumentHandshakeSchema,
  certificate: PresentedCertificateSchema,
  invitation: InvitationSchema,
  "invitation request": InvitationRequestSchema,
  "invitation answer": InvitationResponseSchema,
  "peer list": PeersPageSchema,
  push: PeersPushSchema,
  suspicion: SignedSuspicionSchema.properties.suspicion,
  collections: CollectionsResponseSchema,
  changes: ChangesResponseSchema,
  change: ChangeSchema,
  offer: SyncRequestSchema,
  selection: SelectRequestSchema,
  originals: OriginalsRequestSchema,
  "stop notice": StopNoticeSchema,
  "file source": FileSourceSchema,
  "withheld request": WithheldRequestSchema,
  "withheld response": WithheldResponseSchema,
  "piece list": SignedPieceListSchema,
  availability: AvailabilitySchema,
  audit: AuditRequestSchema,
  "audit findings": AuditFindingsSchema,
  "copy reference": CollectionRefSchema,
  "copy list": CopyListsResponseSchema.properties.collections.items.anyOf[0],
  verification: VerificationSchema,
  receipt: SignedReceiptSchema.properties.receipt,
  "search request": SearchRequestSchema,
  "search filters": SearchFiltersSchema,
  "search answer": SearchResponseSchema,
  "search result": SearchResultSchema,
  summary: ProfileSchema,
  inventory: InventorySchema.properties.collections.items,
  level: LevelSchema,
  features: FeaturesSchema,
  statistics: StatsSchema,
  "capture query": CaptureListQuery,
  capture: CaptureListSchema.properties.captures.items,
  "collection record": SignedCollectionRecordSchema.properties.record,
  "record response": RecordResponseSchema,
  "collection offer": OffersSchema.properties.offers.items,
  "wait response": WaitResponseSchema,
  "group list": SignedGroupListSchema.properties.list,
  "member status": MemberStatusSchema,
  placement: PlacementSchema,
  adoption: AdoptionSchema,
  handover: SignedHandoverSchema.properties.handover,
  "look-up": LookupHeadSchema,
  content: LookupHeadSchema.properties.content,
  "index request": IndexRequestSchema,
  "index page": IndexPageSchema,
  "index row": IndexPageSchema.properties.rows.items,
  version: VersionLineSchema,
  "coverage request": CoverageRequestSchema,
  "site coverage": CoverageResponseSchema.properties.sites.items,
  "attestation request": AttestationRequestSchema,
  "attestation response": AttestationResponseSchema,
  attestation: SignedAttestationSchema.properties.attestation,
  crawl: SharedCrawlSchema,
  "withdrawal request": SignedWithdrawalRequestSchema.properties.request,
};

interface Schema {
  readonly type?: string;
  readonly anyOf?: readonly Schema[];
  readonly const?: unknown;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly pattern?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly minimum?: number;
  readonly maximum?: number;
}

/** Cells of the rows of a table, without its header. */
function rowsBehind(text: string, from: number): readonly (readonly string[])[] {
  const lines = text.slice(text.indexOf("|", from)).split("\n");
  const end = lines.findIndex((line) => !line.startsWith("|"));
  return lines.slice(2, end < 0 ? undefined : end).map((line) =>
    line
      .slice(1, -1)
      .split(" | ")
      .map((cell) => cell.trim()),
  );
}

function pageOf(name: string): string {
  return readFileSync(join(FOLDER, `${name}.md`), "utf8");
}

function tableOf(page: string, heading: string): readonly (readonly string[])[] {
  const text = pageOf(page);
  return rowsBehind(text, text.indexOf(`\n## ${heading}\n`));
}

const codeIn = (cell = ""): readonly string[] => Array.from(cell.matchAll(/`([^`]+)`/g), ([, code = ""]) => code);

/** How tables write the limits of a value: `1 to 16`, `to 16`, `from 1`. A minimum length of 0 is omitted. */
function rangeOf(least = 0, most = Number.MAX_SAFE_INTEGER): string {
  if (most === Number.MAX_SAFE_INTEGER) return least === 0 ? "" : `from ${least}`;
  return `${least === 0 ? "" : `${least} `}to ${most.toLocaleString("en")}`;
}

/** The expected table entry for the type of a member. */
function typeOf({ type, items, ...limits }: Schema): string {
  if (type === "array") {
    const length = rangeOf(limits.minItems, limits.maxItems).replace(/^to /, "");
    const of = items?.type === "string" ? typeOf(items) : "";
    return `array, ${length}${of === "" ? "" : `, of ${of}`}`;
  }
  if (type === "string" && limits.maxLength !== undefined) {
    return `string, ${rangeOf(limits.minLength, limits.maxLength).replace(/^to /, "")}`;
  }
  return type === "integer" || type === "number" ? rangeOf(limits.minimum, limits.maximum) : "";
}

const tables = readdirSync(FOLDER)
  .map((file) => pageOf(basename(file, ".md")))
  .flatMap((text) =>
    Array.from(text.matchAll(/<!-- fields of (.+?) -->/g), ({ 1: name = "", index }) => ({
      name,
      rows: rowsBehind(text, index),
    })),
  );

test("each message has one table", () => {
  expect(tables.map(({ name }) => name).toSorted()).toEqual(Object.keys(MESSAGES).toSorted());
});

describe.each(tables)("$name", ({ name, rows }) => {
  const { properties = {}, required = [] } = MESSAGES[name] as Schema;
  const told = rows.flatMap(([names, type = ""]) => codeIn(names).map((member) => ({ member, type })));

  test("has all members", () => {
    expect(told.map(({ member }) => member).toSorted()).toEqual(Object.keys(properties).toSorted());
  });

  test.each(told)("$member: $type", ({ member, type }) => {
    const schema = properties[member] ?? {};
    expect({ member, isOptional: type.includes("optional") }).toEqual({
      member,
      isOptional: !required.includes(member),
    });
    expect(type).toContain(typeOf(schema));
  });
});

test("domains", () => {
  const told = tableOf("identity", "Signatures").map(([domain]) => (codeIn(domain)[0] ?? "").replace("\\n", "\n"));
  expect(told.toSorted()).toEqual(Object.values(DOMAINS).toSorted());
});

test("features", () => {
  expect(tableOf("compatibility", "Features").flatMap(([name]) => codeIn(name))).toEqual(ASFP_FEATURES);
});

test("capabilities", () => {
  const known = CapabilitySchema.anyOf.map((capability) => capability.const);
  expect(
    tableOf("compatibility", "Capabilities")
      .flatMap(([name]) => codeIn(name))
      .toSorted(),
  ).toEqual(known.toSorted());
});

test("error codes", () => {
  const told = tableOf("errors", "Codes").map(([code, status, retryable]) => [
    codeIn(code)[0],
    Number(status),
    retryable,
  ]);
  const known = Object.entries(PROBLEMS).map(([code, { status, retryable }]) => [
    code,
    status,
    retryable ? "yes" : "no",
  ]);
  for (const row of told) expect(known).toContainEqual(row);
});
