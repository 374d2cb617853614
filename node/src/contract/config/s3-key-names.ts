/**
 * The keys of an S3 bucket have two sets of names: this project's, and those of AWS, which Rook's bucket claims write. A Secret
 * or folder with `access-key-id` is read by the first set only, and one with only `AWS_ACCESS_KEY_ID` by the second. So two logins are never mixed.
 */

const AWS_KEY_NAMES: Readonly<Record<string, string>> = {
  "access-key-id": "AWS_ACCESS_KEY_ID",
  "secret-access-key": "AWS_SECRET_ACCESS_KEY",
  "session-token": "AWS_SESSION_TOKEN",
};

export type KeyNames = "own" | "aws";

/** In the order of their precedence. */
export const KEY_NAMES: readonly KeyNames[] = ["own", "aws"];

/** The name of a key in one of the two sets. Other keys, such as `ca.crt`, have only one name. */
export const keyName = (key: string, names: KeyNames = "own"): string =>
  (names === "aws" ? AWS_KEY_NAMES[key] : undefined) ?? key;
