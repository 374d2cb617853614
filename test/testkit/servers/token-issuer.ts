/** Issues ServiceAccount tokens as a cluster does, for services that verify them with its public key. */
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

export interface TokenIssuer extends AsyncDisposable {
  /** The issuer URL in the tokens. */
  readonly url: string;
  readonly keysUrl: string;
  /** Responds with a token that is valid until the appended epoch second: tests request tokens from other processes. */
  readonly tokenUrl: string;
}

export const TOKEN_AUDIENCE = "sts.amazonaws.com";
const KEY_ID = "cluster";
const TOKENS = "/token/";

export async function tokenIssuer(): Promise<TokenIssuer> {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2_048 });
  const keys = [{ ...publicKey.export({ format: "jwk" }), kid: KEY_ID, use: "sig", alg: "RS256" }];
  const encoded = (part: object): string => Buffer.from(JSON.stringify(part)).toString("base64url");
  const token = (issuer: string, until: number): string => {
    const about = { iss: issuer, sub: "system:serviceaccount:default:archive", aud: [TOKEN_AUDIENCE] };
    const claims = { ...about, iat: Math.floor(Date.now() / 1_000), exp: until };
    const text = `${encoded({ alg: "RS256", kid: KEY_ID, typ: "JWT" })}.${encoded(claims)}`;
    return `${text}.${sign("RSA-SHA256", Buffer.from(text), privateKey).toString("base64url")}`;
  };
  const server = createServer(({ url: path = "" }, response) => {
    const until = Number(path.slice(TOKENS.length));
    if (path.startsWith(TOKENS)) response.end(token(url, until));
    else response.setHeader("content-type", "application/json").end(JSON.stringify({ keys }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    keysUrl: `${url}/openid/v1/jwks`,
    tokenUrl: `${url}${TOKENS}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
    },
  };
}
