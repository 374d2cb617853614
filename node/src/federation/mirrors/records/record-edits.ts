/** The form of a record in the journal. The rules have chunks of their own, which are written only when they change. */

import { isDeepStrictEqual } from "node:util";
import Type from "typebox";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { HistoryPartSchema } from "../../../protocol/collection-messages.ts";
import {
  type CollectionRef,
  type SignedCollectionRecord,
  SignedCollectionRecordSchema,
  type SignedNotice,
  SignedNoticeSchema,
} from "../../../protocol/collection-record.ts";
import type { DocumentFormat } from "../../documents/document-store.ts";
import type { StoredRecord } from "./interfaces.ts";

export interface KeptRecord extends Pick<StoredRecord, "unconfirmed" | "displaced"> {
  readonly signed: SignedCollectionRecord;
  /** Of a later version that no longer admits this archive. */
  readonly revokedBy?: SignedNotice | undefined;
}

export interface HeldRecord extends StoredRecord, KeptRecord {
  readonly ref: CollectionRef;
  readonly displaced: readonly SignedCollectionRecord[];
}

const Chunks = Type.Array(Type.String());
const isIndex = lazyValidator(
  Type.Object({
    rest: Chunks,
    rules: Chunks,
    displaced: Type.Optional(Chunks),
    revokedBy: Type.Optional(SignedNoticeSchema),
    unconfirmed: Type.Optional(HistoryPartSchema),
  }),
);
const isSigned = lazyValidator(SignedCollectionRecordSchema);

export const RECORD_FORMAT: DocumentFormat<KeptRecord, HeldRecord> = {
  kind: "collection-record",
  write: ({ signed, revokedBy, unconfirmed, displaced = [] }, split) => {
    const { rules, ...record } = signed.record;
    return {
      rest: split({ ...signed, record }),
      rules: split(rules),
      ...(displaced.length > 0 && { displaced: split(displaced) }),
      ...(revokedBy && { revokedBy }),
      ...(unconfirmed && { unconfirmed }),
    };
  },
  chunksIn: (index) => (isIndex(index) ? [...index.rest, ...index.rules, ...(index.displaced ?? [])] : []),
  read: ({ key, index, join }, before) => {
    if (!isIndex(index)) return undefined;
    const rest = join(index.rest) as { readonly record: object };
    const signed = { ...rest, record: { ...rest.record, rules: join(index.rules) } };
    if (!isSigned(signed)) return undefined;
    const { revokedBy, unconfirmed } = index;
    const displaced = index.displaced === undefined ? [] : [join(index.displaced)].flat().filter(isSigned);
    const isSame = before?.signed.sig === signed.sig && before.revokedBy?.sig === revokedBy?.sig;
    if (isSame && isDeepStrictEqual([before.unconfirmed, before.displaced], [unconfirmed, displaced])) return before;
    const [owner = "", collection = ""] = key.split("/");
    return {
      signed,
      revokedBy,
      unconfirmed,
      displaced,
      ref: { owner, collection },
      record: signed.record,
      isRevoked: revokedBy !== undefined,
    };
  },
};
