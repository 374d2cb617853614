/** Signature checks shared by all nodes of a simulation. Without sharing they take nearly all of its time. */

import type { GossipParts } from "../../node/src/federation/gossip/gossip-parts.ts";
import { type CheckedRecord, checkPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { isSuspicionSigned, type SignedSuspicion } from "../../node/src/protocol/suspicion.ts";

/** Each statement is checked when the first node receives it; the others would get the same result. */
export function checksForAll(): Pick<GossipParts, "checkRecord" | "isSuspicionSigned"> {
  const records = new WeakMap<object, { readonly sig: unknown; readonly checked: CheckedRecord }>();
  const suspicions = new WeakMap<SignedSuspicion, boolean>();
  return {
    checkRecord: (value, nowMs) => {
      const { record, sig } = value as { readonly record: object; readonly sig: unknown };
      const before = records.get(record);
      if (before !== undefined && before.sig === sig) return before.checked;
      const checked = checkPeerRecord(value, nowMs);
      records.set(record, { sig, checked });
      return checked;
    },
    isSuspicionSigned: (signed, serviceKey) => {
      const isSigned = suspicions.get(signed) ?? isSuspicionSigned(signed, serviceKey);
      suspicions.set(signed, isSigned);
      return isSigned;
    },
  };
}
