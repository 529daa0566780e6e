/** Answers questions about the project that contains the linted files. Each answer is a heuristic, not a proof. */
export interface Project {
  /** True if the project has files such as ansible.cfg, names Ansible in its documents, or uses `ansible.builtin`. */
  isForAnsible(): boolean;
  /** True if the project as a whole is one role. */
  isRole(): boolean;
  /** True if the project has a file or folder whose path ends with `path`. */
  hasPath(path: string): boolean;
  /**
   * True if users or scripts probably create the file: the project has a sample, or git ignores it. `from` is the
   * referring file.
   */
  expectsFile(name: string, from: string): boolean;
  /** True if one of the project's scripts, documents or configuration files contains this word. */
  mentions(word: string): boolean;
  /** True if the project takes roles or collections from elsewhere: it has requirements, submodules or search paths. */
  hasDependencies(): boolean;
  /** True if a file may implement a module or a plugin of this name. */
  implements(name: string): boolean;
  /** True if an inventory, a file of variables, a command line or an example gives the variable a value. */
  defines(variable: string): boolean;
  /** True if an inventory, `group_vars`, `host_vars` or a command line gives the variable a value. */
  supplies(variable: string): boolean;
  /** True if the name is probably a misspelling of a variable that the project defines. */
  definesSimilar(variable: string): boolean;
  /** True if the word occurs more than once in the project. */
  repeats(word: string): boolean;
  /** True if a task or a loop sets the variable. */
  registers(variable: string): boolean;
}
