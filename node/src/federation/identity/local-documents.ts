/**
 * The documents of a node without an operator, as its command line edits them. When an edit changes both documents, the
 * order makes sure that an interrupted edit never admits more than intended: the trust document is changed first when
 * access is removed, and last when it is granted.
 */

import { access } from "node:fs/promises";
import {
  type FederationDocument,
  FederationDocumentSchema,
  type PolicyEntry,
  type TrustDocument,
  TrustDocumentSchema,
} from "../../contract/documents.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import {
  dialled,
  forgotten,
  revoked,
  suspended,
  trusted,
  untrusted,
  withoutPolicy,
  withPolicy,
} from "./document-edits.ts";
import { firstFederationDocument, firstTrustDocument } from "./first-documents.ts";
import { DocumentHolder } from "./sequenced-document.ts";

export class LocalDocuments {
  readonly #trust: DocumentHolder<TrustDocument>;
  readonly #federation: DocumentHolder<FederationDocument>;
  readonly #now: () => Date;

  constructor(
    holders: {
      readonly trust: DocumentHolder<TrustDocument>;
      readonly federation: DocumentHolder<FederationDocument>;
    },
    now: () => Date,
  ) {
    this.#trust = holders.trust;
    this.#federation = holders.federation;
    this.#now = now;
  }

  get trust(): TrustDocument | undefined {
    return this.#trust.current;
  }

  get federation(): FederationDocument | undefined {
    return this.#federation.current;
  }

  /** Trusts and dials a peer; also used for approval. @throws {IdentityError} like all edits */
  async addPeer(nodeID: string, endpoints: readonly string[]): Promise<void> {
    await this.#federation.edit(dialled(nodeID, endpoints), this.#now());
    await this.#trust.edit(trusted(nodeID), this.#now());
  }

  async removePeer(nodeID: string): Promise<void> {
    await this.#trust.edit(untrusted(nodeID), this.#now());
    await this.#federation.edit(forgotten(nodeID), this.#now());
  }

  async blockPeer(nodeID: string): Promise<void> {
    await this.#trust.edit(revoked(nodeID), this.#now());
    await this.#federation.edit(suspended(nodeID), this.#now());
  }

  async addPolicy(policy: PolicyEntry): Promise<void> {
    await this.#federation.edit(withPolicy(policy), this.#now());
  }

  async removePolicy(name: string): Promise<void> {
    await this.#federation.edit(withoutPolicy(name), this.#now());
  }
}

/**
 * Opens the documents of a stopped node, creating them if necessary.
 *
 * @param name - of the node, for new documents
 */
export async function openLocalDocuments(dataDir: string, name: string, now: () => Date): Promise<LocalDocuments> {
  const files = dataFiles(dataDir);
  const trust = new DocumentHolder<TrustDocument>(TrustDocumentSchema, files.trust);
  const federation = new DocumentHolder<FederationDocument>(FederationDocumentSchema, files.federation);
  await Promise.all([trust.load(), federation.load()]);
  if (trust.current === undefined) await trust.offer(firstTrustDocument(name, now()));
  if (federation.current === undefined) await federation.offer(firstFederationDocument(name, now()));
  return new LocalDocuments({ trust, federation }, now);
}

/**
 * Whether the documents in a folder are managed externally: the node there has a trust document, but no identity of its
 * own.
 */
export async function hasManagedDocuments(dataDir: string): Promise<boolean> {
  const exists = (file: string) =>
    access(file).then(
      () => true,
      () => false,
    );
  const { trust, keys } = dataFiles(dataDir);
  return (await exists(trust)) && !(await exists(keys));
}
