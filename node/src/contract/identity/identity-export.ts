/** The encrypted export of the identity key, without which a lost owner of mirrored collections cannot be rebuilt. */

/** OpenSSL reads at most 1,023 bytes of a passphrase. */
export const PASSPHRASE_CHARS = { min: 12, max: 255 } as const;

export interface IdentityExportState {
  /** False if the node runs with a delegation only, as in Kubernetes. */
  readonly hasKey: boolean;
  /** When the current key was last exported; RFC 3339. */
  readonly exportedAt: string | undefined;
  /** The archive owns mirrored collections, and its current key has not been exported. */
  readonly isDue: boolean;
}
