/** Random numbers and keys from the seed. They are not secret. */
import crypto, { type KeyPairExportResult } from "node:crypto";
import { callBackLater, simulation } from "../core/simulation.ts";
import { type AnyFunction, notSimulated, replace } from "./replace.ts";

/** What precedes the 32 bytes of a private key in PKCS #8 (RFC 8410, RFC 5915). */
const KEY_PREFIXES: Readonly<Record<string, string>> = {
  ed25519: "302e020100300506032b657004220420",
  "P-256": "3041020100301306072a8648ce3d020106082a8648ce3d030107042730250201010420",
};

const randomBytes = (count: number): Buffer => simulation().randomBytes(count);

const randomUUID = (): string =>
  randomBytes(15)
    .toString("hex")
    .replace(/(.{8})(.{4})(.{3})(.{3})/, "$1-$2-4$3-8$4-");

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  return min + Math.floor(simulation().random() * (max - min));
}

function generateKeyPairSync(type: string, options?: { readonly namedCurve?: string }): KeyPairExportResult<object> {
  const prefix = KEY_PREFIXES[options?.namedCurve ?? type];
  if (prefix === undefined) throw notSimulated(`a key of type ${options?.namedCurve ?? type}`);
  const key = Buffer.concat([Buffer.from(prefix, "hex"), randomBytes(32)]);
  const privateKey = crypto.createPrivateKey({ key, format: "der", type: "pkcs8" });
  return { privateKey, publicKey: crypto.createPublicKey(privateKey) };
}

function pbkdf2(...args: unknown[]): void {
  const done = args.pop() as AnyFunction;
  callBackLater("file", () => [crypto.pbkdf2Sync(...(args as Parameters<typeof crypto.pbkdf2Sync>))], done);
}

export function simulateRandomness(): void {
  replace(Math, { random: () => simulation().random() });
  replace(crypto, { randomBytes, randomUUID, randomInt, generateKeyPairSync, pbkdf2 });
  replace(globalThis.crypto, { randomUUID });
}
