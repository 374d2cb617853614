/**
 * Encrypts the index position that a response covered, so that the next page continues the same list. The position is a
 * document count that includes hidden documents. If clients could read or choose it, it would reveal how much is
 * archived that they may not see.
 */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";

const CIPHER = "aes-256-gcm";
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const POSITION_BYTES = 6;

export interface Snapshot {
  readonly position: number;
  /** Whether texts were being read again. The matches and their order can then change before that position. */
  readonly isRenewing: boolean;
}

/** Decrypts only its own snapshots: the key is never stored. */
export class SnapshotSeal {
  readonly #random: (bytes: number) => Buffer;
  readonly #key: Buffer;

  constructor(random: (bytes: number) => Buffer = randomBytes) {
    this.#random = random;
    this.#key = random(KEY_BYTES);
  }

  /**
   * The same position gives a different value each time, so clients cannot see whether anything was archived meanwhile.
   */
  seal({ position, isRenewing }: Snapshot): string {
    const nonce = this.#random(NONCE_BYTES);
    const cipher = createCipheriv(CIPHER, this.#key, nonce, { authTagLength: TAG_BYTES });
    const bytes = Buffer.alloc(POSITION_BYTES);
    bytes.writeUIntBE(2 * position + Number(isRenewing), 0, POSITION_BYTES);
    const sealed = Buffer.concat([cipher.update(bytes), cipher.final()]);
    return Buffer.concat([nonce, sealed, cipher.getAuthTag()]).toString("base64url");
  }

  /** `undefined` for what was not sealed here, such as a snapshot from before a restart. */
  open(snapshot: string): Snapshot | undefined {
    const bytes = Buffer.from(snapshot, "base64url");
    if (bytes.length !== NONCE_BYTES + POSITION_BYTES + TAG_BYTES) return undefined;
    const decipher = createDecipheriv(CIPHER, this.#key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    const position = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    const sealed = position.readUIntBE(0, POSITION_BYTES);
    return { position: Math.floor(sealed / 2), isRenewing: sealed % 2 === 1 };
  }
}
