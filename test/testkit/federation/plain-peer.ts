/**
 * A peer of other software, with only the five calls of the original protocol: `POST /handshake`, `GET /peers`,
 * `POST /sync`, `GET /blob/{hash}` and `POST /search`. It imports none of the product's protocol code.
 *
 * The original document leaves the handshake's challenge unanswered. A node calls only peers that prove their key, so
 * this one also has the second round.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, createServer, request as httpsRequest } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer, json } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";
import type { SampleFile } from "../clients/uploads.ts";
import { testAuthority } from "../servers/certificate-authority.ts";
import {
  type Introduction,
  isProven,
  plainIdentity,
  type SignedRecord,
  sha256,
  transcriptOf,
} from "./plain-identity.ts";

const BASE = "/api/v1/federation";

export interface ListedPeer extends Partial<SignedRecord> {
  readonly node_id: string;
  readonly endpoint: string;
}

interface Reply {
  readonly status: number;
  readonly bytes: Buffer;
  readonly socket: TLSSocket;
}

type Round = Introduction & { readonly nonce: string; readonly challenge: string; readonly proof: string };

/** The calls of the plain peer to one node, over one connection. It is anonymous until it has proved its key. */
export class PlainClient implements Disposable {
  readonly #endpoint: string;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false, minVersion: "TLSv1.3" });
  readonly #identity: ReturnType<typeof plainIdentity>;
  #authorization: { readonly authorization?: string } = {};

  constructor(identity: ReturnType<typeof plainIdentity>, endpoint: string) {
    this.#identity = identity;
    this.#endpoint = endpoint;
  }

  /** With a body, it is a `POST`. */
  async send(path: string, body?: object): Promise<Reply> {
    const headers = { ...this.#authorization, ...(body && { "content-type": "application/json" }) };
    const request = httpsRequest(`${this.#endpoint}${path}`, {
      method: body ? "POST" : "GET",
      headers,
      agent: this.#agent,
    });
    const [response] = (await once(request.end(body && JSON.stringify(body)), "response")) as [IncomingMessage];
    return { status: response.statusCode ?? 0, socket: response.socket as TLSSocket, bytes: await buffer(response) };
  }

  /** The handshake as the original document has it. It gives no session. */
  shortHandshake(): Promise<{ readonly status: string; readonly challenge: string }> {
    const { node_id, version, record } = this.#identity.introduction;
    return this.#json("/handshake", { node_id, version, endpoint: record.record.endpoint });
  }

  async handshake(): Promise<void> {
    const { introduction, prove } = this.#identity;
    const nonce = randomBytes(24).toString("base64url");
    const first = { ...introduction, endpoint: introduction.record.record.endpoint, nonce, to: null };
    const reply = await this.send("/handshake", first);
    const server = bodyOf<Round>(reply);
    const transcript = transcriptOf(first, server, new URL(this.#endpoint).host, reply.socket);
    if (!isProven(server, "handshake-answer", { ...transcript, nonce })) throw new Error("the node's proof is wrong");
    const { challenge } = server;
    const second = { ...first, challenge, proof: prove("handshake-proof", { ...transcript, challenge }) };
    const { session } = await this.#json<{ session: { token: string } }>("/handshake", second);
    this.#authorization = { authorization: `ASFP ${session.token}` };
  }

  async peers(): Promise<readonly ListedPeer[]> {
    return (await this.#json<{ peers: ListedPeer[] }>("/peers")).peers;
  }

  /** @returns the hashes that the node wants */
  async sync(have: readonly string[]): Promise<readonly string[]> {
    return (await this.#json<{ want: string[] }>("/sync", { have })).want;
  }

  async blob(hash: string): Promise<Buffer> {
    const { status, bytes } = await this.send(`/blob/${hash}`);
    if (status !== 200 || sha256(bytes) !== hash) throw new Error(`status ${status} for the file ${hash}`);
    return bytes;
  }

  /** @returns the URLs of the hits */
  async search(query: string): Promise<readonly string[]> {
    const { results } = await this.#json<{ results: { url: string }[] }>("/search", { query, timeout_ms: 10_000 });
    return results.map(({ url }) => url);
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }

  async #json<Body>(path: string, body?: object): Promise<Body> {
    return bodyOf<Body>(await this.send(path, body));
  }
}

function bodyOf<Body>({ status, bytes }: Reply): Body {
  if (status !== 200) throw new Error(`status ${status}: ${bytes.toString()}`);
  return JSON.parse(bytes.toString()) as Body;
}

export interface PlainPeer extends Disposable {
  readonly nodeId: string;
  readonly endpoint: string;
  /** The hashes that nodes have announced and that it lacks. */
  readonly wanted: ReadonlySet<string>;
  readonly queries: readonly string[];
  /** Its peer list. It begins with the peer itself. */
  readonly known: ListedPeer[];
  /** @param url - of a node, without the base path */
  clientOf(url: string): PlainClient;
}

/** It admits every caller that proves its key, and gives and searches these files. */
export async function plainPeer(files: readonly SampleFile[] = []): Promise<PlainPeer> {
  const tls = await (await testAuthority()).issue({ commonName: "plain", usage: "serverAuth" });
  const server = createServer({ ...tls, minVersion: "TLSv1.3" }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}`;
  const identity = plainIdentity(endpoint, tls.cert);
  const { introduction, prove } = identity;
  const [token, challenge] = [randomBytes(16).toString("hex"), randomBytes(16).toString("hex")];
  const known: ListedPeer[] = [{ node_id: introduction.node_id, endpoint, ...introduction.record }];
  const wanted = new Set<string>();
  const queries: string[] = [];

  function handshake(round: Round, { headers, socket }: IncomingMessage): object | number {
    const transcript = transcriptOf(round, introduction, headers.host ?? "", socket as TLSSocket);
    const accepted = { status: "accepted", challenge };
    if (!Object.hasOwn(round, "proof")) {
      const proof = prove("handshake-answer", { ...transcript, nonce: round.nonce });
      return { ...accepted, ...introduction, proof, server_time: Date.now() };
    }
    const session = { token, expires_in_ms: 600_000, scope: ["peers", "blob", "sync", "search"] };
    return isProven(round, "handshake-proof", { ...transcript, challenge })
      ? { ...accepted, trust: "proven", session }
      : 401;
  }

  function sync({ have }: { readonly have: readonly string[] }): object {
    const want = have.filter((hash) => !files.some((file) => file.sha256 === hash));
    for (const hash of want) wanted.add(hash);
    return { want };
  }

  function search({ query }: { readonly query: string }): object {
    queries.push(query);
    return { results: files.filter(({ word }) => query.includes(word)).flatMap(hitsOf) };
  }

  /** @returns the body, or the status of a refusal */
  async function answer(request: IncomingMessage): Promise<object | number> {
    const call = `${request.method} ${request.url?.replace(BASE, "").replace(/\?.*/, "")}`;
    if (call === "POST /handshake") return handshake((await json(request)) as Round, request);
    if (request.headers.authorization !== `ASFP ${token}`) return 401;
    if (call === "GET /peers") return { peers: known };
    if (call === "POST /sync") return sync((await json(request)) as { have: string[] });
    if (call === "POST /search") return search((await json(request)) as { query: string });
    return files.find((file) => call === `GET /blob/${file.sha256}`)?.bytes ?? 404;
  }

  server.on("request", (request, response) => {
    const send = (result: object | number): void => {
      if (typeof result === "number") response.writeHead(result).end();
      else if (Buffer.isBuffer(result)) response.end(result);
      else response.setHeader("content-type", "application/json").end(JSON.stringify(result));
    };
    answer(request).then(send, () => send(500));
  });
  return {
    nodeId: introduction.node_id,
    endpoint,
    wanted,
    queries,
    known,
    clientOf: (url) => new PlainClient(identity, `${url}${BASE}`),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

function hitsOf({ urls, word }: SampleFile): readonly object[] {
  return urls.map((url) => {
    const { hostname, pathname } = new URL(url);
    const urlkey = `${hostname.split(".").reverse().join(",")})${pathname}`;
    const digest = `sha256:${sha256(url)}`;
    return { url, urlkey, timestamp: "20260102030405", digest, title: word, snippet: word, score: 1 };
  });
}
