/**
 * Signing domains of ASFP. The domain is prepended to the canonical bytes that are signed, so that a signature made for
 * one purpose cannot be reused for another.
 */
export const DOMAINS = {
  delegation: "asfp-v1/delegation\n",
  peerRecord: "asfp-v1/peer-record\n",
  /** The responder of a handshake proves its key over transcript 1. */
  handshakeAnswer: "asfp-v1/handshake-answer\n",
  /** The initiator proves its key over transcript 2. */
  handshakeProof: "asfp-v1/handshake-proof\n",
  suspicion: "asfp-v1/suspicion\n",
  succession: "asfp-v1/succession\n",
  recovery: "asfp-v1/recovery\n",
  /** Binds the key of a certificate to the node that serves it. */
  certificate: "asfp-v1/certificate\n",
  revocation: "asfp-v1/revocation\n",
  /** Digests of the pieces of a stored file. */
  pieceList: "asfp-v1/piece-list\n",
  /** A node promises to keep a file. */
  receipt: "asfp-v1/receipt\n",
  /** A report about the copies of a collection. */
  copyReport: "asfp-v1/copy-report\n",
  /** A node says what one of its captures contains, and since when it has had it. */
  attestation: "asfp-v1/attestation\n",
  /** A key that signs WACZ files belongs to the node. */
  packageKey: "asfp-v1/package-key\n",
  /** A node asks a peer to withdraw something. */
  withdrawalRequest: "asfp-v1/withdrawal-request\n",
  /** The owner of a collection describes it for its mirrors. */
  collectionRecord: "asfp-v1/collection-record\n",
  /** The same for a contributor that may not hold the collection. */
  collectionExcerpt: "asfp-v1/collection-excerpt\n",
  /** The owner of a collection names the only archives that may still hold it. */
  collectionNotice: "asfp-v1/collection-notice\n",
  /** The owner of a collection signs it over to another archive. */
  collectionHandover: "asfp-v1/collection-handover\n",
  /** The owner of a campaign defines it for its participants. */
  campaign: "asfp-v1/campaign\n",
  /** The owner of a campaign names the only archives that may still take part. */
  campaignNotice: "asfp-v1/campaign-notice\n",
  /** A member of a campaign says what it is doing. */
  campaignStatus: "asfp-v1/campaign-status\n",
  /** A member of a campaign adds entries to its log of a run. */
  campaignBatch: "asfp-v1/campaign-batch\n",
  /** The coordinator of a group lists its members. */
  groupList: "asfp-v1/group-list\n",
  /** The same for a former member, which learns only that it is no longer listed. */
  groupNotice: "asfp-v1/group-notice\n",
  /** The role of a group's coordinator passes to another node. */
  groupTerm: "asfp-v1/group-term\n",
  /** A removed owner asks a member what it has adopted, and the member responds. */
  adoptionInquiry: "asfp-v1/adoption-inquiry\n",
} as const;
export type Domain = (typeof DOMAINS)[keyof typeof DOMAINS];
