/**
 * Signs requests and responses with the service key according to RFC 9421 (profile `sig`, tag `asfp-v1`). A signature
 * covers the request's target, content and recipient node, so that an observer cannot reuse it for another request.
 */
import { createHash, type KeyObject, randomBytes, sign, verify } from "node:crypto";
import {
  createSignatureSync,
  type RequestDescriptor,
  type ResponseDescriptor,
  type SignatureComponent,
  type SignatureMessage,
  type SignatureParameters,
  type Signer,
  type Verifier,
  verifySignature,
} from "http-message-sig";

export const SIGNATURES = {
  feature: "sig",
  tag: "asfp-v1",
  algorithm: "ed25519",
  label: "asfp",
  /** Holds the recipient's node id, because anyone can claim an address. */
  toHeader: "asfp-to",
  /** How old a request may be, and how far ahead of this node's clock, seconds. */
  pastSeconds: 60,
  futureSeconds: 30,
} as const;

const REQUEST: readonly SignatureComponent[] = [
  "@method",
  "@authority",
  "@path",
  "@query",
  "content-digest",
  SIGNATURES.toHeader,
];
const RESPONSE: readonly SignatureComponent[] = [
  "@status",
  "content-digest",
  ...["@method", "@path", "signature"].map((name) => ({ name, parameters: { req: true } })),
];

export type Headers = Readonly<Record<string, string>>;

export interface PlainRequest {
  readonly method: string;
  /** With scheme and host, as the caller dialled it. */
  readonly url: string;
  /** Lower-case names. */
  readonly headers: Headers;
}

export interface PlainResponse {
  readonly status: number;
  readonly headers: Headers;
}

export interface SignedBy {
  readonly nodeId: string;
  /** Epoch seconds by the signer's clock. */
  readonly created: number;
  readonly nonce: string;
}

/** RFC 9530 `Content-Digest` of a body. */
export function contentDigest(body: string | Uint8Array): string {
  return `sha-256=:${createHash("sha256").update(body).digest("base64")}:`;
}

/** @returns the request's headers plus the signature headers */
export function signRequest(
  request: PlainRequest & { readonly body: string | Uint8Array },
  to: string,
  by: { readonly nodeId: string; readonly serviceKey: KeyObject },
  nowMs: number,
  nonce = randomBytes(16).toString("base64url"),
): Headers {
  const headers = { ...request.headers, "content-digest": contentDigest(request.body), [SIGNATURES.toHeader]: to };
  const parameters = parametersOf(by.nodeId, nowMs, nonce);
  return { ...headers, ...signatureOf(requestOf({ ...request, headers }), REQUEST, parameters, by.serviceKey) };
}

/** @returns the signature headers for the response to a signed request */
export function signResponse(
  response: PlainResponse & { readonly body: string | Uint8Array },
  request: PlainRequest,
  by: { readonly nodeId: string; readonly serviceKey: KeyObject },
  nowMs: number,
): Headers {
  const digest = { "content-digest": contentDigest(response.body) };
  const message = responseOf({ status: response.status, headers: digest }, request);
  return { ...digest, ...signatureOf(message, RESPONSE, parametersOf(by.nodeId, nowMs), by.serviceKey) };
}

/**
 * Returns the signer of a request. The caller must check time and nonce, and that the signed digest is that of the
 * body.
 *
 * @param keyOf - service key of a node
 * @throws {Error} the signature is missing, covers too little, or does not verify
 */
export async function requestSigner(
  request: PlainRequest,
  keyOf: (nodeId: string) => KeyObject | undefined,
): Promise<SignedBy> {
  const { keyid, created, nonce } = await verified(requestOf(request), REQUEST, keyOf, ["nonce"]);
  return { nodeId: String(keyid), created: Number(created), nonce: String(nonce) };
}

/** @throws {Error} the response is not signed by `serviceKey` for this request, or its body differs */
export async function verifyResponse(
  response: PlainResponse & { readonly body: Uint8Array },
  request: PlainRequest,
  serviceKey: KeyObject,
): Promise<void> {
  await verified(responseOf(response, request), RESPONSE, () => serviceKey, []);
  if (response.headers["content-digest"] !== contentDigest(response.body))
    throw new Error("the body is not the signed one");
}

function parametersOf(keyid: string, nowMs: number, nonce?: string): SignatureParameters {
  const created = Math.floor(nowMs / 1_000);
  const { tag, algorithm, pastSeconds } = SIGNATURES;
  const times = { created, expires: created + pastSeconds };
  return { ...times, ...(nonce === undefined ? {} : { nonce }), alg: algorithm, keyid, tag };
}

function signatureOf(
  message: SignatureMessage,
  components: readonly SignatureComponent[],
  parameters: SignatureParameters,
  key: KeyObject,
): Headers {
  const signer = {
    algorithm: SIGNATURES.algorithm,
    sign: (data: Uint8Array) => sign(null, data, key),
  } satisfies Signer;
  const fields = createSignatureSync(message, { label: SIGNATURES.label, components, parameters, signer });
  return { signature: fields.signature, "signature-input": fields.signatureInput };
}

async function verified(
  message: SignatureMessage,
  requiredComponents: readonly SignatureComponent[],
  keyOf: (nodeId: string) => KeyObject | undefined,
  parameters: readonly string[],
): Promise<SignatureParameters> {
  const { algorithm, label, tag } = SIGNATURES;
  const found = await verifySignature(message, {
    label,
    policy: {
      algorithms: [algorithm],
      requiredComponents,
      requiredParameters: ["created", "expires", "keyid", "tag", ...parameters],
      // The caller checks the clock, so that it can report the difference.
      clockSkew: Number.MAX_SAFE_INTEGER,
    },
    resolveVerifier: (candidate): Verifier => {
      const key = keyOf(String(candidate.parameters.keyid));
      if (key === undefined || candidate.parameters.tag !== tag) throw new Error("no key is known for it");
      return { algorithm, verify: (data, signature) => verify(null, data, key, signature) };
    },
  });
  return found.parameters;
}

const fieldsOf = (headers: Headers) => Object.entries(headers).map(([name, value]) => ({ name, value }));

function requestOf({ method, url, headers }: PlainRequest): RequestDescriptor {
  return { kind: "request", method, targetUri: url, fields: fieldsOf(headers) };
}

function responseOf({ status, headers }: PlainResponse, request: PlainRequest): ResponseDescriptor {
  return { kind: "response", status, fields: fieldsOf(headers), request: requestOf(request) };
}
