/**
 * Fails a test in which one node refused another's request as malformed. The nodes usually retry in another way, so the
 * test would pass. The evidence is in their logs. Only the sender logs a call between peers, so neither the test's own
 * requests nor those of released programs count.
 */
import { MALFORMED_LOG } from "../../../node/src/protocol/malformed-requests.ts";

/** Lines of the logs since the last check. */
const logged: string[] = [];
/** Members log what they receive, and cannot tell a released sender from a current one. */
let otherPrograms = 0;

/** @returns a function that takes the log of one node, in chunks of any size */
export function watchLog(): (text: string) => void {
  let rest = "";
  return (text) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      if (line.includes(MALFORMED_LOG.sent) || (otherPrograms === 0 && line.includes(MALFORMED_LOG.received))) {
        logged.push(line);
      }
    }
  };
}

/** Call it for a node of another version, which runs until `ended` resolves. */
export function noteOtherProgram(ended: Promise<unknown>): void {
  const end = (): void => {
    otherPrograms -= 1;
  };
  otherPrograms += 1;
  ended.then(end, end);
}

/** Declares the refusals so far that match as expected. Call it after them. @returns their lines in the logs */
export function takeMalformedRequests(pattern: RegExp): readonly string[] {
  const lines = logged.splice(0);
  logged.push(...lines.filter((line) => !pattern.test(line)));
  return lines.filter((line) => pattern.test(line));
}

/** @throws {Error} with the refusals since the last check that no test has taken */
export function checkNoMalformedRequests(): void {
  const lines = logged.splice(0);
  if (lines.length === 0) return;
  const advice = "If the test intends that, call takeMalformedRequests.";
  throw new Error(`A node refused another's request as malformed. ${advice}\n${lines.join("\n")}`);
}
