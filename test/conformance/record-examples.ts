/**
 * Records the examples in the protocol reference. The messages are those that node A of the vectors sends to node B;
 * the recorder sends them with A's keys.
 */
import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Agent, request } from "undici";
import { FEDERATION_PATH } from "../../node/src/contract/identity/federation-url.ts";
import {
  type FirstResponse,
  type FirstRound,
  HANDSHAKE_PATH,
  type HandshakeContext,
  initiatorTranscript,
  responderTranscript,
  signInitiatorProof,
} from "../../node/src/protocol/handshake.ts";
import { ASFP_FEATURES } from "../../node/src/protocol/limits.ts";
import { signRequest } from "../../node/src/protocol/message-signature.ts";
import type { SignedPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { RECONCILE_TYPE } from "../../node/src/protocol/reconcile-message.ts";
import { scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { composedExamples } from "./composed-examples.ts";
import { hexText, jsonText, type KnownRecords, signatureBase, withNames } from "./page-examples.ts";
import { A, B, FILE, PAGE_URL, type VectorNodes } from "./vector-nodes.ts";

const HASH = hash("sha256", FILE);
const MISSING = "0".repeat(64);
const REACHED = { deadlineMs: 60_000, everyMs: 200 };

interface Call {
  readonly method: "GET" | "POST";
  /** Below the base path. */
  readonly path: string;
  /** Shown in the example. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object | Uint8Array;
}

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly bytes: Uint8Array;
}

interface Shown {
  /** Response headers that are shown. */
  readonly headers?: readonly string[];
  /** How the response body is shown. Absent: as JSON. */
  readonly as?: "hex" | "text";
}

export async function recordExamples(nodes: VectorNodes): Promise<ReadonlyMap<string, string>> {
  const recorder = new Recorder(nodes);
  await recorder.handshake();
  await recorder.membership();
  await recorder.signedCall();
  await recorder.fileLists();
  await recorder.files();
  await recorder.searches();
  return new Map([...recorder.examples, ...composedExamples(recorder.known, HASH)]);
}

class Recorder {
  readonly examples = new Map<string, string>();
  readonly #nodes: VectorNodes;
  readonly #agent = new Agent({ connect: { rejectUnauthorized: false } });
  #records: KnownRecords | undefined;
  #token = "";

  constructor(nodes: VectorNodes) {
    this.#nodes = nodes;
  }

  get known(): KnownRecords {
    if (this.#records === undefined) throw new Error("the handshake comes first");
    return this.#records;
  }

  async handshake(): Promise<void> {
    const { a, b } = this.#nodes;
    const record = JSON.parse(await readFile(join(a.dataDir, "peer-record.json"), "utf8")) as SignedPeerRecord;
    await using visitor = await scriptedPeer();
    const connection = await visitor.connect(b.url);
    const send = async (body: object): Promise<Answer> => {
      const { status, headers, text } = await connection.post(HANDSHAKE_PATH, body);
      return { status, headers, bytes: Buffer.from(text) };
    };
    const callOf = (body: object): Call => ({ method: "POST", path: HANDSHAKE_PATH, body });
    const first: FirstRound = {
      node_id: A.nodeId,
      version: "1.0",
      endpoint: record.record.endpoint,
      versions: ["1.0"],
      features: [...ASFP_FEATURES],
      nonce: "TWFueSBoYW5kcyBtYWtlIGxpZ2h0d29y",
      to: B.nodeId,
      record,
    };
    const firstAnswer = await send(first);
    const answer = jsonOf(firstAnswer) as FirstResponse;
    const meeting: HandshakeContext = {
      from: A.nodeId,
      to: B.nodeId,
      authority: connection.authority,
      offered: first,
      answered: answer,
      channel: connection.channel,
    };
    const ofCaller = initiatorTranscript(meeting, answer.challenge, record);
    const second = { ...first, challenge: answer.challenge, proof: signInitiatorProof(ofCaller, A.serviceKey) };
    const secondAnswer = await send(second);
    this.#token = (jsonOf(secondAnswer) as { readonly session: { readonly token: string } }).session.token;
    this.#records = { A: record, B: answer.record };
    this.#json("record-of-a", record);
    this.#json("record-of-b", answer.record);
    this.#exchange("first-round", callOf(first), firstAnswer);
    this.#exchange("second-round", callOf(second), secondAnswer);
    this.#json("transcript-of-answerer", responderTranscript(meeting, first.nonce, answer.record));
    this.#json("transcript-of-caller", ofCaller);
    const { node_id, version, endpoint } = first;
    const short = { node_id, version, endpoint };
    this.#exchange("short-handshake", callOf(short), await send(short));
  }

  async membership(): Promise<void> {
    const list: Call = { method: "GET", path: "/peers" };
    const hasBoth = async (): Promise<boolean> => {
      const { count } = jsonOf(await this.#send(list)) as { readonly count: number };
      return count === 2;
    };
    await waitUntil("B to have reached A", hasBoth, REACHED);
    await this.#record("peer-list", list, { headers: ["etag"] });
    const { record, sig } = this.known.A;
    const peers = [{ node_id: record.node_id, record, sig }];
    await this.#record("push", { method: "POST", path: "/peers", body: { peers, changed_within_ms: 300_000 } });
    await this.#record("probe", { method: "POST", path: "/probe", body: { node_id: A.nodeId } });
  }

  async signedCall(): Promise<void> {
    const body = { node_id: A.nodeId };
    const url = `${this.#nodes.b.url}${FEDERATION_PATH}/probe`;
    const type = { "content-type": "application/json" };
    const plain = { method: "POST", url, headers: type, body: JSON.stringify(body) };
    const headers = signRequest(plain, B.nodeId, A, Date.now());
    const answer = await this.#send({ method: "POST", path: "/probe", headers, body }, {});
    const { "content-type": _type, ...signing } = headers;
    const shown = { host: new URL(url).host, ...signing };
    const signature = ["content-digest", "signature-input", "signature"];
    this.#exchange("signed-call", { method: "POST", path: "/probe", headers: shown, body }, answer, {
      headers: signature,
    });
    const request = { "@method": "POST", "@authority": shown.host, "@path": new URL(url).pathname, "@query": "?" };
    this.examples.set("signature-base-of-request", signatureBase({ ...request, ...headers }));
    const ofRequest = {
      "@method;req": "POST",
      "@path;req": request["@path"],
      "signature;req": headers["signature"] ?? "",
    };
    const ofAnswer = { "@status": "200", ...ofRequest, ...singleHeaders(answer) };
    this.examples.set("signature-base-of-answer", signatureBase(ofAnswer));
  }

  async fileLists(): Promise<void> {
    await this.#record("collections", { method: "GET", path: "/collections" });
    await this.#record("changes", { method: "GET", path: "/sync/changes?collection=default" });
    const offer = { collection: "default", have: [HASH, MISSING] };
    await this.#record("offer", { method: "POST", path: "/sync", body: offer });
    const comparison: Call = {
      method: "POST",
      path: "/sync/reconcile?collection=default",
      headers: { "content-type": RECONCILE_TYPE },
      // Version, and one range to the end with no ids.
      body: Uint8Array.of(0x61, 0, 0, 2, 0),
    };
    await this.#record("comparison", comparison, { headers: ["asfp-cursor"], as: "hex" });
    await this.#record(
      "problem",
      { method: "GET", path: "/sync/changes?collection=none" },
      { headers: ["asfp-request-id"] },
    );
  }

  async files(): Promise<void> {
    this.examples.set("example-file", FILE.toString("utf8").replaceAll("\r\n", "\n").slice(0, -1));
    const path = `/blob/${HASH}`;
    const range: Call = { method: "GET", path, headers: { range: "bytes=366-", "if-range": `"${HASH}"` } };
    const headers = ["content-range", "content-length", "etag", "repr-digest", "asfp-filename"];
    await this.#record("file-range", range, { headers, as: "hex" });
    await this.#record(
      "many-files",
      { method: "POST", path: "/blobs", body: { hashes: [MISSING, HASH] } },
      { as: "hex" },
    );
    const list: Call = { method: "GET", path: `${path}/pieces`, headers: { accept: "application/json" } };
    await this.#record("piece-list", list);
    const question = { hash: HASH, nonce: "bm9uY2Utbm9uY2Utbm9uY2U", ranges: [{ offset: 0, length: 8 }] };
    await this.#record("audit", { method: "POST", path: "/audit", body: question });
    await this.#record("audit-findings", { method: "GET", path: "/audit" });
    await this.#record("promise", { method: "POST", path: `${path}/retain`, body: { until_days: 30 } });
  }

  async searches(): Promise<void> {
    const short = { query: "archive", timeout_ms: 500 };
    await this.#record("short-search", { method: "POST", path: "/search", body: short });
    const question = {
      query: '"=web" archives',
      word_forms: true,
      timeout_ms: 500,
      query_id: "b1946ac92492d234",
      size: 10,
      features: true,
      stats: true,
      languages: ["en"],
      hops: 0,
      filters: { from: "2026" },
      audience: "member",
    };
    await this.#record("search", { method: "POST", path: "/search", body: question }, { headers: ["asfp-load"] });
    await this.#record("summary", { method: "GET", path: "/profile?audience=member" }, { headers: ["etag"] });
    const url = encodeURIComponent(PAGE_URL);
    await this.#record("capture-list", { method: "GET", path: `/captures?url=${url}&audience=member` });
    const sites = { sites: ["org,example)/", "net,example)/"], audience: "member" };
    await this.#record("coverage", { method: "POST", path: "/coverage", body: sites });
    const capture: Call = { method: "GET", path: `/captures/default/20260102030405id_/${PAGE_URL}` };
    await this.#record("capture", capture, { headers: ["content-type", "memento-datetime"], as: "text" });
  }

  async #record(name: string, call: Call, shown: Shown = {}): Promise<void> {
    this.#exchange(name, call, await this.#send(call), shown);
  }

  async #send(call: Call, proof = { authorization: `ASFP ${this.#token}` } as Readonly<Record<string, string>>) {
    const { method, path, headers = {}, body } = call;
    const isJson = body !== undefined && !(body instanceof Uint8Array);
    const answer = await request(`${this.#nodes.b.url}${FEDERATION_PATH}${path}`, {
      dispatcher: this.#agent,
      method,
      headers: { ...(isJson ? { "content-type": "application/json" } : {}), ...proof, ...headers },
      ...(body === undefined ? {} : { body: isJson ? JSON.stringify(body) : (body as Uint8Array) }),
    });
    return { status: answer.statusCode, headers: answer.headers, bytes: await answer.body.bytes() };
  }

  #exchange(name: string, { method, path, headers = {}, body }: Call, answer: Answer, shown: Shown = {}): void {
    const asked = [`${method} ${FEDERATION_PATH}${path} HTTP/1.1`, ...headerLines(Object.entries(headers))];
    const told = Object.entries(singleHeaders(answer)).filter(([header]) => shown.headers?.includes(header) === true);
    const sent = body instanceof Uint8Array ? hexText(body) : body && this.#text(body);
    const parts = [asked.join("\n"), ...(sent === undefined ? [] : [sent])];
    parts.push([`HTTP/1.1 ${answer.status}`, ...headerLines(told)].join("\n"), this.#bodyOf(answer, shown));
    this.examples.set(name, parts.join("\n\n"));
  }

  #bodyOf(answer: Answer, { as }: Shown): string {
    if (as === "hex") return hexText(answer.bytes);
    if (as === "text") return Buffer.from(answer.bytes).toString("utf8").replaceAll("\r\n", "\n").trimEnd();
    return this.#text(jsonOf(answer));
  }

  #json(name: string, value: object): void {
    this.examples.set(name, jsonText(value));
  }

  #text(value: unknown): string {
    return jsonText(withNames(value, this.known));
  }
}

function jsonOf({ bytes }: Pick<Answer, "bytes">): unknown {
  return JSON.parse(Buffer.from(bytes).toString("utf8"));
}

function singleHeaders({ headers }: Pick<Answer, "headers">): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)]));
}

function headerLines(headers: readonly (readonly [string, string])[]): readonly string[] {
  return headers.map(([name, value]) => `${name}: ${value}`);
}
