/** Rules for control connections, calls in the reverse direction, and relays. Most need a node that trusts the visitor. */
import { once } from "node:events";
import type { Duplex } from "node:stream";
import { REVERSE } from "../../node/src/protocol/reverse.ts";
import { controlMessages, type ScriptedStream, scriptedStream } from "../testkit/federation/scripted-stream.ts";
import { must, NotApplicable, type Rule, type Visit } from "./rule.ts";

const WAIT_MS = 15_000;
const UNKNOWN_CALL = `${REVERSE.callsPath}/${"A".repeat(32)}`;
const UNKNOWN_NODE = `${REVERSE.relayPath}/${"0".repeat(64)}`;
/** The first byte of a TLS record that holds a handshake message. */
const TLS_HANDSHAKE = 0x16;

async function needFeature(visit: Visit): Promise<void> {
  const { answer } = await visit.session();
  if (!answer.record.record.features.includes(REVERSE.feature)) throw new NotApplicable("the node has no such feature");
}

async function open(visit: Visit, path: string, headers: Record<string, string> = {}): Promise<ScriptedStream> {
  await needFeature(visit);
  const opened = await scriptedStream(visit.subject.url, path, { ...(await visit.authorization()), ...headers });
  if (opened.status === 403) throw new NotApplicable("the node does not trust this program; use --trusted");
  return opened;
}

function streamOf({ status, stream }: ScriptedStream): Duplex {
  must(stream !== undefined, `it is answered with ${status} instead of 101`);
  return stream;
}

function refused(id: string, says: string, path: string, statuses: readonly number[], headers = {}): Rule {
  const check = async (visit: Visit) => {
    using opened = await open(visit, path, headers);
    must(statuses.includes(opened.status), `it is answered with ${opened.status} instead of ${statuses.join(" or ")}`);
  };
  return { id, says, check };
}

function closes(id: string, says: string, text: string): Rule {
  const check = async (visit: Visit) => {
    using control = await open(visit, REVERSE.controlPath);
    const stream = streamOf(control).resume();
    stream.write(text);
    await once(stream, "close", { signal: AbortSignal.timeout(WAIT_MS) }).catch(() => undefined);
    must(stream.destroyed, "the control connection stays open");
  };
  return { id, says, check };
}

async function answerCall(visit: Visit, id: string): Promise<void> {
  using call = await open(visit, `${REVERSE.callsPath}/${id}`);
  const [first] = (await once(streamOf(call), "data", { signal: AbortSignal.timeout(WAIT_MS) })) as [Buffer];
  must(first[0] === TLS_HANDSHAKE, "the host does not start TLS");
  using again = await open(visit, `${REVERSE.callsPath}/${id}`);
  must(again.status === 404, `a second answer to the call gets ${again.status} instead of 404`);
}

export const REVERSE_RULES: readonly Rule[] = [
  {
    id: "reverse-authenticated",
    says: "Control connections, calls and relayed connections need authentication",
    check: async (visit) => {
      await needFeature(visit);
      for (const path of [REVERSE.controlPath, UNKNOWN_CALL, UNKNOWN_NODE]) {
        using opened = await scriptedStream(visit.subject.url, path, {});
        must(opened.status === 401, `${path} is answered with ${opened.status} instead of 401`);
      }
    },
  },
  {
    id: "reverse-call",
    says: "A host ignores unknown messages, and calls over a control connection or releases it. A call is answered once",
    check: async (visit) => {
      using control = await open(visit, REVERSE.controlPath);
      const stream = streamOf(control);
      stream.write('{"type":"of-a-later-version"}\n');
      for await (const { type, id } of controlMessages(stream)) {
        if (type === "release") return;
        if (type === "call") return await answerCall(visit, String(id));
      }
      must(!stream.destroyed, "the control connection is closed without a release");
      throw new NotApplicable("the node did not call");
    },
  },
  refused("reverse-unknown-call", "An answer to an unknown call is refused", UNKNOWN_CALL, [404]),
  refused("reverse-not-nested", "There is no control connection inside a call", REVERSE.controlPath, [404], {
    host: "asfp.invalid",
  }),
  closes("reverse-invalid-message", "An invalid message closes a control connection", '{"type":"call"}\n'),
  closes("reverse-message-size", "A line of more than 1,024 bytes closes a control connection", " ".repeat(2_000)),
  refused("relay-unknown-node", "A relay connects only to nodes with a control connection", UNKNOWN_NODE, [404, 501]),
];
