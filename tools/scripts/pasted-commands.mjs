/**
 * Finds what goes wrong when commands are pasted into an interactive zsh, the default shell of macOS, or run with the programs
 * of macOS. No dependencies.
 */

const SHELL_BLOCK = /^ *```(?:sh|bash|zsh|shell)\n(.*?)^ *```/gms;
const HERE_DOCUMENT = /(<<-?\s*['"]?(\w+)['"]?.*\n)([\s\S]*?^\s*\2$)/gm;

/** Mistakes outside all quotes. */
const UNQUOTED = [
  [/(^|\s)#/, "zsh does not read # as a comment: move it into the text"],
  [/(?<!\$)\?|\[[^\s[]|(=|:\/\/)\S*\*/, "zsh fails if ?, * or [ matches no file: quote the word"],
  [/\s=\w/, "zsh replaces =NAME by the path of a program: quote the word"],
  [/(^\s*|\bin |[|;&] )\$\w+([\s;]|$)/, "zsh does not split a variable into words: use a function or a list"],
  [/(^\s*(path|status)=|\b(for|read( -r)?) (path|status)\b)/, "zsh reserves this variable: rename it"],
  [/\bsed( -\w+)* -i\s/, "the sed of macOS needs a suffix: write -i.bak"],
  [/\bsha256sum\b/, "macOS may lack sha256sum: write shasum -a 256"],
  [/\b(head -n ?-\d|date -d|stat -c|base64 -w|grep -\w*P)|(^|\s)timeout \d/, "this needs a GNU program"],
  [/\bopenssl .*ed25519/i, "the openssl of macOS lacks Ed25519: use our identity commands"],
];
/** Mistakes that double quotes do not prevent. */
const EXPANDED = [
  [/(?<!\$)![^\s=(]/, "! repeats an earlier command: use single quotes"],
  [/\$\w+(:[aAcehlPqQrstu]|\[)/, "zsh reads a modifier or an index after the variable: put its name in braces"],
];

const blanked = (text) => text.replaceAll(/[^\n]/g, "_");

/** Blanks out escaped characters and the text within the given quotes. Commands within `$(…)` count as unquoted. */
function withoutQuoted(commands, quotes) {
  const open = [];
  return commands.replaceAll(/\\[^'\n]|\$\(|./g, (token, offset) => {
    const within = open.at(-1);
    const isEscaped = commands[offset - 1] === "\\";
    if (token === within) open.pop();
    else if (token === "$(" && within !== "'") open.push(")");
    else if (/^['"]$/.test(token) && (within ?? ")") === ")" && !isEscaped) open.push(token);
    return quotes.includes(within) || token.startsWith("\\") ? blanked(token) : token;
  });
}

/**
 * @param {string} commands
 * @returns {{line: number, problem: string}[]} the first line is 1
 */
export function pasteProblems(commands) {
  const code = commands.replaceAll(HERE_DOCUMENT, (_all, start, _name, body) => start + blanked(body));
  const find = (rules, quotes) =>
    withoutQuoted(code, quotes)
      .split("\n")
      .flatMap((text, at) =>
        rules.filter(([rule]) => rule.test(text)).map(([, problem]) => ({ line: at + 1, problem })),
      );
  return [...find(UNQUOTED, ["'", '"']), ...find(EXPANDED, ["'"])];
}

/**
 * @param {string} markdown
 * @param {string} path of the page
 * @returns {string[]}
 */
export function pasteProblemsOfPage(markdown, path) {
  return [...markdown.matchAll(SHELL_BLOCK)].flatMap(({ 1: commands, index }) => {
    const fenceLine = markdown.slice(0, index).split("\n").length;
    return pasteProblems(commands).map(({ line, problem }) => `${path}:${fenceLine + line}: ${problem}`);
  });
}
