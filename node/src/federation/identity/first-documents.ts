/** The initial trust and federation documents of an unconfigured node, which has no peers and admits none. */

import type { FederationDocument, TrustDocument } from "../../contract/documents/documents.ts";
import { documentDigest } from "../../contract/documents/sequenced-documents.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";

const NAME_LENGTH = 63;

export function firstTrustDocument(node: string, now: Date, mode: TrustDocument["mode"] = "Private"): TrustDocument {
  const content = {
    node: node.slice(0, NAME_LENGTH),
    mode,
    require: "Key",
    entries: [],
    revoked: [],
  } as const;
  return {
    sequence: 1,
    issuedAt: wholeSeconds(now),
    ...content,
    entries: [],
    revoked: [],
    digest: documentDigest(content),
  };
}

export function firstFederationDocument(node: string, now: Date): FederationDocument {
  const content = { node: node.slice(0, NAME_LENGTH), peers: [], policies: [] };
  return { sequence: 1, issuedAt: wholeSeconds(now), ...content, digest: documentDigest(content) };
}
