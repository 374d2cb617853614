/** The documents that this process issued to a node, as the controllers pass them around. */

/** A sequenced document, with the fields that the status needs. */
export interface Document {
  readonly sequence: number;
  readonly digest: string;
  readonly text: string;
  /** `text` as it is kept in a Secret or ConfigMap. */
  readonly stored: string;
  /** Set on the object, so that the next process knows what was issued. */
  readonly annotation: string;
}

export interface IssuedSettings extends Document {
  readonly hasCredentials: boolean;
  /** Base64, by SHA-256. */
  readonly seedLists: ReadonlyMap<string, string>;
}

export interface Documents {
  /** Members by node id. */
  readonly trust: Document & { readonly entries: number; readonly members: Members; readonly revoked: Revocations };
  /** Members by UID of the SyncPolicy. */
  readonly federation: Document & { readonly members: Members };
  readonly configText: string;
  /** What a pod with this configuration file reports. */
  readonly configDigest: string;
  /** The first invalid value. The two documents are valid without it, but the configuration must not be applied. */
  readonly problem?: DocumentProblem | undefined;
}

export interface DocumentProblem {
  readonly document: string;
  /** JSON pointer. */
  readonly path: string;
  readonly problem: string;
}

/** For each revoked node id, a sequence from which every document revokes it. */
export type Revocations = ReadonlyMap<string, number>;

/** `sequence` 0: the document had it when this process began. */
export interface Member {
  readonly content: string;
  readonly sequence: number;
}

export type Members = ReadonlyMap<string, Member>;

export interface MembersInput {
  /** By key; the content is compared as JSON. */
  readonly members: readonly (readonly [key: string, content: object])[];
  /** Members of the previous document that this process issued. */
  readonly before: Members | undefined;
  readonly sequence: number;
  /** This process gave the document its sequence number; otherwise an earlier process did. */
  readonly isNew: boolean;
}

export function membersSince({ members, before, sequence, isNew }: MembersInput): Members {
  return new Map(
    members.map(([key, value]) => {
      const content = JSON.stringify(value);
      const known = before?.get(key);
      if (known?.content === content) return [key, known];
      return [key, { content, sequence: before !== undefined || isNew ? sequence : 0 }];
    }),
  );
}
