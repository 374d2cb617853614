/** The CAs against which the certificates of servers are verified. */

import { readFile } from "node:fs/promises";
import { createSecureContext, getCACertificates, type SecureContext } from "node:tls";
import { decodeLeniently } from "../../contract/input/saved-text.ts";
import { outgoingSettings } from "./outgoing-settings.ts";

/** Parsing the default CAs takes too long to repeat it for each connection. */
let cached: { readonly additional: string | undefined; readonly context: SecureContext } | undefined;

/** Node's public CAs, `NODE_EXTRA_CA_CERTS`, and the trust store of the machine, which Node ignores by itself. */
export function defaultAuthorities(): string[] {
  return [...new Set([...getCACertificates(), ...getCACertificates("system")])];
}

/**
 * Options for `tls.connect` with the default and the configured CAs. Not for peers, whose keys identify them.
 *
 * @param own - CA certificates (PEM) of one service, which replace the default ones
 * @throws {Error} the file cannot be read, or has no certificate
 */
export async function trustedAuthorities(own?: string): Promise<{ readonly secureContext: SecureContext }> {
  const additional = await additionalAuthorities();
  if (own !== undefined) return { secureContext: createSecureContext({ ca: [own, additional ?? []].flat() }) };
  if (cached === undefined || cached.additional !== additional) {
    cached = { additional, context: createSecureContext({ ca: [defaultAuthorities(), additional ?? []].flat() }) };
  }
  return { secureContext: cached.context };
}

async function additionalAuthorities(): Promise<string | undefined> {
  const { caFile } = outgoingSettings();
  if (caFile === "") return undefined;
  const text = await readFile(caFile).then(decodeLeniently, () => "");
  if (text.includes("-----BEGIN CERTIFICATE-----")) return text;
  throw new Error(`the CA file ${caFile} cannot be read, or has no certificate in PEM format`);
}
