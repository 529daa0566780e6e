// Every parameter that Ansible documents for a module of the same name is accepted, under all its names.
import { describe, expect, test } from 'vitest';
import { parameterName, parametersOf } from '../../src/core/parameters/convert.ts';
import { modules } from '../../src/modules/index.ts';

/** `name/alias`, as `ansible-doc` lists them for ansible-core 2.14, and what came up to 2.19. */
const documented: Readonly<Record<string, string>> = {
  assert: 'fail_msg/msg quiet success_msg that',
  command: 'argv chdir cmd creates removes stdin stdin_add_newline strip_empty_ends expand_argument_vars',
  copy:
    'attributes/attr backup checksum content decrypt dest directory_mode follow force group local_follow mode owner remote_src ' +
    'selevel serole setype seuser src unsafe_writes validate',
  debug: 'msg var verbosity',
  fail: 'msg',
  fetch: 'dest fail_on_missing flat src validate_checksum',
  file:
    'access_time access_time_format attributes/attr follow force group mode modification_time modification_time_format owner ' +
    'path/dest/name recurse selevel serole setype seuser src state unsafe_writes',
  // `dir` and its related parameters are not supported.
  include_vars: 'file name',
  pause: 'echo minutes prompt seconds',
  ping: 'data',
  raw: 'executable',
  script: 'chdir cmd creates decrypt executable removes',
  service: 'arguments/args enabled name pattern runlevel sleep state use',
  set_fact: 'cacheable',
  shell: 'chdir cmd creates executable removes stdin stdin_add_newline',
  slurp: 'src/path',
  stat:
    'checksum_algorithm/checksum/checksum_algo follow get_attributes/attr/attributes get_checksum ' +
    'get_mime/mime/mime_type/mime-type path/dest/name',
  systemd:
    'daemon_reexec/daemon-reexec daemon_reload/daemon-reload enabled force masked name/service/unit no_block scope state',
  systemd_service:
    'daemon_reexec/daemon-reexec daemon_reload/daemon-reload enabled force masked name/service/unit no_block scope state',
  tempfile: 'path prefix state suffix',
  template:
    'attributes/attr backup block_end_string block_start_string comment_end_string comment_start_string dest follow force group ' +
    'lstrip_blocks mode newline_sequence output_encoding owner selevel serole setype seuser src trim_blocks unsafe_writes validate ' +
    'variable_end_string variable_start_string',
  validate_argument_spec: 'argument_spec provided_arguments validate_args_context',
  wait_for:
    'active_connection_states connect_timeout delay exclude_hosts host msg path port search_regex sleep state timeout',
};

describe.each(Object.entries(documented))('%s', (name, parameters) => {
  const module = modules.find(one => one.name === name);

  test.each(parameters.split(' '))('%s', names => {
    const [parameter = '', ...aliases] = names.split('/');
    expect(Object.keys(module ? parametersOf(module) : {})).toContain(parameter);
    expect(aliases.map(alias => module && parameterName(module, alias))).toEqual(aliases.map(() => parameter));
  });
});
