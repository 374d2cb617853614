import { createPrivateKey, generateKeyPairSync } from "node:crypto";
import { beforeAll, expect, test } from "vitest";
import { decryptIdentity, encryptIdentity } from "./key-export.ts";

const PASSPHRASE = "correct hörse battery";
const { privateKey: key } = generateKeyPairSync("ed25519");
const refusal = (reason: string) =>
  expect.objectContaining({ code: "BAD_EXPORT", message: expect.stringContaining(reason) as string }) as Error;
let text: string;

beforeAll(async () => {
  text = await encryptIdentity({ key, recoveryKey: "its public half", moves: [] }, PASSPHRASE);
}, 60_000);

test("OpenSSL reads an export, whose key is derived with many iterations", () => {
  expect(createPrivateKey({ key: text, passphrase: PASSPHRASE }).equals(key)).toBe(true);
  expect(Buffer.from(text.split("-----")[2] ?? "", "base64").includes(Buffer.from("02030927c0", "hex"))).toBe(true);
});

test("an export is read only with its passphrase, and only unchanged", () => {
  expect(decryptIdentity(text, PASSPHRASE).recoveryKey).toBe("its public half");
  expect(() => decryptIdentity(text, "another passphrase")).toThrow(refusal("passphrase is wrong"));
  const encoded = text.split("-----")[6] ?? "";
  const changed = Buffer.from(Buffer.from(encoded, "base64").toString("latin1").replace("half", "part"), "latin1");
  const forged = text.replace(encoded, `\n${changed.toString("base64")}\n`);
  expect(() => decryptIdentity(forged, PASSPHRASE)).toThrow(refusal("changed after the export"));
}, 60_000);

test("a key that OpenSSL encrypted is read, and other files are refused", () => {
  const options = { type: "pkcs8", format: "pem", cipher: "aes-256-cbc", passphrase: PASSPHRASE } as const;
  expect(decryptIdentity(key.export(options).toString(), PASSPHRASE).key.equals(key)).toBe(true);
  const other = generateKeyPairSync("x25519").privateKey.export(options).toString();
  expect(() => decryptIdentity(other, PASSPHRASE)).toThrow(refusal("not Ed25519"));
  const plain = key.export({ type: "pkcs8", format: "pem" }).toString();
  expect(() => decryptIdentity(plain, PASSPHRASE)).toThrow(refusal("no encrypted private key"));
});

test("a short passphrase is refused", async () => {
  await expect(encryptIdentity({ key, moves: [] }, "short")).rejects.toMatchObject({ code: "WEAK_PASSPHRASE" });
});
