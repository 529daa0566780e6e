# Runs the filter, test and lookup plugins of a playbook and of collections.
#
# Copyright: the authors of quorate
# GNU General Public License v3.0 or later (see LICENSE in this folder)
# SPDX-License-Identifier: GPL-3.0-or-later
import functools
import json


def is_plugin(kind, name):
    from ansible.plugins import loader

    if kind == 'lookup':
        return loader.lookup_loader.find_plugin(name) is not None
    return function_of(kind, name) is not None


def call(kind, name, positional, named, variables):
    """The result of a plugin, as JSON. For filters and tests, the first of `positional` is their input."""
    result = look_up(name, positional, named, variables) if kind == 'lookup' else apply(kind, name, positional, named, variables)
    return json.dumps(tagged(result), allow_nan=False)


def apply(kind, name, positional, named, variables):
    return expression_calling(kind, name)(dict(variables, given=positional, named=named))


@functools.lru_cache(maxsize=None)
def expression_calling(kind, name):
    """Jinja calls the function, because some functions ask for its context."""
    import jinja2

    environment = jinja2.Environment()
    function = function_of(kind, name)
    if function is None:
        raise LookupError('there is no %s plugin %s' % (kind, name))
    getattr(environment, kind + 's')['plugin'] = function
    operator = '|' if kind == 'filter' else 'is'
    return environment.compile_expression('given[0] %s plugin(*given[1:], **named)' % operator, undefined_to_none=False)


def function_of(kind, name):
    from ansible.plugins import loader

    try:
        plugin = getattr(loader, kind + '_loader').get(name)
    except KeyError:
        return None
    return plugin and plugin.j2_function


def look_up(name, terms, options, variables):
    from ansible.parsing.dataloader import DataLoader
    from ansible.plugins.loader import lookup_loader
    from ansible.template import Templar

    files = DataLoader()
    plugin = lookup_loader.get(name, loader=files, templar=Templar(loader=files, variables=variables))
    if plugin is None:
        raise LookupError('there is no lookup plugin %s' % name)
    found = plugin.run(terms, variables=variables, **options)
    return found if isinstance(found, dict) else list(found)


def untagged(pairs):
    """A map of a call, whose keys begin with `n` if they are numbers, and otherwise with `s`."""
    return {json.loads(key[1:]) if key[0] == 'n' else key[1:]: value for key, value in pairs}


def tagged(value):
    """JSON with such keys. Plugins also return other types, such as sets, iterators and bytes."""
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, bytes):
        return value.decode('utf-8', 'replace')
    if hasattr(value, 'items'):
        return {tagged_key(key): tagged(inner) for key, inner in value.items()}
    if hasattr(value, '__iter__'):
        return [tagged(item) for item in value]
    return str(value)


def tagged_key(key):
    if isinstance(key, (int, float)) and not isinstance(key, bool):
        return 'n' + json.dumps(key, allow_nan=False)
    return 's%s' % (tagged(key),)
