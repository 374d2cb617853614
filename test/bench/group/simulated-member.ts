/**
 * A light member of a group, with its own keys, listener and sessions. It follows the real member's documents with the
 * product's followers. It returns each probe, gossip exchange and request for lists, so that these arrive at the real
 * member as often as the product sends them.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { pathOf } from "../../../node/src/federation/documents/document-calls.ts";
import { DocumentFollower } from "../../../node/src/federation/documents/document-follower.ts";
import { PeerWatches } from "../../../node/src/federation/documents/peer-watches.ts";
import { firstTrustDocument } from "../../../node/src/federation/identity/first-documents.ts";
import { DialBacks } from "../../../node/src/federation/peers/dial-backs.ts";
import { OutgoingPeers } from "../../../node/src/federation/peers/outgoing-peers.ts";
import type { PeerCall, PeerCalls } from "../../../node/src/federation/peers/peer-calls.ts";
import { PeerTable } from "../../../node/src/federation/peers/peer-table.ts";
import { Trust } from "../../../node/src/federation/peers/trust.ts";
import { COLLECTION_RECORDS, type RecordResponse } from "../../../node/src/protocol/collection-messages.ts";
import { COPY_LISTS, type ListQuery, type ListResult } from "../../../node/src/protocol/copy-lists.ts";
import { DOCUMENTS } from "../../../node/src/protocol/document-messages.ts";
import { GROUP_EXCHANGE, type StatusResponse } from "../../../node/src/protocol/group-messages.ts";
import { HANDSHAKE_PATH } from "../../../node/src/protocol/handshake.ts";
import { GROUPS_FEATURE, MIRROR_RULES_FEATURE, MIRRORS_FEATURE } from "../../../node/src/protocol/limits.ts";
import { PEERS_PUSH, type PeersPage } from "../../../node/src/protocol/peers-page.ts";
import { PROBE } from "../../../node/src/protocol/probe.ts";
import { HTTP_LIMITS } from "../../../node/src/web/app.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { HEAD, MemberAnswers } from "./member-answers.ts";
import { type Collection, isPlacedAt, nameAt, type RealMember, type SimulatedGroup } from "./simulated-group.ts";

const FEATURES = [
  ...["feed", PEERS_PUSH.feature, PROBE.feature, COPY_LISTS.feature, DOCUMENTS.feature],
  ...[MIRRORS_FEATURE, MIRROR_RULES_FEATURE, GROUPS_FEATURE],
];
/** A returned request comes up to this much later, so that it does not share a wake-up with the response. */
const RETURN_MS = 10_000;
const MAX_BYTES = 2 ** 22;

export class SimulatedMember implements AsyncDisposable {
  /** The requests that it has sent to the real member. Those that it has received are in `peer`. */
  readonly sent: string[] = [];
  readonly #ended = new AbortController();
  readonly #followed = new Set<Collection>();
  /** Its positions in the real member's lists. */
  readonly #cursors = new Map<string, string | undefined>();
  readonly peer: ScriptedPeer;
  #answers: MemberAnswers | undefined;
  #real: { readonly nodeId: string; readonly links: OutgoingPeers; readonly watches: PeerWatches } | undefined;

  private constructor(peer: ScriptedPeer) {
    this.peer = peer;
  }

  static async start(): Promise<SimulatedMember> {
    const answer = (request: IncomingMessage, response: ServerResponse): void =>
      void member.#answer(request, response).catch(() => response.destroy());
    const member: SimulatedMember = new SimulatedMember(
      await scriptedPeer({ features: FEATURES, keepAliveMs: HTTP_LIMITS.keepAliveMs, answer }),
    );
    return member;
  }

  get isUp(): boolean {
    return !this.#ended.signal.aborted;
  }

  serve(group: SimulatedGroup, isUp: (nodeId: string) => boolean): void {
    this.#answers = new MemberAnswers(this.peer.nodeId, group, isUp);
  }

  /** Call it once the real member has joined. */
  follow(group: SimulatedGroup): void {
    const { real, signed } = group;
    const links = linksTo(real, this.peer, () => this.sent.push(`POST ${HANDSHAKE_PATH}`, `POST ${HANDSHAKE_PATH}`));
    this.#real = { nodeId: real.nodeId, links, watches: new PeerWatches({ json: this.#json }, () => true) };
    // A real member also polls all others, which decides how long each poll lasts.
    for (const { node_id: other } of signed.list.members)
      if (other !== real.nodeId) this.#real.watches.open(other, DOCUMENTS.waitPath);
    const { id } = signed.list;
    this.#followAt(() => pathOf(GROUP_EXCHANGE.listPath, { id, have: signed.sig }));
    this.#followAt(
      () => pathOf(GROUP_EXCHANGE.statusPath, { id }),
      (body) => this.#accept(group, body as StatusResponse),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.isUp) return;
    this.#ended.abort();
    await Promise.all([this.#real?.links.close(), this.peer[Symbol.asyncDispose]()]);
  }

  /** It has every file of a collection as soon as it is named as a holder. */
  #accept({ real, collections }: SimulatedGroup, { status }: StatusResponse): void {
    const { nodeId } = this.peer;
    for (const { collection: name, holders, substitutes } of status.collections) {
      const collection = collections.find((one) => one.owner === real.nodeId && one.name === name);
      if (collection === undefined || ![...holders, ...substitutes].includes(nodeId)) continue;
      collection.placement = { holders, substitutes };
      if (this.#followed.has(collection) || !isPlacedAt(nodeId, collection)) continue;
      this.#followed.add(collection);
      const query = { owner: real.nodeId, collection: name, local: nameAt(nodeId, collection), follows: "files" };
      let version: number | undefined;
      this.#followAt(
        () => pathOf(COLLECTION_RECORDS.recordPath, { ...query, after: version, applied: version }),
        (body) => {
          version = (body as RecordResponse).version;
        },
      );
    }
    this.#answers?.tags.changed();
  }

  #followAt(pathNow: () => string, take?: (body: unknown) => void): void {
    if (this.#real === undefined) return;
    const { watches, nodeId } = this.#real;
    const follower = new DocumentFollower({
      ...{ watches, peer: () => nodeId },
      pull: async () => {
        const path = pathNow();
        const body = await this.#call({ method: "GET", path });
        const { tag } = (body ?? {}) as { readonly tag?: string };
        if (tag === undefined) return { state: "not-offered" };
        take?.(body);
        const cursor = { path: DOCUMENTS.waitPath, tag };
        return { state: "current", local: "", cursor, isOutdated: () => pathNow() !== path };
      },
    });
    void follower.run(this.#ended.signal);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams } = new URL(request.url ?? "", "https://member");
    const path = pathname.slice(FEDERATION_PATH.length);
    // A reconciliation is binary. The real member tries one after a failed transfer, and gets status 404.
    const isJson = request.method === "POST" && path !== "/sync/reconcile";
    const body: unknown = isJson ? JSON.parse(await text(request).catch(String)) : undefined;
    const found = await this.#answers?.to(path, searchParams, body);
    const bytes = Buffer.isBuffer(found) ? found : Buffer.from(JSON.stringify(found ?? {}));
    const type = Buffer.isBuffer(found) ? "application/octet-stream" : "application/json";
    response.writeHead(found === undefined ? 404 : 200, { "content-type": type, "content-length": bytes.length });
    response.end(bytes);
    if (path === "/peers" || path === COPY_LISTS.path) this.#return(path, body).catch(() => undefined);
  }

  async #return(path: string, body: unknown): Promise<void> {
    await delay(Math.random() * RETURN_MS, undefined, { signal: this.#ended.signal });
    if (body === undefined) return void (await this.#call({ method: "HEAD", path }));
    if (path === "/peers") {
      const push = { peers: [], suspicions: [], revocations: [], since: this.#cursors.get(path) };
      const page = (await this.#call({ method: "POST", path, body: push })) as PeersPage | undefined;
      return void this.#cursors.set(path, page?.cursor);
    }
    const asked = (body as { collections: ListQuery[] }).collections;
    const keys = asked.map(({ owner, collection }) => `${owner}/${collection}`);
    const collections = asked.map((one, at) => ({ ...one, since: this.#cursors.get(keys[at] ?? ""), head: HEAD }));
    const lists = (await this.#call({ method: "POST", path, body: { collections } })) as { collections: ListResult[] };
    for (const [at, list] of lists.collections.entries())
      this.#cursors.set(keys[at] ?? "", list.status === "held" ? list.next : undefined);
  }

  /** @returns the body of a response with status 200 */
  async #call(call: PeerCall): Promise<unknown> {
    const limits = { maxBytes: MAX_BYTES, signal: this.#ended.signal };
    const { status, body } = await this.#json(this.#real?.nodeId ?? "", call, limits);
    return status === 200 ? body : undefined;
  }

  readonly #json: PeerCalls["json"] = async (nodeId, call, limits) => {
    if (this.#real === undefined) throw new Error("the real member has not joined");
    if (nodeId !== this.#real.nodeId) await new Promise(() => undefined);
    this.sent.push(`${call.method} ${call.path}`);
    return this.#real.links.json(nodeId, call, limits);
  };
}

function linksTo(real: RealMember, { nodeId: self, keys, own }: ScriptedPeer, handshakeEnded: () => void) {
  const document = firstTrustDocument("simulated", new Date(), "Public");
  const [nodeId, nowMs] = [() => self, () => Date.now()];
  return new OutgoingPeers({
    ...{ nodeId, nowMs, own, handshakeEnded, serviceKey: () => keys.serviceKey, tls: () => keys.tls },
    trust: new Trust(() => document, nodeId, nowMs),
    table: new PeerTable(() => true),
    authored: (nodeID) => ({ nodeID, endpoints: [real.endpoint] }),
    dialBacks: new DialBacks(() => performance.now()),
    allowedNetworks: () => [],
    ...{ certificate: () => undefined, successorOf: () => undefined, onOtherNode: () => undefined },
  });
}
