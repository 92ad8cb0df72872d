import { Argument, type Command } from 'commander';
import { examples } from '../examples.js';

/** The first argument with which a shell asks for completions. */
export const COMPLETE = '__complete';

const SCRIPTS = {
  bash: `_rendergate() {
  COMPREPLY=($(rendergate ${COMPLETE} "\${COMP_WORDS[@]:1:COMP_CWORD}"))
}
complete -o default -F _rendergate rendergate`,
  zsh: `_rendergate() {
  local -a found=(\${(f)"$(rendergate ${COMPLETE} "\${(@)words[2,CURRENT]}")"})
  if (( $#found )); then compadd -a found; else _files; fi
}
compdef _rendergate rendergate`,
  fish: `complete -c rendergate -a '(rendergate ${COMPLETE} (commandline -opc)[2..] (commandline -ct)"")'`,
};

const EXAMPLES = examples(['Print the script for Bash, to load it with source', 'completion bash']);

export function addCompletionCommand(root: Command): void {
  root
    .command('completion')
    .summary('Print a script that completes commands and options in a shell')
    .description('Print a completion script. The kubectl plugin is completed by kubectl, without one.')
    .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
    .addHelpText('after', EXAMPLES)
    .action((shell: keyof typeof SCRIPTS) => void process.stdout.write(`${SCRIPTS[shell]}\n`));
}

/** @param words The arguments so far. The last one is being typed. */
export function completionsOf(root: Command, words: readonly string[]): readonly string[] {
  const [typed = '', previous] = words.toReversed();
  const command = words
    .slice(0, -1)
    .reduce((parent, word) => parent.commands.find((one) => one.name() === word) ?? parent, root);
  const option = command.options.find(
    ({ long, short, required }) => required && [long, short].includes(previous ?? ''),
  );
  const candidates = option
    ? (option.argChoices ?? [])
    : typed.startsWith('-')
      ? command.options.flatMap(({ long, hidden }) => (hidden ? [] : (long ?? [])))
      : [...command.commands.map((one) => one.name()), ...(command.registeredArguments[0]?.argChoices ?? [])];
  return candidates.filter((candidate) => candidate.startsWith(typed));
}
