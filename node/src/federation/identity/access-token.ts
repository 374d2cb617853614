/**
 * The bearer token for writing and for collections that are not public. It is compared in constant time, and replaced
 * when its file changes.
 */
import { createHash, timingSafeEqual } from "node:crypto";
import { readFile } from "node:fs/promises";
import { tokenProblem } from "../../contract/config/access-token.ts";
import { IdentityError } from "./errors.ts";

const hash = (text: string) => createHash("sha256").update(text, "utf8").digest();

export class AccessToken {
  readonly #file: string;
  #expected: Buffer | undefined;
  #problem: string | undefined;

  /** Matches nothing until the file has been read. */
  constructor(file: string) {
    this.#file = file;
  }

  /** Why no token is accepted, and what to do; `undefined` when one is. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Digest of the accepted token, from which the token cannot be recovered. */
  get digest(): Buffer | undefined {
    return this.#expected;
  }

  /** Compares hashes, so that the time taken shows neither the length nor the content of the token. */
  matches(offered: string): boolean {
    return this.#expected !== undefined && timingSafeEqual(this.#expected, hash(offered));
  }

  /**
   * Accepts only the file's current content: unusable content revokes the previous token. The node keeps running
   * without a token, because readers need none.
   */
  async takeFile(): Promise<void> {
    try {
      this.#expected = hash(await readToken(this.#file));
      this.#problem = undefined;
    } catch (error) {
      this.#expected = undefined;
      if (!(error instanceof IdentityError)) throw error;
      this.#problem = `no access token is accepted: ${error.message}`;
    }
  }
}

/** @throws {IdentityError} `BAD_KEY_FILE` when the file cannot be read or holds no usable token */
export async function readToken(file: string): Promise<string> {
  const text = await readFile(file, "utf8").catch((error: unknown) => {
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "cannot be read" }, { cause: error });
  });
  const token = text.trim();
  const reason = tokenProblem(token);
  if (reason !== undefined) throw new IdentityError("BAD_KEY_FILE", { file, reason });
  return token;
}
