/** `archive-node completion`: scripts that complete commands and options in a shell, without starting the program. */
import { type Commands, command, offeredTargetOptions, optionsOf } from "../declaration.ts";
import { oneOf } from "../option-values.ts";

/** What may follow these words: further words, and options. */
type Choices = ReadonlyMap<string, { readonly words: Set<string>; readonly options: string[] }>;

const SCRIPTS = { bash, zsh, fish };

export function completionOf(loadAll: () => Promise<Commands>): Commands {
  return {
    completion: command({
      description:
        "Prints a script that completes commands and options. `SHELL` is `bash`, `zsh` or `fish`. Load it with `source <(archive-node completion bash)`, or in fish with `archive-node completion fish | source`.",
      operands: ["SHELL"],
      run: async ({ shell }, { say }) =>
        say(SCRIPTS[oneOf("SHELL", ["bash", "zsh", "fish"], shell)](choicesOf(await loadAll()))),
    }),
  };
}

/** Longer names come first, because the scripts take the first match. */
function choicesOf(commands: Commands): Choices {
  const choices = new Map([["", { words: new Set(["help"]), options: ["--help", "--version"] }]]);
  const after = (name: string) => {
    const found = choices.get(name) ?? { words: new Set<string>(), options: ["--help"] };
    choices.set(name, found);
    return found;
  };
  for (const [name, declaration] of Object.entries(commands)) {
    const words = name.split(" ");
    for (const [at, word] of words.entries()) after(words.slice(0, at).join(" ")).words.add(word);
    const all = optionsOf({ options: { ...declaration.options, ...offeredTargetOptions(declaration) } });
    after(name).options.push(...all.map(({ term }) => term.replace(/ .*/, "")));
  }
  return new Map([...choices].toSorted(([one], [other]) => other.length - one.length));
}

/** Sets `choices` from `typed`, the words before the current one. The syntax is that of both bash and zsh. */
function caseOf(choices: Choices): string {
  const arms = [...choices].flatMap(([name, { words, options }]) => [
    ...(words.size === 0 ? [] : [`    "${name} ") choices="${[...words, ...options].join(" ")}" ;;`]),
    ...(name === "" ? [] : [`    "${name} "*) [[ $current == -* ]] && choices="${options.join(" ")}" ;;`]),
  ]);
  return `  case "$typed " in\n${arms.join("\n")}\n  esac`;
}

function bash(choices: Choices): string {
  return `_archive_node() {
  local typed="\${COMP_WORDS[*]:1:COMP_CWORD-1}" current="\${COMP_WORDS[COMP_CWORD]}" choices=""
${caseOf(choices)}
  COMPREPLY=($(compgen -W "$choices" -- "$current"))
}
complete -o default -F _archive_node archive-node`;
}

function zsh(choices: Choices): string {
  return `_archive_node() {
  local typed="\${words[2,CURRENT-1]}" current="\${words[CURRENT]}" choices=""
${caseOf(choices)}
  compadd -- \${=choices} || _files
}
compdef _archive_node archive-node`;
}

function fish(choices: Choices): string {
  const line = (pattern: string, rest: string) =>
    `complete -c archive-node -n 'commandline -opc | string join " " | string match -qr "${pattern}"' ${rest}`;
  const lines = [...choices].flatMap(([name, { words, options }]) => {
    const typed = `archive-node ${name}`.trim();
    const hasNoSubcommand = words.size === 0 ? "" : `(?! (${[...words].join("|")})( |\\\\z))`;
    return [
      ...(words.size === 0 ? [] : [line(`${typed}\\\\z`, `-f -a '${[...words].join(" ")}'`)]),
      line(`${typed}${hasNoSubcommand}( |\\\\z)`, options.map((option) => `-l ${option.slice(2)}`).join(" ")),
    ];
  });
  return lines.join("\n");
}
