/**
 * The parts of conditions' messages that the kubectl plugin reads, because a condition has no field for them. Their wording is
 * a format: the plugin also reads what released operators write. Each writer stands next to its reader. Pure.
 */

export const VOLUME_UNBOUND = "waits for its volume, which is not bound; see the StorageReady condition";
export const blamesStorage = (message = ""): boolean => message.includes("see the StorageReady condition");

export const onDownMachine = (machine: string): string => `is on machine ${machine}, which is down or cut off`;
export const downMachinesIn = (message = ""): readonly string[] =>
  Array.from(message.matchAll(/is on machine (\S+), which is down/g), ([, machine = ""]) => machine);

export const AWAIT_FAILOVER = "wait for the failover";
export const awaitsFailover = (step = ""): boolean => step.includes(AWAIT_FAILOVER);

/** The first step for a pod that fails with a change. */
export const REVERT = "correct or revert the last change";
export const advisesRevert = (message: string): boolean => message.includes(REVERT);

export const variableField = (name: string): string => `spec.podTemplate.env[${name}]`;
export const namesVariable = (message: string): boolean => message.includes("spec.podTemplate.env");

/** Quotes the kubelet on why a container waits. */
export const waitingText = (reason: string, message?: string): string => [reason, message].filter(Boolean).join(": ");
export const lacksContainerConfig = (message: string): boolean => message.includes("CreateContainerConfigError");

/** Names the archive for which another object waits. */
export const archiveNamed = (name: string): string => `ArchiveNode ${name}`;
export const archiveNamedIn = (message: string): string | undefined => /ArchiveNode ([a-z0-9-]+)/.exec(message)?.[1];

/** With its last words, the message fits the 1,024 characters of a condition. */
const PROBLEMS_CHARS = 980;
const PROBLEMS_END = "; the archive's page /state has details";

export const problemText = (code: string, pod: string, message: string): string => `${code} in pod ${pod}: ${message}`;

/** The message of `ProblemFree`. @param parts - each is a `problemText`, or just a code */
export const problemsMessage = (parts: readonly string[]): string =>
  `${parts.join("; ").slice(0, PROBLEMS_CHARS).toWellFormed()}${PROBLEMS_END}`;

export function problemsListedIn(message: string): readonly { readonly code: string; readonly text: string }[] {
  const list = message.endsWith(PROBLEMS_END) ? message.slice(0, -PROBLEMS_END.length) : message;
  return list
    .split(/; (?=[a-z]+(?:-[a-z]+)+(?: in pod |;|$))/)
    .map((text) => ({ code: text.split(" ", 1)[0] ?? "", text }));
}

/** Every message of the operator and of a pod states the fact first. Steps follow a semicolon, and begin with such a word. */
const NEXT_STEP =
  /; (?=(?:add|ask|change|check|choose|correct|create|delete|extend|give|install|kubectl|put|raise|remove|repair|repeat|replace|restore|run|see kubectl|set|shorten|to|unblock|upgrade|use) )/;

/** Puts a step before those that the message has, which may quote a pod's own. */
export function withFirstStep(message: string, step: string): string {
  const [fact, ...advice] = message.split("; ");
  return [fact, step, ...advice].join("; ");
}

/** @returns undefined if the message has no step */
export function stepsIn(message: string): { readonly fact: string; readonly steps: string } | undefined {
  const at = message.search(NEXT_STEP);
  return at < 0 ? undefined : { fact: message.slice(0, at), steps: message.slice(at + 2) };
}
