/** Completes arguments for kubectl, which asks the program `kubectl_complete-archive` in every shell. */
import { localCommands } from "./archive-command.ts";
import { commandLineOf, nodeArguments } from "./arguments.ts";
import { Cluster } from "./cluster.ts";

export const COMPLETE = "__complete";
export const COMPLETION_PROGRAM = `#!/bin/sh\nexec kubectl archive ${COMPLETE} "$@"\n`;

/** The last line tells the shell whether to offer file names. */
const [WITH_FILES, WITHOUT_FILES] = [":0", ":4"];

/** @param typed - the last one is incomplete @param ownWords - the plugin's own commands */
export async function completions(typed: readonly string[], ownWords: readonly string[]): Promise<readonly string[]> {
  const current = typed.at(-1) ?? "";
  const choices = await choicesFor(typed.slice(0, -1), ownWords);
  const matching = choices.filter((one) => one.startsWith(current) && one.startsWith("-") === current.startsWith("-"));
  return [...new Set(matching), matching.length === 0 ? WITH_FILES : WITHOUT_FILES];
}

async function choicesFor(typed: readonly string[], ownWords: readonly string[]): Promise<readonly string[]> {
  const { word, archive, operands, clusterOptions } = commandLineOf(typed);
  const after = async (words: readonly string[]) => (await localCommands()).choicesAfter(words);
  if (word === "") return [...ownWords, ...(await after([])), "--help", "--version"];
  if (word === "map") return mapChoices(typed.at(-1), clusterOptions);
  if (archive !== "") return after(nodeArguments({ word, rest: ["", ...operands] }).filter(Boolean));
  if (word === "identity") return ["create", "export", "import"];
  const archives = await new Cluster(clusterOptions).list("archivenodes", "--request-timeout=5s").catch(() => []);
  return archives.map(({ metadata }) => metadata.name);
}

async function mapChoices(previous: string | undefined, clusterOptions: readonly string[]): Promise<readonly string[]> {
  if (previous === "-o" || previous === "--output") return ["json", "svg"];
  if (previous !== "--context") return ["--context", "--all-namespaces", "--output", "--timeout", "--fail-on-problems"];
  const cluster = new Cluster(clusterOptions.filter((option) => option.startsWith("--kubeconfig=")));
  return (await cluster.run("config", "get-contexts", "--output=name").catch(() => "")).split("\n").filter(Boolean);
}
