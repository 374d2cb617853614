/** Schemas of SHA-256 digests: lower-case hex, prefixed with `sha256:` where other algorithms may be added later. */
import Type from "typebox";
import { SHA256_HEX_PATTERN } from "./sha256-hex.ts";

export const Sha256Hex = Type.String({ pattern: `^${SHA256_HEX_PATTERN}$` });
export const Sha256Digest = Type.String({ pattern: `^sha256:${SHA256_HEX_PATTERN}$` });
