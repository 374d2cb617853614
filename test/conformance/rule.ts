/** The definition of a rule, and the context in which it checks a node. */
import { setTimeout as delay } from "node:timers/promises";
import type { FirstResponse, FirstRound } from "../../node/src/protocol/handshake.ts";
import { HANDSHAKE_PATH } from "../../node/src/protocol/handshake.ts";
import type { ScriptedConnection, ScriptedPeer, ScriptedResponse } from "../testkit/federation/scripted-peer.ts";

export interface Subject {
  /** `https://host:port`, without base path. */
  readonly url: string;
  /** The expected node id, if known. */
  readonly nodeId: string | undefined;
  /** Of an open invitation of the node, which the rules may use. */
  readonly invitationSecret?: string | undefined;
}

export interface Rule {
  /** Stable: other documents refer to it. */
  readonly id: string;
  readonly says: string;
  /** @throws {Broken} @throws {NotApplicable} */
  readonly check: (visit: Visit) => Promise<void>;
}

/** The node violates the rule. */
export class Broken extends Error {
  override readonly name = "Broken";
}

/** The node lacks the feature that the rule checks, or does not offer it to unknown peers. */
export class NotApplicable extends Error {
  override readonly name = "NotApplicable";
}

export function must(isSo: boolean, otherwise: string): asserts isSo {
  if (!isSo) throw new Broken(otherwise);
}

/** Nodes may rate limit handshakes of unknown peers, but never for longer than this. */
const LONGEST_WAIT_MS = 65_000;

/** Lets time pass for the node, milliseconds. */
export type Wait = (ms: number) => Promise<unknown>;

/** One peer that the node does not know, shared by all rules. */
export class Visit {
  readonly subject: Subject;
  readonly peer: ScriptedPeer;
  readonly wait: Wait;
  #oldest: (Met & { readonly atMs: number }) | undefined;
  #session: VisitorSession | undefined;
  /** The node's responses that asked for a retry. */
  #later: ScriptedResponse | undefined;

  constructor(subject: Subject, peer: ScriptedPeer, wait: Wait = delay) {
    this.subject = subject;
    this.peer = peer;
    this.wait = wait;
  }

  get askedToWait(): ScriptedResponse | undefined {
    return this.#later;
  }

  connect(): Promise<ScriptedConnection> {
    return this.peer.connect(this.subject.url);
  }

  /** Sends to the handshake path, and retries after the delay that the node requests. */
  async shake(connection: ScriptedConnection, body: unknown): Promise<ScriptedResponse> {
    const answer = await connection.post(HANDSHAKE_PATH, body);
    const waitMs = Number(answer.headers["retry-after"]) * 1_000;
    if (answer.status !== 429) return answer;
    this.#later = answer;
    if (!(waitMs <= LONGEST_WAIT_MS)) return answer;
    await this.wait(waitMs);
    return connection.post(HANDSHAKE_PATH, body);
  }

  /** A first round with a valid response. */
  async meet(change: Partial<FirstRound> = {}): Promise<Met> {
    const connection = await this.connect();
    const first = this.peer.firstRound(this.subject.nodeId ?? null, change);
    const answer = await this.shake(connection, first);
    must(answer.status === 200, `the first round is answered with ${answer.status} instead of 200`);
    const met = { connection, first, answer: answer.body as unknown as FirstResponse };
    this.#oldest ??= { ...met, atMs: performance.now() };
    return met;
  }

  /** The first handshake of this run, once it has reached the given age. */
  async oldMeeting(ageMs: number): Promise<Met> {
    if (this.#oldest === undefined) await this.meet();
    const { atMs, ...met } = this.#oldest as Met & { readonly atMs: number };
    await this.wait(Math.max(0, atMs + ageMs - performance.now()));
    return met;
  }

  /** The result of a complete handshake: performed once, for all rules that need a session. */
  async session(change: Partial<FirstRound> = {}): Promise<VisitorSession> {
    if (this.#session !== undefined) return this.#session;
    const { connection, first, answer } = await this.meet(change);
    const { status, body } = await this.shake(connection, this.peer.secondRound(first, answer, connection));
    const { session } = body as { readonly session?: { readonly token?: string } };
    this.#session = { status, token: session?.token, answer };
    return this.#session;
  }

  /**
   * Headers of a session.
   *
   * @param change - of the first round, if there is no session yet
   * @throws {NotApplicable} if the node admits no unknown peers
   */
  async authorization(change: Partial<FirstRound> = {}): Promise<{ readonly authorization: string }> {
    const { status, token } = await this.session(change);
    if (token === undefined)
      throw new NotApplicable(`the node gives strangers no session (${status}); use a Public one`);
    return { authorization: `ASFP ${token}` };
  }
}

interface VisitorSession {
  /** Of the second round. */
  readonly status: number;
  readonly token: string | undefined;
  /** To the first round. */
  readonly answer: FirstResponse;
}

export interface Met {
  readonly connection: ScriptedConnection;
  readonly first: FirstRound;
  readonly answer: FirstResponse;
}

export function mustBeProblem({ status, headers, body }: ScriptedResponse, expected: readonly number[]): void {
  must(expected.includes(status), `it is answered with ${status} instead of ${expected.join(" or ")}`);
  must(String(headers["content-type"]).startsWith("application/problem+json"), "the answer is no problem document");
  const { code, type, instance } = body;
  must(typeof code === "string" && body["status"] === status, "the problem lacks `code` or its `status`");
  must(type === `urn:asfp:problem:${code}`, "its `type` is not `urn:asfp:problem:` and the code");
  must(instance === headers["asfp-request-id"], "its `instance` is not the id of the request");
}
