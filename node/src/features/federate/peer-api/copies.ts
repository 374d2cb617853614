/**
 * The routes by which archives rely on each other's copies: `POST /audit` proves that a file is here, `GET /audit`
 * returns the results of this node's audits of the caller, and `POST /blob/{hash}/retain` promises to keep a file. All
 * are below `/api/v1/federation`.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import {
  AUDIT,
  type AuditFindings,
  AuditFindingsSchema,
  AuditRequestSchema,
  AuditResponseSchema,
  auditDigest,
} from "../../../protocol/audit.ts";
import { RetainRequestSchema, type SignedReceipt, SignedReceiptSchema } from "../../../protocol/receipt.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { Hash, ProblemReplies } from "../../../web/responses/schemas.ts";
import { type BlobAccess, heldBlob, readableBlob } from "./blob.ts";
import { requireStore, type SyncRoutesOptions } from "./sync-options.ts";

export interface CopiesService {
  /** The audit results of a peer. */
  findings(peer: string): AuditFindings;
  /** @returns `undefined` if the file is not here, or is about to be deleted */
  retain(hash: string, peer: string, days: number): Promise<SignedReceipt | undefined>;
}

export interface CopiesRoutesOptions extends BlobAccess, Pick<SyncRoutesOptions, "callerOf" | "contents" | "hasStore"> {
  readonly keeping: CopiesService;
  /** Monotonic clock. */
  readonly monotonicMs: () => number;
}

/** An audit reads 256 KiB at most. */
const AUDITS = { perSecond: 1, burst: 10 };
/** Untrusted peers share one rate limit, so that creating many keys gains nothing. */
const UNTRUSTED = "untrusted";
const RETAINS = { perSecond: 20, burst: 200 };
const Params = Type.Object({ hash: Hash });

export const keptCopiesRoutes: FastifyPluginAsyncTypebox<CopiesRoutesOptions> = async (app, options) => {
  const { keeping, monotonicMs } = options;
  requireStore(app, options);
  const audits = new TokenBuckets(AUDITS, monotonicMs);
  const retains = new TokenBuckets(RETAINS, monotonicMs);
  app.post(
    `${FEDERATION_PATH}${AUDIT.path}`,
    {
      config: { role: "peer", runsOn: "primary", isFenced: false },
      bodyLimit: AUDIT.responseBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Prove that a file is here, by a digest of some of its bytes",
        description:
          "SHA-256 of `asfp-v1/audit` and a line feed, the nonce, the file's hash, and the bytes of all ranges.",
        body: AuditRequestSchema,
        response: { 200: AuditResponseSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = asPeer(options.callerOf(request));
      checkRate(audits, isKnownOrMember(caller) ? caller.nodeId : UNTRUSTED);
      const { hash, ranges } = request.body;
      // The digests of short ranges reveal their bytes.
      const { collection, blob } = await readableBlob(request, hash, caller, options);
      if (ranges.some(({ offset, length }) => offset + length > blob.size)) {
        throw new HttpProblem("range-invalid", `the file has ${blob.size} bytes`);
      }
      const signal = requestSignal(request);
      const digest = await auditDigest(request.body, (range) =>
        options.contents.read(collection, hash, range, signal, { isUncached: true }),
      );
      return { digest: digest ?? notHeld() };
    },
  );
  app.get(
    `${FEDERATION_PATH}${AUDIT.path}`,
    {
      config: { role: "peer", runsOn: "primary" },
      schema: {
        summary: "Results of this node's audits of the caller",
        response: { 200: AuditFindingsSchema, ...ProblemReplies },
      },
    },
    (request) => keeping.findings(asPeer(options.callerOf(request)).nodeId),
  );
  app.post(
    `${FEDERATION_PATH}/blob/:hash/retain`,
    {
      config: { role: "trusted-peer", runsOn: "primary" },
      bodyLimit: AUDIT.responseBytes,
      schema: {
        summary: "Promise the caller to keep a file; for trusted peers",
        params: Params,
        body: RetainRequestSchema,
        response: { 200: SignedReceiptSchema, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = asPeer(options.callerOf(request));
      checkRate(retains, caller.nodeId);
      const { hash } = request.params;
      if ((await heldBlob(request, hash, caller, options)) === undefined) notHeld();
      return (await keeping.retain(hash, caller.nodeId, request.body.until_days)) ?? notHeld();
    },
  );
};

function checkRate(rates: TokenBuckets, caller: string): void {
  const retryAfterMs = rates.take(caller);
  if (retryAfterMs > 0) throw new HttpProblem("rate-limited", "too many requests of this kind", { retryAfterMs });
}

function notHeld(): never {
  throw new HttpProblem("blob-unknown", "no collection that you may copy keeps this file");
}
