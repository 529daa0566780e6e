# Packs modules of Ansible into programs that run on a host.
#
# Copyright: the authors of quorate
# GNU General Public License v3.0 or later (see LICENSE in this folder)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# One request and one answer a line, each a JSON object. An answer with `error` says why there is no other.
#
#   {"do": "hello", "folders": [...], "libraries": [...]}     {"version": "2.14.18"}
#       `folders` have modules of their own in `library/`, and collections in `collections/`. `libraries` have modules.
#   {"do": "describe", "module": NAME}    {"name", "check_mode", "no_log", "action", "parameters"}, and rules of AnsibleModule
#   {"do": "pack", "module": NAME}        {"id", "program", "options"}
#       `program` is Python source. It reads the parameters, as JSON, from the global name `ansible_params`, among which
#       `options` belong, and keeps files in the folder `ansible_folder`. It calls `ansible_ready` when it has
#       imported what all modules use: a copy of the process can then run others.
#   {"do": "has_plugin", "kind", "name", "folders"}    {"found": true}
#   {"do": "run_plugin", "call"}    {"result": ...}
#       `call` and `result` are JSON in a string, which keeps the digits of long numbers on its way. `call` has "kind",
#       "name", "folders", "positional", "named" and "variables". In both, each key has a letter before it: `n` for a
#       number, and `s` for a string.
#       `kind` is filter, test or lookup. `folders` may have plugins in `filter_plugins/` and the like.
import ast
import base64
import glob
import hashlib
import json
import os
import re
import signal
import sys

import plugins
from module_source import ModuleSource
from packed_modules import PackedModules

ANSWERS = os.fdopen(os.dup(1), 'w')
# What Ansible prints must not get between the answers.
os.dup2(2, 1)
# Ctrl-C is for quorate, which may need this program until it has cleaned up. It ends when its input does.
signal.signal(signal.SIGINT, signal.SIG_IGN)

# The signature of a zip file in base64.
ZIP_BEGINS = 'UEsDB'
with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), 'launcher.py')) as source:
    LAUNCHER = source.read()

# Where playbooks and roles have modules and plugins of their own.
OWN = {'module': ['library']}
OWN.update((kind, ['%s_plugins' % kind, 'plugins/%s' % kind]) for kind in ('filter', 'test', 'lookup'))


class Bridge:
    def __init__(self):
        self.packed = {}
        self.kept = PackedModules(os.environ, LAUNCHER)
        self.found = {}
        self.folders = []

    def hello(self, folders, libraries=()):
        import ansible.plugins.loader as loader
        from ansible.release import __version__

        # Since ansible-core 2.15, the loader doesn't prepare itself.
        if hasattr(loader, 'init_plugin_loader'):
            loader.init_plugin_loader()
        self.use(folders)
        for library in libraries:
            loader.module_loader.add_directory(library)
        return {'version': __version__}

    def use(self, folders):
        """Finds modules, plugins and collections in folders of playbooks, and in the roles there."""
        from ansible.plugins import loader
        from ansible.utils.collection_loader import AnsibleCollectionConfig

        new = [folder for folder in folders if folder not in self.folders]
        if not new:
            return
        self.folders += new
        AnsibleCollectionConfig.playbook_paths = self.folders
        for kind, names in OWN.items():
            # The roles that the playbook uses are among the folders, and come before the others.
            for below in ('', 'roles/*'):
                for folder in new:
                    for path in (path for name in names for path in glob.glob(os.path.join(folder, below, name))):
                        getattr(loader, kind + '_loader').add_directory(path)

    def describe(self, module):
        name, path = self.find(module)
        if not path.endswith('.py'):
            return {'name': name, 'check_mode': 'unknown', 'no_log': [], 'action': has_action(name), 'parameters': {}}
        docs = documentation(path)
        options = docs.get('options') or {}
        source = ModuleSource(path)
        attributes = docs.get('attributes') or {}
        support = (attributes.get('check_mode') or {}).get('support')
        return {
            'name': name,
            'check_mode': support if support in ('full', 'partial', 'none') else 'unknown',
            'no_log': sorted(source.secrets),
            'action': has_action(name),
            'parameters': {option: parameter(spec) for option, spec in options.items()},
            **source.rules({name: spec.get('default') for option, spec in options.items() for name in names_of(option, spec)}),
        }

    def pack(self, module):
        name, path = self.find(module)
        if name not in self.packed:
            self.packed[name] = self.kept.get(name, path, pack)
        return self.packed[name]

    def has_plugin(self, kind, name, folders):
        self.use(folders)
        return {'found': plugins.is_plugin(kind, name)}

    def run_plugin(self, call):
        given = json.loads(call, object_pairs_hook=plugins.untagged)
        self.use(given.pop('folders'))
        return {'result': plugins.call(**given)}

    def find(self, module):
        from ansible.plugins.loader import module_loader

        if module not in self.found:
            context = module_loader.find_plugin_with_context(module, mod_type='.py')
            if not context.resolved or not context.plugin_resolved_path:
                # Programs in other languages have any extension, or none.
                context = module_loader.find_plugin_with_context(module)
            if not context.resolved or not context.plugin_resolved_path:
                raise LookupError(getattr(context, 'exit_reason', None) or 'not found')
            self.found[module] = (context.resolved_fqcn or module, context.plugin_resolved_path)
        return self.found[module]


def pack(name, path):
    """The only place that depends on the version of ansible-core, with `start` in launcher.py."""
    from ansible import constants
    from ansible.executor.module_common import modify_module
    from ansible.parsing.dataloader import DataLoader
    from ansible.release import __version__
    from ansible.template import Templar

    if not path.endswith('.py'):
        return packed_program(path)
    short = name.split('.')[-1]
    built = modify_module(
        module_name=short,
        module_path=path,
        module_args={},
        templar=Templar(loader=DataLoader()),
        # Which Python runs it is decided on the host.
        task_vars={'ansible_python_interpreter': '/usr/bin/python3'},
        module_compression='ZIP_DEFLATED',
    )
    # A tuple until ansible-core 2.18.
    data = built.b_module_data if hasattr(built, 'b_module_data') else built[0]
    options = {
        '_ansible_version': __version__,
        '_ansible_module_name': short,
        '_ansible_selinux_special_fs': constants.DEFAULT_SELINUX_SPECIAL_FS,
        '_ansible_string_conversion_action': 'ignore',
        '_ansible_shell_executable': '/bin/sh',
        '_ansible_syslog_facility': constants.DEFAULT_SYSLOG_FACILITY,
        '_ansible_tracebacks_for': [],
    }
    # Options that a version doesn't know are errors to its modules.
    if version_of(__version__) < (2, 19):
        del options['_ansible_tracebacks_for']
    else:
        del options['_ansible_string_conversion_action']
    module, files = launched(data.decode('utf-8'))
    packed = hashlib.sha256(repr([module, files]).encode('utf-8')).hexdigest()[:16]
    call = 'launch(%r, %r, %r, ansible_folder, ansible_params, ansible_ready)' % (module, packed, files)
    return {'id': packed, 'program': '%s\n\n%s\n' % (LAUNCHER, call), 'options': options}


def packed_program(path):
    """A module in another language, which gets a file with its parameters: as JSON if its text has WANT_JSON."""
    with open(path, 'rb') as file:
        content = file.read()
    call = 'launch_program(%r, %r, ansible_folder, ansible_params)' % (base64.b64encode(content).decode(), b'WANT_JSON' in content)
    packed = hashlib.sha256(content).hexdigest()[:16]
    return {'id': packed, 'program': '%s\n\n%s\n' % (LAUNCHER, call), 'options': {}}


def launched(program):
    """What a program of ansible-core would launch: the arguments that name the module, and a zip file in base64."""
    nodes = list(ast.walk(ast.parse(program)))
    # Calls within the program only pass their values on, by name.
    keywords = {node.arg: node.value for node in nodes if isinstance(node, ast.keyword) and not isinstance(node.value, ast.Name)}
    texts = [node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)]
    name = keywords.get('module_fqn') or keywords.get('mod_name')
    files = max(texts, key=len, default='')
    if not isinstance(name, ast.Constant) or not files.startswith(ZIP_BEGINS):
        raise ValueError('it is not a module in Python that uses AnsibleModule')
    module = {'module_fqn': name.value}
    # Since ansible-core 2.19 and 2.20.
    for more in ('profile', 'extensions'):
        if more in keywords:
            module[more] = ast.literal_eval(keywords[more])
    return module, files


def version_of(text):
    return tuple(int(part) for part in re.findall(r'\d+', text)[:2])


def documentation(path):
    from ansible.plugins.loader import fragment_loader
    from ansible.utils.plugin_docs import get_docstring

    try:
        return get_docstring(path, fragment_loader)[0] or {}
    except Exception:
        # Modules of a playbook's own often have none.
        return {}


def parameter(spec):
    """What there is to say about a parameter, without its description. `str` is the usual type."""
    choices = list(spec.get('choices') or [])
    # `*regex*` stands for any value.
    if any(str(choice).startswith('*') for choice in choices):
        choices = []
    said = {
        'type': spec.get('type', 'str'),
        'elements': spec.get('elements'),
        'required': bool(spec.get('required')),
        'choices': choices,
        'aliases': spec.get('aliases'),
    }
    return {key: value for key, value in said.items() if value and value != 'str'}


def names_of(option, spec):
    return [option] + (spec.get('aliases') or [])


def has_action(name):
    """True if Ansible runs code on this side instead of, or around, the module."""
    from ansible.plugins.loader import action_loader

    context = action_loader.find_plugin_with_context(name)
    return bool(context.resolved and context.plugin_resolved_path)


def main():
    bridge = Bridge()
    for line in sys.stdin:
        request = json.loads(line)
        try:
            answer = getattr(bridge, request.pop('do'))(**request)
        except Exception as error:
            answer = {'error': str(error) or type(error).__name__, 'missing': isinstance(error, LookupError)}
        ANSWERS.write(json.dumps(answer) + '\n')
        ANSWERS.flush()


if __name__ == '__main__':
    main()
